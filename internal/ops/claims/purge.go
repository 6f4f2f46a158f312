package claims

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// RetryWindow is how long a message is retried by default.
func RetryWindow() time.Duration {
	policy := settle.DefaultPolicy()
	policy.Delays = settle.DefaultDelays()

	return policy.RetryWindow()
}

// TooShort reports that copies of a message can still arrive after keep, so that an operator must confirm a purge.
func TooShort(keep time.Duration) bool { return keep < RetryWindow() }

// Needs is dlq.Letters.Needs of all tables. It fails if one cannot be read.
func Needs(s *system.System, c inbox.Consumer) (func(context.Context, []inbox.Claim) ([]bool, error), error) {
	tables, err := s.Complete()
	if err != nil {
		return nil, fmt.Errorf("nothing was deleted: %w; its letters may need old claims", err)
	}

	var all []func(context.Context, []inbox.Claim) ([]bool, error)
	for _, t := range tables {
		all = append(all, t.Needs(c))
	}

	return func(ctx context.Context, claims []inbox.Claim) ([]bool, error) {
		stay := make([]bool, len(claims))
		for _, needs := range all {
			needed, err := needs(ctx, claims)
			if err != nil {
				return nil, err
			}
			for i := range needed {
				stay[i] = stay[i] || needed[i]
			}
		}
		return stay, nil
	}, nil
}

// CheckCollected refuses a purge while dead letters are in the broker: it is not known which claims they need. unread
// reports that there may be further letters, which collecting would not bring. They do not prevent a purge.
func CheckCollected(backlog queues.Backlog) (unread bool, err error) {
	var names []string
	n := 0
	for _, q := range backlog.Uncollected {
		names, n = append(names, q.Broker.DeadLetterQueue), n+q.Broker.Dead
	}
	if n > 0 {
		err = system.Refusef("nothing was deleted, because %s may need old claims: first %s",
			advice.Plural(n, "uncollected dead letter"), advice.CollectAll.With(names...))
	}

	return len(backlog.Blind)+len(backlog.Unstorable) > 0, err
}

// Unproven counts a consumer's open dead letters that lose the verdict "new" if its horizon moves to this time.
func Unproven(ctx context.Context, s *system.System, database, consumer string, horizon time.Time) (n int, err error) {
	open := []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}
	f := dlq.Filter{Consumer: consumer, States: open, Verdicts: []dlq.Verdict{dlq.New}}
	for _, table := range s.Of(database).Tables() {
		for l, err := range table.Each(ctx, f, dlq.OldestFirst) {
			if err != nil {
				return 0, err
			}
			if l.ClaimedAt.Before(horizon) {
				n++
			}
		}
	}

	return n, nil
}
