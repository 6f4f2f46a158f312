package ledgers

// To resolve a call takes two steps: the ledger stores the decision, and a redrive lets the service act on it. They can
// be in different databases, so a crash can come between them. A repeat therefore accepts a call that has the same
// decision already, and goes on to its letters.

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// MaxCalls is how many calls are resolved at once.
const MaxCalls = 1000

// Resolution is an operator's decision about an uncertain call.
type Resolution struct {
	Call calls.Call
	// Shown is the Version of the call that the operator saw. Defaults to that of Call.
	Shown string
	// Made says that it took effect. Then the service publishes Answer with Metadata, unless Answer is empty.
	Made     bool
	Answer   []byte
	Metadata map[string]string
	// Earlier says that the call has this decision already, so that only its redrive can be left.
	Earlier bool
}

func (r Resolution) String() string {
	if r.Made {
		return fmt.Sprintf("made, with an answer of %d bytes", len(r.Answer))
	}

	return "not made"
}

func (r Resolution) store(ctx context.Context, ledger *calls.Ledger, n inbox.Note) error {
	n.Version = r.Shown
	if n.Version == "" {
		n.Version = r.Call.Version()
	}
	if r.Made {
		return private.Of(ledger).ResolveMadeWithMetadata(ctx, r.Call.ID, r.Answer, r.Metadata, n)
	}

	return ledger.ResolveNotMade(ctx, r.Call.ID, n)
}

// AwaitsMessage reports whether a call may have been resolved, and its message has not been handled since.
func AwaitsMessage(c calls.Call) bool {
	return c.State == "made" || (c.State == "open" && c.First.IsZero() && c.Requests > 0)
}

// IsEarlier reports whether a call that is not uncertain has the same decision already. It changes nothing.
func IsEarlier(ctx context.Context, ledger *calls.Ledger, r Resolution, n inbox.Note) (bool, error) {
	if r.Call.State == "uncertain" {
		return false, nil
	}

	r.Shown = r.Call.Version() // no uncertain call has it, so nothing is written
	err := r.store(ctx, ledger, n)
	if errors.Is(err, calls.ErrNotUncertain) || errors.Is(err, shown.ErrChanged) {
		return errors.Is(err, sqldb.ErrRepeated), nil
	}

	return false, err
}

// ErrSharedAnswer refuses one typed answer for several calls: each would publish it as its own.
var ErrSharedAnswer = errors.New("this would publish the same answer for several calls")

// CheckResolutions refuses all decisions if one of them cannot be right.
func CheckResolutions(all []Resolution) error {
	if len(all) > MaxCalls {
		return fmt.Errorf("more than %d calls: choose fewer at once", MaxCalls)
	}

	for _, r := range all {
		wasShownUncertain := r.Call.State == "uncertain" || r.Shown != ""
		switch {
		case !wasShownUncertain && !r.Earlier:
			return fmt.Errorf("call %d is not uncertain, but %s: nothing was done", r.Call.ID, r.Call.State)
		case len(r.Metadata) > 0 && (!r.Made || len(r.Answer) == 0):
			return fmt.Errorf("call %d publishes no answer, so it cannot have headers: nothing was done", r.Call.ID)
		}
	}

	return nil
}

// ResolveCalls records decisions. A call that has changed since it was shown does not stop the others. Pass the
// resolved calls to RedrivesOfCalls, also after an error.
func ResolveCalls(ctx context.Context, ledger *calls.Ledger, all []Resolution, n inbox.Note) ([]Resolution, error) {
	if err := CheckResolutions(all); err != nil {
		return nil, err
	}

	var resolved []Resolution
	var overtaken error
	for _, r := range all {
		var err error
		if !r.Earlier {
			err = r.store(ctx, ledger, n)
			r.Earlier = errors.Is(err, sqldb.ErrRepeated)
		}

		switch {
		case err == nil, r.Earlier:
			resolved = append(resolved, r)
		case errors.Is(err, shown.ErrChanged):
			overtaken = errors.Join(overtaken, err)
		case errors.Is(err, calls.ErrNotUncertain):
			overtaken = errors.Join(overtaken, shown.Changedf("call %d has changed since it was shown: another operator "+
				"has resolved it, or its answer came. See %s", r.Call.ID, advice.CallsShow.ID(fmt.Sprint(r.Call.ID))))
		default:
			return resolved, errors.Join(overtaken, err)
		}
	}

	return resolved, overtaken
}

// CallsRedrive sends the letters that one table has of resolved calls.
type CallsRedrive struct {
	*system.System

	Config dlq.RedriveConfig
	parked []int64
}

// Reopen must come before the redrive. It lets the parked letters wait again.
func (c CallsRedrive) Reopen(ctx context.Context) error {
	if len(c.parked) == 0 {
		return nil
	}
	_, err := c.Letters.Reopen(ctx, dlq.Filter{IDs: c.parked, States: []dlq.State{dlq.Parked}}, c.Config.Note)

	return err
}

// Letterless is a resolved call whose service cannot act on the decision, because there is no letter to send.
type Letterless struct {
	calls.Call

	// Discarded is a letter of the call in the table In, or 0 if none is collected. It is not reopened unasked, because
	// its message may have been carried out by hand.
	Discarded int64
	In        string
}

// Advice says how the message gets to its service.
func (l Letterless) Advice() advice.Text {
	if l.Discarded == 0 {
		return advice.Textf("its dead letter is not in the table: collect its dead letter queue (%s), or let its "+
			"service do that, then: %s", advice.DLQCollect, advice.DLQRedrive.KeyFlag(l.Key).Why())
	}

	id := system.Ref(l.In, l.Discarded)

	return advice.Textf("its dead letter %s is discarded, and was not sent. If the message should still be processed: "+
		"%s, then %s", id, advice.DLQReopen.ID(id).Why(), advice.DLQRedrive.ID(id).Why())
}

// RedrivesOfCalls returns a redrive for each table that has unsent letters of resolved calls. Call it on the part Of the
// calls' database.
func RedrivesOfCalls(
	ctx context.Context, s *system.System, resolved []Resolution, n inbox.Note,
) (all []CallsRedrive, letterless []Letterless, err error) {
	chosen := make([]calls.Call, len(resolved))
	lacking := make([]Letterless, len(resolved))
	served := make([]bool, len(resolved))
	for i, r := range resolved {
		chosen[i] = r.Call
		lacking[i].Call = r.Call
		served[i] = r.Earlier && r.Call.State != "uncertain" && !AwaitsMessage(r.Call)
	}

	states := append([]dlq.State{dlq.Discarded}, unsent...)
	if slices.ContainsFunc(resolved, func(r Resolution) bool { return r.Earlier }) {
		states = append(states, dlq.Sent)
	}
	for _, part := range s.Parts() {
		letters, err := lettersOfCalls(ctx, part, chosen, states...)
		if err != nil {
			return nil, nil, err
		}

		var ids, parked []int64
		for i, own := range letters {
			ids = slices.Concat(ids, own[dlq.Waiting], own[dlq.Sending], own[dlq.Parked])
			parked = append(parked, own[dlq.Parked]...)
			isOnItsWay := resolved[i].Earlier && own.first(dlq.Sent) != 0
			served[i] = served[i] || own.first(unsent...) != 0 || isOnItsWay
			if id := own.first(dlq.Discarded); id != 0 {
				lacking[i] = Letterless{Call: chosen[i], Discarded: id, In: s.Label(part.Name)}
			}
		}

		if len(ids) > 0 {
			c := dlq.RedriveConfig{Filter: dlq.Filter{IDs: ids, States: []dlq.State{dlq.Waiting, dlq.Sending}}, Note: n}
			c.Cap = math.MaxInt32 // earlier redrives could not succeed
			all = append(all, CallsRedrive{part, c, parked})
		}
	}

	for i, l := range lacking {
		if !served[i] {
			letterless = append(letterless, l)
		}
	}
	if len(letterless) > 0 {
		err = system.Incomplete(s.Unread())
	}

	return all, letterless, err
}
