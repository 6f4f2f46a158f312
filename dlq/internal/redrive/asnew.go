package redrive

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// With KeepSent, a handler derives the IDs of its events from its message's key. So a message that runs again after a
// restore must do so under the key that it had, or its events take effect twice. This file chooses such keys for AsNew.

// beginnings has the time at which a run began, by the clock of each inbox.
type beginnings map[string]time.Time

func (l *Sender) beginnings(ctx context.Context, age time.Duration) (beginnings, error) {
	all := make(beginnings)
	for name, box := range l.Inboxes {
		now, err := box.Clock(ctx)
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}
		all[name] = now.Add(-age)
	}

	return all, nil
}

// judgeFor judges letters for a redrive. began is nil for a plan.
func (l *Sender) judgeFor(ctx context.Context, c Config, page []*dead.Letter, began beginnings) ([]verdict.Judgement, error) {
	judged, err := verdict.Judgements(ctx, l.Table, page)
	if err == nil && c.AcceptUnknown {
		err = verdict.FindLateKeys(ctx, l.Table, page, judged)
	}
	if err == nil && c.AsNew && len(page) > 0 {
		err = l.Read(ctx, func(q *store.Tx) {
			for i, one := range page {
				j := &judged[i]
				verdict.GroundsOf(j).KeepsKey = c.keepsKey(one, j, began[j.Inbox])
				verdict.GroundsOf(j).HasRival = verdict.GroundsOf(j).KeepsKey && j.Verdict != verdict.Processed && one.State == dead.Waiting && hasRival(q, one)
			}
		})
	}
	if err != nil {
		return nil, err
	}
	c.holdCopies(page, judged)

	return judged, nil
}

// KeepsKey reports whether AsNew gives a letter no new key. An unused key stays, because a resend or a replay would run
// the message again under it. A processed letter is repeated only if the operator can have meant that.
func (c Config) keepsKey(l *dead.Letter, j *verdict.Judgement, began time.Time) bool {
	if l.Key == "" || l.Consumer == "" || j.Inbox == "" || l.State == dead.Sending && dead.StoredOf(l).SentKey != "" {
		return false
	}
	if j.Verdict != verdict.Processed {
		return verdict.KeyIsUnused(j, l)
	}

	interrupted := l.State == dead.Sending // a run ended after it had sent the letter, and that delivery has made the claim
	sinceBegin := !began.IsZero() && verdict.GroundsOf(j).ProcessedAt.After(began)
	notChosen := len(c.Filter.Verdicts) > 0 && !slices.Contains(c.Filter.Verdicts, verdict.Processed)

	return interrupted || sinceBegin || notChosen
}

// HasRival reports whether an earlier letter with another message is going to claim the key of a letter. If both were
// sent, a race would decide which gets a new key, and could end otherwise after a restore. An earlier letter with the
// same fingerprint is a copy, unless it waits: then they would have been merged.
func hasRival(q *store.Tx, l *dead.Letter) bool {
	return len(q.SelectIDs("SELECT id FROM sekali_dead_letters WHERE message_key = ? AND consumer_name = ? "+
		"AND id < ? AND (state = ? OR state IN (?, ?) AND fingerprint <> ?) LIMIT 1",
		l.Key, l.Consumer, l.ID, dead.Waiting, dead.Sending, dead.Sent, l.Fingerprint)) > 0
}

// newSuffix ends the key under which a letter is sent as new. It differs between the messages of one key, and each time
// that a letter needs another key. Edits do not change it: after a restore, an operator may repeat them in another order.
func newSuffix(q *store.Tx, l *dead.Letter) string {
	m, bodyPrint := unedited(q, l)
	message := ownKey(l)
	if first := dead.Header(m, wire.HeaderFirstTime); first != "" { // a replay can make it another letter
		message = first + " " + dead.Header(m, "event_id")
	}

	var earlier int
	q.One([]any{&earlier}, "SELECT count(*) FROM sekali_dead_letter_events WHERE letter_id = ? AND what = 'sending' "+
		"AND instr(note, ?) > 0", l.ID, wire.RedriveMark)
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %x %s %d", message, cmp.Or(dead.StoredOf(l).SentKey, l.Key), bodyPrint,
		cmp.Or(dead.Header(m, wire.HeaderFingerprint), fmt.Sprintf("%x", bodyPrint)), earlier))

	return fmt.Sprintf("%x", sum[:12])
}

// unedited returns the headers of a letter and the fingerprint of its body, as they were before its first edit.
func unedited(q *store.Tx, l *dead.Letter) (_ *dead.Message, bodyPrint []byte) {
	var envelope, body []byte
	if q.One([]any{&envelope, &body}, "SELECT envelope, body FROM sekali_letter_originals WHERE letter_id = ? ORDER BY id LIMIT 1", l.ID) {
		bodyPrint = inbox.Fingerprint(q.WholeBody(l.ID, envelope, body))
	} else {
		envelope, bodyPrint = q.Envelope(l.ID, nil), dead.StoredOf(l).BodyPrint
	}

	return dead.Readable(envelope, nil), bodyPrint // sending the letter reports damaged headers
}

// holdCopies keeps a redrive from sending two letters of one event under different keys. The rule covers only what was
// sent before the letters were judged.
func (c Config) holdCopies(page []*dead.Letter, judged []verdict.Judgement) {
	type chosen struct {
		*verdict.Family

		key string // empty for a new one
	}

	var earlier []chosen
	for i, one := range page {
		j := &judged[i]
		s := c.decide(one, *j)
		if verdict.GroundsOf(j).Family == nil || s.do != send {
			continue
		}

		this := chosen{Family: verdict.GroundsOf(j).Family}
		if !s.asNew {
			this.key = cmp.Or(s.given, one.Key)
		}
		first := slices.IndexFunc(earlier, func(e chosen) bool {
			return (this.key == "" || e.key != this.key) && slices.ContainsFunc(e.Versions, this.Has)
		})
		if first >= 0 {
			verdict.WaitFor(j, earlier[first].Letter.ID, "chosen first")
			continue
		}
		earlier = append(earlier, this)
	}
}
