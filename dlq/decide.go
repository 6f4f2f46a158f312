package dlq

import (
	"cmp"
	"fmt"
	"time"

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
	verdict Verdict
	why     string

	judgedAt time.Time // by the clock of the inbox's database
}

// decide says what to do with a letter.
func (c RedriveConfig) decide(l *Letter, j Judgement) step {
	isCopy := j.FirstLetter != 0 && l.Key != ""
	mayBeCopy := j.FirstLetter != 0 && l.Key == ""
	s := step{verdict: j.Verdict, why: j.Why, judgedAt: j.at, repeats: mayBeCopy || j.EarlierKey != ""}
	s.plain = j.consumer == nil
	if l.State == Sending {
		s.given = l.sentKey // it may be in the queue under this key already
	}
	switch {
	case l.Queue == "":
		s.why = letter.NoQueue
		return s
	case l.State == Sending && l.Key == "" && s.given == "":
		s.why = "an earlier run may have sent it, and without a key its consumer would not recognise a copy: look for it, then reopen, park or discard it"
		return s
	case l.State == Waiting && l.CopyOf != 0 && l.Key == "" && len(c.Filter.IDs) == 0:
		s.why = fmt.Sprintf("it has no key and may be a second delivery of letter %d: redrive it by its id", l.CopyOf)
		return s
	case isCopy && j.Verdict != Processed, j.MoveTo != "" && l.Consumer == "": // see markMovedEarly
		return s
	case j.hasRival:
		s.why = "an earlier letter has its key, which has no claim yet: redrive it as new when that letter is processed, or not as new"
		return s
	case c.AsNew && j.ProcessedBy != "" && j.keyHasNoClaim && !j.keepsKey && !isCopy:
		// It needs no new key, and a resend would run it again under the unused one.
		s.repeats = true
		s.given = cmp.Or(s.given, l.missingKey(j))
	case c.AsNew && s.given != "" && j.Verdict == Conflict:
		s.why = "an interrupted redrive may have sent it under a key that it must keep: park and reopen it first"
		return s
	case c.AsNew && s.given == "" && !j.keepsKey && !isCopy:
		if j.Inbox == "" || l.Consumer == "" {
			s.why = "only a registered consumer reads a new key: " + j.Why
			return s
		}
		s.asNew = true
		s.given = wire.RedrivePrefix(wire.TrimRedriveSuffix(cmp.Or(l.Key, l.ownKey())))
		otherEvent := j.Verdict == Conflict && (j.family == nil || !j.family.arrival.republished)
		s.repeats = mayBeCopy || l.Key != "" && !otherEvent
	case j.Verdict == Processed && (j.Compared || c.TrustKey):
		if !j.HasStoredEvents {
			s.do = resolve
			return s
		}
	case j.Verdict == New, j.Verdict == Unknown && j.keepsKey:
	case j.Verdict == Unknown && c.AcceptUnknown:
		s.given = cmp.Or(s.given, l.missingKey(j))
	default:
		return s
	}
	if j.openKey != "" {
		s.given = j.openKey
		s.asNew = false
	}
	if c.Ramp && (j.Inbox == "" || l.Key == "" && s.given == "" || j.consumerFindsKey() && !s.asNew) {
		s.why = "no claim can prove its result: redrive it without a ramp"
		return s
	}
	if l.State == Waiting && l.Redrives >= c.Cap {
		s.do, s.why = park, fmt.Sprintf("it came back %d times", l.Redrives)
		return s
	}
	s.do = send
	return s
}

// missingKey returns ownKey if the letter has no key and its consumer reads a given one, or else "".
func (l *Letter) missingKey(j Judgement) string {
	if l.Key != "" || j.Inbox == "" || l.Consumer == "" {
		return ""
	}

	return l.ownKey()
}

// ownKey returns the key for a letter that has none. It is the same at each redrive.
func (l *Letter) ownKey() string {
	return redriverow.OwnKey(l.ID, l.CollectedAt)
}
