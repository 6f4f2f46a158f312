package dlq

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

// These names of the release with storage format 1 were removed. Each arrow points to the replacement.
//
//   - Retain as a loop; RetainConfig.Every, Report; Retained.Err -> call Retain from a ticker, and read its results
//   - RetainConfig.Anyway -> Inbox.Purge without Stay
//   - CollectorConfig.Queue as a func -> a string, with one collector for each queue
//   - Config.BirthHeader, BirthSkew -> RedriveConfig.AcceptUnknown, after you have checked that the work was not done
//   - Config.RetryQueue -> the names of rabbit.RetryQueue
//   - Counts.Copies, Held -> Counts.Stayed and Plan.Why
//   - Kind.Oldest, Newest -> Since, Last: times of failure, not of collection
//   - Plan.Kinds; Event.N; Run.Config -> Letters.Kinds; Letter.Redrives; Letters.Actions
//   - Plan.Older, OrderUnknown; Run.Bound -> none, see docs/guides/ordering.md; Filter.UpTo

// List returns at most Filter.Limit letters (0 means 100) that follow the letter with the ID after. With 0, it begins
// at the first letter of the order.
//
// Deprecated: Use Each.
func (l *Letters) List(ctx context.Context, f Filter, o Order, after int64) (letters []*Letter, err error) {
	f.Limit = cmp.Or(f.Limit, 100)

	for page, err := range l.pagesAfter(ctx, f, o, after) {
		if err != nil {
			return nil, fmt.Errorf("list letters: %w", err)
		}
		for _, letter := range page {
			letter.Message = nil
			if letters = append(letters, letter); len(letters) == f.Limit {
				return letters, nil
			}
		}
	}
	return letters, nil
}

// RetainOnce is the former name of Retain.
//
// Deprecated: Use Retain.
func (l *Letters) RetainOnce(ctx context.Context, c RetainConfig) (Retained, error) {
	return l.Retain(ctx, c)
}

func (r *Run) fillDeprecated() { r.Note = Note{Who: r.Who, Why: r.Why} }

func (c CollectorConfig) unstorableTopic(source string) string {
	if c.UnstorableTopic != nil {
		return c.UnstorableTopic(source)
	}
	return source + ".unstorable"
}

// timeoutOr returns the timeout of a deprecated field, if that is positive.
func timeoutOr(set, usual time.Duration) time.Duration { return cmp.Or(max(set, 0), usual) }
