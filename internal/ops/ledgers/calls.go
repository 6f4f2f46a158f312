package ledgers

import (
	"cmp"
	"context"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// DescribedCall is a call with what its dead letter says. Letter is 0 if none is in the table.
type DescribedCall struct {
	calls.Call

	Letter        int64     `json:"letter,omitempty"`
	LetterIn      string    `json:"letter_in,omitempty"` // its table, if there are several
	LetterState   dlq.State `json:"letter_state,omitempty"`
	Error         string    `json:"error,omitempty"`
	CorrelationID string    `json:"correlation_id,omitempty"`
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
		letters, err := lettersOfCalls(ctx, part, all, dlq.Waiting, dlq.Sending, dlq.Parked, dlq.Discarded)
		if err != nil {
			return nil, err
		}
		for i, own := range letters {
			id := own.first(unsent...)
			if id == 0 && described[i].Letter == 0 {
				id = own.first(dlq.Discarded)
			}
			hasUnsentLetter := described[i].Letter != 0 && described[i].LetterState != dlq.Discarded
			if id == 0 || hasUnsentLetter {
				continue
			}

			l, err := private.Of(part.Letters).Peek(ctx, id, excerptBytes)
			if err != nil {
				return nil, err
			}
			correlation, _ := letter.Text(l.Message.Headers["correlation_id"])
			described[i] = DescribedCall{
				Call: all[i], Letter: l.ID, LetterIn: s.Label(part.Name), LetterState: l.State, Error: l.Error,
				CorrelationID: cmp.Or(correlation, l.Message.Properties.CorrelationID), Excerpt: l.Message.Body,
			}
		}
	}

	return described, nil
}

// unsent are the states of the letters that a decision about their call sends.
var unsent = []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}

// letterIDs has the letters of one call by their state, the oldest first.
type letterIDs map[dlq.State][]int64

// first returns the oldest letter in the first of the states that has one, or 0.
func (ids letterIDs) first(states ...dlq.State) int64 {
	for _, state := range states {
		if len(ids[state]) > 0 {
			return ids[state][0]
		}
	}

	return 0
}

// lettersOfCalls returns each call's letters in these states. It reads the letters of a consumer once.
func lettersOfCalls(ctx context.Context, s *system.System, all []calls.Call, states ...dlq.State) ([]letterIDs, error) {
	ids := make([]letterIDs, len(all))
	if s.Letters == nil {
		return ids, nil
	}

	places := make(map[string]map[string]int) // in all, by consumer and key
	for i, call := range all {
		if places[call.Consumer] == nil {
			places[call.Consumer] = make(map[string]int)
		}
		places[call.Consumer][call.Key] = i
		ids[i] = make(letterIDs)
	}

	for consumer, keys := range places {
		f := dlq.Filter{Consumer: consumer, States: states}
		if len(all) == 1 {
			f.Key = all[0].Key
		}
		for l, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
			if err != nil {
				return nil, err
			}
			if i, ok := keys[l.Key]; ok {
				ids[i][l.State] = append(ids[i][l.State], l.ID)
			}
		}
	}

	return ids, nil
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
