package dlq

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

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
