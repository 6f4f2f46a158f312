package ops

import (
	"context"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Erased is what was deleted, or would be.
type Erased struct {
	Key       string   `json:"key"`
	Letters   int64    `json:"letters"`
	Unsent    int64    `json:"unsent"`
	Answers   int64    `json:"answers"`
	Processed []string `json:"processed"` // by these consumers: their claims stay
}

func (e Erased) String() string {
	return Plural(e.Letters, "dead letter") + ", " + Plural(e.Unsent, "unsent message")
}

// PlanErase returns what Erase would delete. It fails if a part of the system cannot be read.
func (s *System) PlanErase(ctx context.Context, key string) (plan Erased, err error) {
	if len(s.Unknown) > 0 {
		return plan, s.Unknown[0]
	}

	plan.Key = key
	for _, d := range s.Databases {
		if err := plan.count(ctx, d); err != nil {
			return plan, d.explain(err)
		}
	}
	plan.Letters, err = s.Letters.Count(ctx, dlq.Filter{Key: key})

	return plan, err
}

func (e *Erased) count(ctx context.Context, d Database) error {
	if d.Outbox != nil {
		found, err := d.Outbox.Unsent(ctx, e.Key)
		if err != nil {
			return err
		}
		e.Unsent += int64(len(found))
	}
	if d.Inbox == nil {
		return nil
	}

	for _, form := range letter.StoredForms(e.Key) {
		claims, err := d.Inbox.Claims(ctx, form)
		if err != nil {
			return err
		}
		for _, claim := range claims {
			e.Processed = append(e.Processed, claim.Claim.Consumer)
		}
	}

	return nil
}

// Erase deletes what is stored of the message of a plan. Claims stay.
func (s *System) Erase(ctx context.Context, plan Erased, note inbox.Note) (done Erased, err error) {
	done = Erased{Key: plan.Key, Processed: plan.Processed}
	for _, d := range s.Databases {
		if err := done.erase(ctx, d, note); err != nil {
			return done, d.explain(err)
		}
	}
	done.Letters, err = s.Letters.Erase(ctx, plan.Key, note)

	return done, err
}

func (e *Erased) erase(ctx context.Context, d Database, note inbox.Note) error {
	if d.Outbox != nil {
		box, ok := d.Outbox.(OutboxEraser)
		if !ok {
			return errOutboxWrapped
		}
		n, err := box.Erase(ctx, e.Key, note)
		if e.Unsent += n; err != nil {
			return err
		}
	}
	if d.Calls == nil {
		return nil
	}

	for _, form := range letter.StoredForms(e.Key) {
		n, err := d.Calls.Erase(ctx, form, note)
		if e.Answers += n; err != nil {
			return err
		}
	}

	return nil
}
