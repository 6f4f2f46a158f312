package inbox

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Topologies returns the dead letter queues and retry steps of consumers, by name. Those that have always used the
// defaults are left out.
func (b *Inbox) Topologies(ctx context.Context) (all map[string]driver.Topology, err error) {
	store, ok := b.store.(driver.TopologyStore)
	if !ok {
		return nil, nil
	}

	err = b.admin("read the queues of the consumers", func() (err error) {
		all, err = store.Topologies(ctx)
		return err
	})

	return all, err
}

// recordTopology tells the operators' tools where failed messages go. The consumer works without it, so it does not
// wait long for a row that a rename has locked.
func (b *Inbox) recordTopology(ctx context.Context, consumer string) {
	t, given := ctxkey.TopologyOf(ctx)
	store, ok := b.store.(driver.TopologyStore)
	if !given || !ok {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, ReportEvery)
	defer cancel()
	if err := updateTopology(ctx, store, consumer, t); err != nil && !t.Default {
		b.config.Logger.WarnContext(ctx, "sekali status cannot count this consumer's dead letter and retry queues: "+
			"fix the cause, then restart", "consumer", consumer, "err", err)
	}
}

func updateTopology(ctx context.Context, store driver.TopologyStore, consumer string, t ctxkey.Topology) error {
	all, err := store.Topologies(ctx)
	before, recorded := all[consumer]
	if err != nil || !recorded && t.Default {
		return err
	}

	queues := []string{t.DeadLetterQueue}
	for _, former := range before.DeadLetterQueues {
		if former != t.DeadLetterQueue {
			queues = append(queues, former)
		}
	}
	if slices.Equal(queues, before.DeadLetterQueues) && slices.Equal(t.RetrySteps, before.RetrySteps) {
		return nil
	}

	return store.SetTopology(ctx, consumer, driver.Topology{DeadLetterQueues: queues, RetrySteps: t.RetrySteps})
}
