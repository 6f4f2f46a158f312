package ledgers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// MaxCalls is how many calls are resolved at once.
const MaxCalls = 1000

// DescribedCall is a call with what its dead letter says. Letter is 0 if none is in the table.
type DescribedCall struct {
	calls.Call

	Letter        int64  `json:"letter,omitempty"`
	LetterIn      string `json:"letter_in,omitempty"` // its table, if there are several
	Error         string `json:"error,omitempty"`
	CorrelationID string `json:"correlation_id,omitempty"`
	// Excerpt is the beginning of the message's body.
	Excerpt []byte `json:"-"`
}

// excerptBytes limits DescribedCall.Excerpt.
const excerptBytes = 200

// DescribeCalls says what each call was for, and how it failed. Call it on the part Of their database.
func DescribeCalls(ctx context.Context, s *system.System, all []calls.Call) ([]DescribedCall, error) {
	described := make([]DescribedCall, len(all))
	for i, call := range all {
		described[i].Call = call
	}

	for _, part := range s.Parts() {
		letters, err := lettersOfCalls(ctx, part, all)
		if err != nil {
			return nil, err
		}
		for i, ids := range letters {
			if len(ids) == 0 || described[i].Letter != 0 {
				continue
			}

			l, err := part.Letters.Peek(ctx, ids[0], excerptBytes)
			if err != nil {
				return nil, err
			}
			correlation, _ := letter.Text(l.Message.Headers["correlation_id"])
			described[i] = DescribedCall{
				Call: all[i], Letter: l.ID, LetterIn: s.Label(part.Name), Error: l.Error,
				CorrelationID: cmp.Or(correlation, l.Message.Properties.CorrelationID), Excerpt: l.Message.Body,
			}
		}
	}

	return described, nil
}

// lettersOfCalls returns the ids of each call's waiting and parked letters. It reads those of a consumer once.
func lettersOfCalls(ctx context.Context, s *system.System, all []calls.Call) ([][]int64, error) {
	ids := make([][]int64, len(all))
	if s.Letters == nil {
		return ids, nil
	}

	places := make(map[string]map[string]int) // in all, by consumer and key
	for i, call := range all {
		if places[call.Consumer] == nil {
			places[call.Consumer] = make(map[string]int)
		}
		places[call.Consumer][call.Key] = i
	}

	for consumer, keys := range places {
		f := dlq.Filter{Consumer: consumer, States: []dlq.State{dlq.Waiting, dlq.Parked}}
		if len(all) == 1 {
			f.Key = all[0].Key
		}
		for l, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
			if err != nil {
				return nil, err
			}
			if i, ok := keys[l.Key]; ok {
				ids[i] = append(ids[i], l.ID)
			}
		}
	}

	return ids, nil
}

// Resolution is an operator's decision about an uncertain call.
type Resolution struct {
	Call calls.Call
	// Made says that it took effect. Then the service publishes Answer with Metadata, unless Answer is empty.
	Made     bool
	Answer   []byte
	Metadata map[string]string
}

func (r Resolution) String() string {
	if r.Made {
		return fmt.Sprintf("made, with an answer of %d bytes", len(r.Answer))
	}

	return "not made"
}

// ErrSharedAnswer refuses one typed answer for several calls: each would publish it as its own.
var ErrSharedAnswer = errors.New("this would publish the same answer for several calls")

// CheckResolutions refuses all decisions if one of them cannot be right.
func CheckResolutions(all []Resolution) error {
	if len(all) > MaxCalls {
		return fmt.Errorf("more than %d calls: choose fewer at once", MaxCalls)
	}

	for _, r := range all {
		switch {
		case r.Call.State != "uncertain":
			return fmt.Errorf("call %d is not uncertain, but %s: nothing was done", r.Call.ID, r.Call.State)
		case len(r.Metadata) > 0 && (!r.Made || len(r.Answer) == 0):
			return fmt.Errorf("call %d publishes no answer, so it cannot have headers: nothing was done", r.Call.ID)
		}
	}

	return nil
}

// ResolveCalls records decisions. A call that was answered or resolved meanwhile does not stop the others. Pass the
// resolved calls to RedriveOfCalls, also after an error.
func ResolveCalls(ctx context.Context, ledger *calls.Ledger, all []Resolution, n inbox.Note) ([]Resolution, error) {
	if err := CheckResolutions(all); err != nil {
		return nil, err
	}

	var resolved []Resolution
	var overtaken error
	for _, r := range all {
		var err error
		if r.Made {
			err = ledger.ResolveMadeWithMetadata(ctx, r.Call.ID, r.Answer, r.Metadata, n)
		} else {
			err = ledger.ResolveNotMade(ctx, r.Call.ID, n)
		}

		switch {
		case errors.Is(err, calls.ErrNotUncertain):
			overtaken = errors.Join(overtaken,
				advice.Errorf("another operator has just resolved this call, or its answer came: see %s",
					advice.CallsShow.ID(fmt.Sprint(r.Call.ID))))
		case err != nil:
			return resolved, errors.Join(overtaken, err)
		default:
			resolved = append(resolved, r)
		}
	}

	return resolved, overtaken
}

// RedriveOfCalls reopens the letters of resolved calls, and returns the redrive that sends them. If it has no
// Filter.IDs, there is nothing to send. The letters of the missing calls are in another table, or not collected yet.
func RedriveOfCalls(
	ctx context.Context, s *system.System, resolved []Resolution, n inbox.Note,
) (c dlq.RedriveConfig, missing []calls.Call, err error) {
	all := make([]calls.Call, len(resolved))
	for i, r := range resolved {
		all[i] = r.Call
	}
	letters, err := lettersOfCalls(ctx, s, all)
	if err != nil {
		return c, nil, err
	}

	for i, call := range all {
		if len(letters[i]) == 0 {
			missing = append(missing, call)
		}
	}
	ids := slices.Concat(letters...)
	if len(ids) == 0 {
		return c, missing, nil
	}

	_, err = s.Letters.Reopen(ctx, dlq.Filter{IDs: ids, States: []dlq.State{dlq.Parked}}, n)
	c.Filter = dlq.Filter{IDs: ids, States: []dlq.State{dlq.Waiting}}
	c.Note, c.Cap = n, math.MaxInt32 // earlier redrives could not succeed

	return c, missing, err
}

// CallsRedrive sends the letters that one table has of resolved calls.
type CallsRedrive struct {
	*system.System

	Config dlq.RedriveConfig
}

// RedrivesOfCalls is RedriveOfCalls for each table that has such letters. Call it on the part Of the calls' database.
func RedrivesOfCalls(
	ctx context.Context, s *system.System, resolved []Resolution, n inbox.Note,
) (all []CallsRedrive, missing []calls.Call, err error) {
	for _, r := range resolved {
		missing = append(missing, r.Call)
	}

	for _, part := range s.Parts() {
		c, lacks, err := RedriveOfCalls(ctx, part, resolved, n)
		if err != nil {
			return nil, nil, err
		}
		if len(c.Filter.IDs) > 0 {
			all = append(all, CallsRedrive{part, c})
		}
		missing = slices.DeleteFunc(missing, func(call calls.Call) bool {
			return !slices.ContainsFunc(lacks, func(other calls.Call) bool { return other.ID == call.ID })
		})
	}
	if len(missing) > 0 {
		err = system.Incomplete(s.Unread())
	}

	return all, missing, err
}

// Undecided warns of chosen letters whose call is still uncertain.
func Undecided(ctx context.Context, s *system.System, f dlq.Filter) (warnings []advice.Text, err error) {
	uncertain := make(map[[2]string]bool)
	for _, d := range s.Databases {
		if d.Calls == nil {
			continue
		}
		for call, err := range EachCall(ctx, d.Calls, "uncertain") {
			if err != nil {
				warnings = append(warnings, advice.Of(d.Unreachable(system.PartCalls, err)))
				break
			}
			uncertain[[2]string{call.Consumer, call.Key}] = true
		}
	}
	if len(uncertain) == 0 {
		return warnings, nil
	}

	if len(f.States) == 0 {
		f.States = []dlq.State{dlq.Waiting, dlq.Sending}
	}
	n := 0
	for l, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return nil, err
		}
		if uncertain[[2]string{l.Consumer, l.Key}] {
			n++
		}
	}
	if n > 0 {
		warnings = append(warnings, advice.Textf("%s of uncertain calls: a redrive decides nothing, so expect them "+
			"to die again, unless their handler has MayRepeat. Resolving a call sends its letter, see %s",
			advice.Plural(n, "letter"), advice.CallsList))
	}

	return warnings, nil
}

// MakesCalls reports whether the registry marks a consumer as one that calls another service.
func MakesCalls(c inbox.Consumer) bool { return registryrow.ParseKeyRule(c.KeyRule).MakesCalls }
