package redrive

import (
	"cmp"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/redriverow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// What a redrive can do with a letter.
const (
	stay = iota
	send
	resolve
	park
)

// step is what a redrive does with one letter. The dry run and the run decide alike.
type step struct {
	do      int
	given   string // a key to give to the letter; "" keeps its own
	asNew   bool   // given still lacks its newSuffix
	repeats bool   // sending it can double an effect
	plain   bool   // no given inbox has its consumer, which may lack Sekali
	verdict verdict.Verdict
	why     string

	judgedAt time.Time // by the clock of the inbox's database
}

// decide says what to do with a letter.
func (c Config) decide(l *dead.Letter, j verdict.Judgement) step {
	isCopy := j.FirstLetter != 0 && l.Key != ""
	mayBeCopy := j.FirstLetter != 0 && l.Key == ""
	s := step{verdict: j.Verdict, why: j.Why, judgedAt: verdict.GroundsOf(&j).At, repeats: mayBeCopy || j.EarlierKey != ""}
	s.plain = verdict.GroundsOf(&j).Consumer == nil
	if l.State == dead.Sending {
		s.given = dead.StoredOf(l).SentKey // it may be in the queue under this key already
	}
	switch {
	case l.Queue == "":
		s.why = letter.NoQueue
		return s
	case l.State == dead.Sending && l.Key == "" && s.given == "":
		s.why = "an earlier run may have sent it, and without a key its consumer would not recognise a copy: look for it, then reopen, park or discard it"
		return s
	case l.State == dead.Waiting && l.CopyOf != 0 && l.Key == "" && len(c.Filter.IDs) == 0:
		s.why = fmt.Sprintf("it has no key and may be a second delivery of letter %d: redrive it by its id", l.CopyOf)
		return s
	case isCopy && j.Verdict != verdict.Processed, j.MoveTo != "" && l.Consumer == "": // see markMovedEarly
		return s
	case verdict.GroundsOf(&j).HasRival:
		s.why = "an earlier letter has its key, which has no claim yet: redrive it as new when that letter is processed, or not as new"
		return s
	case c.AsNew && j.ProcessedBy != "" && verdict.GroundsOf(&j).KeyHasNoClaim && !verdict.GroundsOf(&j).KeepsKey && !isCopy:
		// It needs no new key, and a resend would run it again under the unused one.
		s.repeats = true
		s.given = cmp.Or(s.given, missingKey(l, j))
	case c.AsNew && s.given != "" && j.Verdict == verdict.Conflict:
		s.why = "an interrupted redrive may have sent it under a key that it must keep: park and reopen it first"
		return s
	case c.AsNew && s.given == "" && !verdict.GroundsOf(&j).KeepsKey && !isCopy:
		if j.Inbox == "" || l.Consumer == "" {
			s.why = "only a registered consumer reads a new key: " + j.Why
			return s
		}
		s.asNew = true
		s.given = wire.RedrivePrefix(wire.TrimRedriveSuffix(cmp.Or(l.Key, ownKey(l))))
		otherEvent := j.Verdict == verdict.Conflict && (verdict.GroundsOf(&j).Family == nil || !verdict.GroundsOf(&j).Family.Arrival.Republished)
		s.repeats = mayBeCopy || l.Key != "" && !otherEvent
	case j.Verdict == verdict.Processed && (j.Compared || c.TrustKey):
		if !j.HasStoredEvents {
			s.do = resolve
			return s
		}
	case j.Verdict == verdict.New, j.Verdict == verdict.Unknown && verdict.GroundsOf(&j).KeepsKey:
	case j.Verdict == verdict.Unknown && c.AcceptUnknown:
		s.given = cmp.Or(s.given, missingKey(l, j))
	default:
		return s
	}
	if verdict.GroundsOf(&j).OpenKey != "" {
		s.given = verdict.GroundsOf(&j).OpenKey
		s.asNew = false
	}
	if c.Ramp && (j.Inbox == "" || l.Key == "" && s.given == "" || verdict.ConsumerFindsKey(&j) && !s.asNew) {
		s.why = "no claim can prove its result: redrive it without a ramp"
		return s
	}
	if l.State == dead.Waiting && l.Redrives >= c.Cap {
		s.do, s.why = park, fmt.Sprintf("it came back %d times", l.Redrives)
		return s
	}
	s.do = send
	return s
}

// missingKey returns ownKey if the letter has no key and its consumer reads a given one, or else "".
func missingKey(l *dead.Letter, j verdict.Judgement) string {
	if l.Key != "" || j.Inbox == "" || l.Consumer == "" {
		return ""
	}

	return ownKey(l)
}

// ownKey returns the key for a letter that has none. It is the same at each redrive.
func ownKey(l *dead.Letter) string {
	return redriverow.OwnKey(l.ID, l.CollectedAt)
}

// keyForSending returns a letter that died without a key as it is sent, and the key to give to it, if any. A given key
// overrides the consumer's rule, so it is only for letters that have had one, or in which the rule surely finds none.
func keyForSending(q *store.Tx, l *dead.Letter, j verdict.Judgement) (_ *dead.Letter, given string) {
	switch key, had := firstOwnKey(q, l); {
	case had:
		return l, key
	case verdict.GroundsOf(&j).LateKey == "" && verdict.ConsumerFindsKey(&j):
		return l, ""
	case verdict.GroundsOf(&j).LateKey == "":
		return l, ownKey(l)
	}

	keyed := *l
	keyed.Key, keyed.NoKey = verdict.GroundsOf(&j).LateKey, ""
	q.Update(l.ID, []store.Field{store.Set("message_key", verdict.GroundsOf(&j).LateKey), store.Set("no_key", "")})

	return &keyed, ""
}

// firstOwnKey returns the own key that a letter was first sent under, if it was. Format 1 made
// another one, and the consumer recognises a copy only by that.
func firstOwnKey(q *store.Tx, l *dead.Letter) (key string, ok bool) {
	prefix, note := redriverow.OwnKeyPrefix(l.ID), ""
	q.One([]any{&note}, "SELECT note FROM sekali_dead_letter_events WHERE letter_id = ? AND what = 'sending' "+
		"AND instr(note, ?) > 0 AND instr(note, ?) = 0 ORDER BY id LIMIT 1", l.ID, prefix, wire.RedriveMark)

	return redriverow.ReadOwnKey(note, l.ID)
}
