package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
)

// Join starts a consumer in an engine that has called Options.Started, and returns when it has subscribed. It replaces a consumer
// of the same queue, whose subscription must be ending. registered and collectors are as in Options.
func (e *Engine) Join(c Consumer, registered func(ctx context.Context) error, collectors []Collector) error {
	e.joining.Lock()
	defer e.joining.Unlock()

	ctx := e.lifetime
	if e.closing.Load() {
		return ErrNotRunning
	}
	if err := e.awaitPredecessor(ctx, e.Broker.Queue(c.Topic)); err != nil {
		return err
	}

	added, err := e.accept(c)
	if err != nil {
		return err
	}
	if err := e.prepareInTime(ctx, added); err != nil {
		return fmt.Errorf("handler of %q: %w", c.Topic, err)
	}
	if err := registered(ctx); err != nil {
		return err
	}
	if err := e.receiver.join(added); err != nil {
		return fmt.Errorf("handler of %q: %w", c.Topic, err)
	}

	e.setConsumers(append(slices.Clone(e.all()), added))
	e.startCollectors(collectors)
	inboxlink.Of(added.inbox).Heartbeat()

	return nil
}

// awaitPredecessor removes the consumer of a queue once its subscription has ended.
func (e *Engine) awaitPredecessor(ctx context.Context, queue string) error {
	all := e.all()
	i := slices.IndexFunc(all, func(c *consumer) bool { return c.queue == queue })
	if i < 0 {
		return nil
	}

	select {
	case <-all[i].stopped:
		e.setConsumers(slices.Delete(slices.Clone(all), i, i+1))
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
