package letters

import (
	"cmp"
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// Judged is a letter with its verdict.
type Judged struct {
	*dlq.Letter
	dlq.Judgement
}

// Proves reports whether the verdict says what a redrive would do. Without a claim, nothing follows for a letter that
// was sent, is done or was given up.
func (j Judged) Proves() bool {
	return j.State != dlq.Resolved && j.State != dlq.Discarded && (j.State != dlq.Sent || j.Verdict == dlq.Processed)
}

// WaitsFor returns the ID of the unprocessed letter of which this letter is a copy, or 0.
func (j Judged) WaitsFor() int64 {
	if j.Verdict == dlq.Processed || j.Key == "" {
		return 0
	}

	return j.FirstLetter
}

// MayBeOnItsWay reports that a redrive may have sent the letter without a key. No redrive takes it until it is reopened.
func (j Judged) MayBeOnItsWay() bool {
	return j.State == dlq.Sending && j.Key == "" && j.Verdict == dlq.Unknown
}

// CallIsInDoubt reports that the letter has died of a call that may have taken effect.
func (j Judged) CallIsInDoubt() bool { return errortext.Failure(j.Error).Uncertain() }

// KeyHeader returns NAME=VALUE of the header that gives an edited letter its earlier key, or "". A key that is stored as a
// hash cannot be given.
func (j Judged) KeyHeader() string {
	if j.EarlierKey == "" || wire.StoredKey(j.EarlierKey) != j.EarlierKey {
		return ""
	}

	return wire.HeaderKey + "=" + wire.GivenKey(j.Consumer, j.EarlierKey)
}

// republished reports whether a handler published the message when it ran again after a restore.
func republished(l *dlq.Letter) bool {
	return l.Message != nil && l.Message.Headers[wire.HeaderRepeated] != nil
}

// List returns letters with their verdicts, the newest first.
func List(ctx context.Context, s *system.System, f dlq.Filter) (all []Judged, err error) {
	var letters []*dlq.Letter
	for l, err := range s.Letters.Each(ctx, f, dlq.NewestFirst) {
		if err != nil {
			return nil, err
		}
		letters = append(letters, l)
	}
	js, err := s.Letters.Judge(ctx, letters...)
	for i := range js {
		all = append(all, Judged{letters[i], js[i]})
	}
	return all, err
}

// meanings explain the reasons that a broker gives without an error.
var meanings = map[dlq.Reason]string{
	dlq.DeliveryLimit: "delivered too often without an acknowledgement: it may crash the process",
	dlq.Rejected:      "a consumer rejected it without requeueing",
	dlq.Expired:       "its TTL ran out in the queue",
	dlq.MaxLen:        "its queue was full",
}

// Reason returns a letter's reason, with its meaning if the broker gave it.
func Reason(r dlq.Reason) string {
	if meaning, ok := meanings[r]; ok {
		return string(r) + " (" + meaning + ")"
	}
	return string(r)
}

// Next says what to do with a letter of s.Letters. If its ordered group cannot be looked up, it says what applies to any letter.
func Next(ctx context.Context, s *system.System, l *dlq.Letter, j dlq.Judgement) advice.Text {
	id := s.Ref("", l.ID)
	if l.State == dlq.Discarded {
		if g, _ := groups.GapOf(ctx, s, l); g != nil {
			return advice.Textf("if its ordered group still waits for it, let the group go on without it: %s", g.Release())
		}
	}
	switch l.State {
	case dlq.Sent:
		if j.Verdict == dlq.Processed {
			return advice.Prose("nothing, it was redriven and processed")
		}
		return advice.Prose("wait for its consumer: it was redriven, and becomes a dead letter again if it fails")
	case dlq.Resolved:
		return advice.Prose("nothing, it is done")
	case dlq.Parked, dlq.Discarded:
		return advice.Textf("redrives leave it out; to allow a redrive again: %s", advice.DLQReopen.ID(id).Why())
	case dlq.Waiting, dlq.Sending:
	}
	if l.Queue == "" {
		return advice.Textf("its headers do not say in which queue it died, so no redrive can send it; give it the "+
			"queue that its consumer reads: %s", advice.DLQEdit.ID(id).Flag("--to", "QUEUE").Why())
	}
	if waits := (Judged{l, j}).WaitsFor(); waits != 0 {
		first := s.Ref("", waits)
		return advice.Textf("letter %s has the same event, so act on that letter instead: see %s; if the event is not "+
			"wanted: %s",
			first, advice.DLQShow.ID(first), advice.DLQDiscard.ID(id).Why())
	}
	if j.FirstLetter != 0 && l.Key == "" {
		return advice.Textf("if it is a resend of letter %s: %s; if it is another event, give it a key of its own with an edit",
			s.Ref("", j.FirstLetter), advice.DLQDiscard.ID(id).Why())
	}
	if (Judged{l, j}).MayBeOnItsWay() {
		return advice.Textf("a redrive may have sent it, and its consumer would not recognise a copy. If that run has ended, "+
			"find out whether the consumer got it; if not: %s; if so: %s",
			advice.DLQReopen.ID(id).Flag("--state", "sending").Why(), advice.DLQDiscard.ID(id).Why())
	}
	if l.State == dlq.Sending && j.Verdict == dlq.Conflict { // no run may change the key under which it is on its way
		return advice.Textf("a redrive was interrupted while it sent this letter; let it wait again, and then look at "+
			"its verdict: %s", advice.DLQReopen.ID(id).Flag("--state", "sending").Why())
	}
	if j.MoveTo != "" && l.State == dlq.Waiting {
		return advice.Textf("its consumer reads queue %q now; give the letter to that consumer, and then look at its "+
			"verdict again: %s", j.MoveTo, advice.DLQEdit.ID(id).Flag("--to", j.MoveTo).Why())
	}
	if keep := (Judged{l, j}).KeyHeader(); keep != "" {
		return advice.Textf("an edit has changed its key, so a copy with the earlier key could run, too; to keep the "+
			"earlier key: %s; if no copy with that key can succeed: %s",
			advice.DLQEdit.ID(id).Flag("--set-header", keep).Why(), advice.DLQRedrive.ID(id).Flags("--accept-unknown").Why())
	}
	editBody := advice.DLQEdit.ID(id).Flag("--body", "FILE").Why()
	switch j.Verdict {
	case dlq.New:
		doomed, _ := groups.Doomed(ctx, s, dlq.Filter{IDs: []int64{l.ID}})
		if len(doomed) > 0 {
			return advice.Textf("a redrive would fail again, because %s", doomed[0].Why)
		}
		var rival calls.Call // without a claim, only the ledger can have reported a conflict
		if errortext.Failure(l.Error).Conflict() {
			rival, _ = callOf(ctx, s, l)
		}
		if rival.State == "made" {
			return advice.Textf("another message with this key but other content has made its call, and is not "+
				"processed yet, see %s. Send that message first: undo its letter's edit or discard, or ask its "+
				"producer; then %s",
				advice.CallsShow.ID(fmt.Sprint(rival.ID)), advice.DLQRedrive.ID(id).Why())
		}
		if errortext.Failure(l.Error).Uncertain() || rival.State == "uncertain" {
			return advice.Textf("ask the other service whether its call took effect, and record the answer, see %s; "+
				"if the letter then still waits: %s",
				advice.CallsList, advice.DLQRedrive.ID(id).Why())
		}
		if l.Reason == dlq.DeliveryLimit {
			return advice.Textf("it may crash the process again: look for a panic or an out-of-memory kill of its "+
				"service, and fix that first; then %s", advice.DLQRedrive.ID(id).Why())
		}
		if why := FailsAgain(ctx, s, Judged{l, j}); why != "" {
			return advice.Textf("%s. If it was: %s; if the message is wrong, correct it first: %s",
				why, advice.DLQRedrive.ID(id).Why(), editBody)
		}
		return advice.DLQRedrive.ID(id).Why().Advice()
	case dlq.Processed:
		if j.Compared && j.HasStoredEvents {
			return advice.Textf("its work is done, and a redrive makes its consumer publish its events: %s",
				advice.DLQRedrive.ID(id).Why())
		}
		if j.Compared {
			return advice.Textf("its work is done, so a redrive resolves it without sending it: %s",
				advice.DLQRedrive.ID(id).Why())
		}
		if j.ProcessedBy != "" {
			return advice.Textf("%s has processed the message that this letter had before an edit. If that was the same "+
				"work, close the letter without sending it: %s; to run it nevertheless, give --verdict processed --as-new "+
				"instead of --trust-key",
				j.ProcessedBy, advice.DLQRedrive.ID(id).Flags("--trust-key").Why())
		}
		return advice.Textf("its key was processed; if the producer never reuses a key for other content, close the "+
			"letter without sending it: %s",
			advice.DLQRedrive.ID(id).Flags("--trust-key").Why())
	case dlq.Conflict:
		if republished(l) {
			return advice.Textf("its producer has published it again after a restore, so it is probably the event that "+
				"was processed. Compare it with what the consumer wrote for this key; if it is that event: %s",
				advice.DLQDiscard.ID(id).Why())
		}
		return advice.Textf("a message with this key and other content was processed. It is not stored here: see what "+
			"%s wrote for this key, and ask the producer which content is right. If this is an earlier or a corrected "+
			"version of that message, sending it has the effect a second time, so correct the data by hand, and discard "+
			"it: %s; only if it is another message that is due, too: %s",
			cmp.Or(l.Consumer, "its consumer"), advice.DLQDiscard.ID(id).Why(),
			advice.DLQRedrive.ID(id).Flag("--verdict", "conflict").Flags("--as-new").Why())
	case dlq.Split:
		forget := advice.InboxForget.With(l.Consumer).Key(l.Key).Why()
		return advice.Textf("find out what its handler wrote; to run it again, undo those writes, run %s and redrive "+
			"it; otherwise: %s",
			forget, advice.DLQDiscard.ID(id).Why())
	case dlq.Unknown:
	}
	check := advice.Textf("find out in the service's data whether its work was done; if not: %s; if so: %s",
		advice.DLQRedrive.ID(id).Flags("--accept-unknown").Why(), advice.DLQDiscard.ID(id).Why())
	if why := FailsAgain(ctx, s, Judged{l, j}); why != "" {
		return advice.Textf("%s; note that %s. If the message is wrong, correct it first: %s", check, why, editBody)
	}
	return check
}

// Offer says what a redrive does with a letter, and which exception it needs. It is empty if none can send it.
func Offer(j Judged) (offer, exception string) {
	needsEdit := j.Queue == "" || j.MoveTo != "" && (j.Consumer == "" || j.Verdict == dlq.Conflict)
	if j.State != dlq.Waiting && j.State != dlq.Sending || needsEdit || j.WaitsFor() != 0 || j.MayBeOnItsWay() {
		return "", ""
	}

	switch j.Verdict {
	case dlq.New:
		return "Redrive", ""
	case dlq.Processed:
		if !j.Compared {
			exception = "trust-key"
		}
		if j.HasStoredEvents {
			return "Redrive to publish its events", exception
		}
		return "Resolve: it was processed", exception
	case dlq.Conflict:
		return "Redrive as a new message", "as-new"
	case dlq.Unknown:
		return "Redrive although nothing is proven", "accept-unknown"
	default: // an operator must find out what was written, and forget the claim
		return "", ""
	}
}
