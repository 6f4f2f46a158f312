package ledgers

import (
	"context"
	"iter"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// UncertainCalls of one consumer.
type UncertainCalls struct {
	Database string    `json:"calls"`
	Consumer string    `json:"consumer"`
	Count    int64     `json:"uncertain"`
	Since    time.Time `json:"since"`
	// Partial says that Count is a lower bound.
	Partial bool `json:"partial,omitempty"`
}

// Uncertain counts the uncertain calls of a database by consumer. With an error, it returns the counts so far.
func Uncertain(ctx context.Context, d system.Database) ([]UncertainCalls, error) {
	return UncertainUpTo(ctx, d, 0)
}

// UncertainUpTo is Uncertain for the oldest calls, at most limit of them. The limit 0 means all.
func UncertainUpTo(ctx context.Context, d system.Database, limit int) (all []UncertainCalls, err error) {
	if d.Calls == nil {
		return nil, nil
	}

	counted := 0
	index := make(map[string]int) // by consumer
	for call, err := range EachCall(ctx, d.Calls, "uncertain") {
		if err != nil {
			return all, err
		}
		if _, ok := index[call.Consumer]; !ok {
			index[call.Consumer] = len(all)
			all = append(all, UncertainCalls{Database: d.Name, Consumer: call.Consumer, Since: call.First})
		}
		all[index[call.Consumer]].Count++

		counted++
		if counted == limit {
			for i := range all {
				all[i].Partial = true
			}
			break
		}
	}

	return all, nil
}

// EachCall returns the calls in a state, or all if it is empty.
func EachCall(ctx context.Context, ledger *calls.Ledger, state string) iter.Seq2[calls.Call, error] {
	const page = 1000
	return func(yield func(calls.Call, error) bool) {
		for f := (calls.Filter{State: state, Limit: page}); ; {
			found, err := ledger.List(ctx, f)
			if err != nil {
				yield(calls.Call{}, err)
				return
			}
			for _, call := range found {
				if !yield(call, nil) {
					return
				}
				f.After = call.ID
			}
			if len(found) < page {
				return
			}
		}
	}
}
