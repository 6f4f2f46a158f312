package dlq

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// With KeepSent, a handler derives the IDs of its events from its message's key. So a message that runs again after a
// restore must do so under the key that it had, or its events take effect twice. This file chooses such keys for AsNew.

// beginnings has the time at which a run began, by the clock of each inbox.
type beginnings map[string]time.Time

func (l *Letters) beginnings(ctx context.Context, age time.Duration) (beginnings, error) {
	all := make(beginnings)
	for name, box := range l.config.Inboxes {
		now, err := box.Clock(ctx)
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}
		all[name] = now.Add(-age)
	}

	return all, nil
}

// judgeFor judges letters for a redrive. began is nil for a plan.
func (l *Letters) judgeFor(ctx context.Context, c RedriveConfig, page []*Letter, began beginnings) ([]Judgement, error) {
	judged, err := l.judge(ctx, page)
	if err == nil && c.AcceptUnknown {
		err = l.findLateKeys(ctx, page, judged)
	}
	if err == nil && c.AsNew && len(page) > 0 {
		err = l.read(ctx, func(q *tx) {
			for i, one := range page {
				j := &judged[i]
				j.keepsKey = c.keepsKey(one, j, began[j.Inbox])
				j.hasRival = j.keepsKey && j.Verdict != Processed && one.State == Waiting && q.hasRival(one)
			}
		})
	}
	if err != nil {
		return nil, err
	}
	c.holdCopies(page, judged)

	return judged, nil
}

// keepsKey reports whether AsNew gives a letter no new key. An unused key stays, because a resend or a replay would run
// the message again under it. A processed letter is repeated only if the operator can have meant that.
func (c RedriveConfig) keepsKey(l *Letter, j *Judgement, began time.Time) bool {
	if l.Key == "" || l.Consumer == "" || j.Inbox == "" || l.State == Sending && l.sentKey != "" {
		return false
	}
	if j.Verdict != Processed {
		return j.keyIsUnused(l)
	}

	interrupted := l.State == Sending // a run ended after it had sent the letter, and that delivery has made the claim
	sinceBegin := !began.IsZero() && j.processedAt.After(began)
	notChosen := len(c.Filter.Verdicts) > 0 && !slices.Contains(c.Filter.Verdicts, Processed)

	return interrupted || sinceBegin || notChosen
}

// keyIsUnused reports whether neither a claim nor an uncertain call is known to hold the letter's key. If the call's
// ledger knows more than the letter, the letter comes back as uncertain.
func (j *Judgement) keyIsUnused(l *Letter) bool {
	uncertain := j.makesCalls && errortext.Failure(l.Error).Uncertain() && l.State != Sending && !wire.HasRedriveSuffix(l.Key)
	return (j.Verdict == New || j.Verdict == Unknown) && !uncertain
}

// hasRival reports whether an earlier letter with another message is going to claim the key of a letter. If both were
// sent, a race would decide which gets a new key, and could end otherwise after a restore. An earlier letter with the
// same fingerprint is a copy, unless it waits: then they would have been merged.
func (q *tx) hasRival(l *Letter) bool {
	return len(q.selectIDs("SELECT id FROM sekali_dead_letters WHERE message_key = ? AND consumer_name = ? "+
		"AND id < ? AND (state = ? OR state IN (?, ?) AND fingerprint <> ?) LIMIT 1",
		l.Key, l.Consumer, l.ID, Waiting, Sending, Sent, l.Fingerprint)) > 0
}

// newSuffix ends the key under which a letter is sent as new. It differs between the messages of one key, and each time
// that a letter needs another key. Edits do not change it: after a restore, an operator may repeat them in another order.
func (q *tx) newSuffix(l *Letter) string {
	m, bodyPrint := q.unedited(l)
	message := l.ownKey()
	if first := m.header(wire.HeaderFirstTime); first != "" { // a replay can make it another letter
		message = first + " " + m.header("event_id")
	}

	var earlier int
	q.One([]any{&earlier}, "SELECT count(*) FROM sekali_dead_letter_events WHERE letter_id = ? AND what = 'sending' "+
		"AND instr(note, ?) > 0", l.ID, wire.RedriveMark)
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %x %s %d", message, cmp.Or(l.sentKey, l.Key), bodyPrint,
		cmp.Or(m.header(wire.HeaderFingerprint), fmt.Sprintf("%x", bodyPrint)), earlier))

	return fmt.Sprintf("%x", sum[:12])
}

// unedited returns the headers of a letter and the fingerprint of its body, as they were before its first edit.
func (q *tx) unedited(l *Letter) (_ *Message, bodyPrint []byte) {
	var envelope, body []byte
	if q.One([]any{&envelope, &body}, "SELECT envelope, body FROM sekali_letter_originals WHERE letter_id = ? ORDER BY id LIMIT 1", l.ID) {
		bodyPrint = inbox.Fingerprint(q.wholeBody(l.ID, envelope, body))
	} else {
		envelope, bodyPrint = q.envelope(l.ID, nil), l.bodyPrint
	}

	return readable(envelope, nil), bodyPrint // sending the letter reports damaged headers
}
