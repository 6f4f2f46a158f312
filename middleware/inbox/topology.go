package inbox

import (
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Topologies returns the dead letter queues and retry steps of consumers, by name. Those that have recorded none are left out.
func (b privateInbox) Topologies(ctx context.Context) (all map[string]driver.Topology, err error) {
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
func (b *Inbox) recordTopology(ctx context.Context, consumer string, q inboxlink.QueueInfo) {
	store, ok := b.store.(driver.TopologyStore)
	if q.DeadLetterQueue == "" || !ok {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, ReportEvery)
	defer cancel()
	if err := b.updateTopology(ctx, store, consumer, q); err != nil {
		b.warnAtStart(ctx, "sekali status cannot count this consumer's dead letter queues", consumer, err)
	}
}

// warnAtStart reports what a registration could not record, unless a shutdown interrupted it. The next start records it.
func (b *Inbox) warnAtStart(ctx context.Context, lack, consumer string, err error) {
	if !errors.Is(ctx.Err(), context.Canceled) {
		b.config.Logger.WarnContext(ctx, lack+": fix the cause, then restart", "consumer", consumer, "err", err)
	}
}

func (b *Inbox) updateTopology(ctx context.Context, store driver.TopologyStore, consumer string, q inboxlink.QueueInfo) error {
	all, err := b.listing.Topologies(ctx)
	if err != nil {
		return err
	}
	before := all[consumer]

	queues := append([]string{q.DeadLetterQueue}, q.OtherDeadLetterQueues...)
	for _, former := range before.DeadLetterQueues {
		if before.Broker == q.Broker && !slices.Contains(queues, former) {
			queues = append(queues, former)
		}
	}
	if slices.Equal(queues, before.DeadLetterQueues) && slices.Equal(q.RetrySteps, before.RetrySteps) &&
		q.Broker == before.Broker && q.Selector == before.Selector && q.Traits == before.Traits &&
		q.TakenOver == before.TakenOver && q.StoredTopic == before.StoredTopic {
		return nil
	}

	topology := driver.Topology{
		DeadLetterQueues: queues, RetrySteps: q.RetrySteps, Broker: q.Broker, Selector: q.Selector, Traits: q.Traits,
		TakenOver: q.TakenOver, StoredTopic: q.StoredTopic,
	}
	if err := store.SetTopology(ctx, consumer, topology); err != nil {
		return err
	}
	b.listing.NoteTopology(consumer, topology)

	return nil
}
