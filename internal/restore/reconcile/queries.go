package reconcile

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/operate/ledgers"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// EachDoubted visits the messages of the consumer's uncertain calls that repeated work has published.
func (c *Comparison) EachDoubted(ctx context.Context, visit func([]*Kept) error) (err error) {
	uncertain := make(map[string]bool)
	for call, err := range ledgers.EachCall(ctx, c.Site.Calls, "uncertain") {
		if err != nil {
			return c.Site.Unreachable(system.PartCalls, err)
		}
		if call.Consumer == c.Consumer {
			uncertain[call.Key] = true
		}
	}
	if len(uncertain) == 0 {
		return nil
	}
	if c.State, err = c.ReadQueue(ctx); err != nil {
		return err
	}

	return c.Walk(ctx, c.Start(), true, func(page []*Kept) error {
		page = slices.DeleteFunc(page, func(m *Kept) bool {
			return !uncertain[m.Key] || m.Message.Metadata[wire.HeaderRepeated] == ""
		})
		if len(page) == 0 {
			return nil
		}
		return visit(page)
	})
}

// StatesOf returns copies of those messages that are meant for the consumer, with their fates and without a producer.
func (c *Comparison) StatesOf(ctx context.Context, page []recovery.Sent) (own []*Kept, err error) {
	for _, m := range page {
		if slices.Contains(c.Topics, m.Topic) && c.reaches(m.Broker) {
			m.Message = m.Message.Copy()
			own = append(own, &Kept{Sent: m, LocalAt: m.At})
		}
	}
	if err := (&Lookup{Comparison: c}).Resolve(ctx, own); err != nil {
		return nil, c.Site.Unreachable(system.PartDatabase, err)
	}

	return own, nil
}

func (c *Comparison) Lacked(ctx context.Context, page []recovery.Sent) ([]*Kept, error) {
	own, err := c.StatesOf(ctx, page)
	return unaccounted(own), err
}
