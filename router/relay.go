package router

import (
	"context"
	"fmt"
	"sync"

	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/unread"
)

// readyReporter is an outbox that reports a stalled relay, as *outbox.Outbox does.
type readyReporter interface{ Ready() error }

// subscribed waits for the start, and reports whether every handler has its queue. An event that is sent earlier
// misses the queues that are not bound yet.
func (r *Router) subscribed(ctx context.Context, stopped <-chan struct{}) bool {
	select {
	case <-r.router.Running(): // also after a start that failed or was interrupted, see others.subscribe
		return ctx.Err() == nil && r.others.err() == nil
	case <-stopped:
		return false
	}
}

// relay announces the start, and sends the messages of the outbox until stop is called. If it cannot, it closes the router.
func (r *Router) relay(ctx context.Context, closeRouter func() error) (stop func() error) {
	relaying, cancel := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan error, 1)
	go func() {
		subscribed := r.subscribed(ctx, relaying.Done())
		if subscribed {
			r.announce()
		}
		if !subscribed || r.config.Outbox == nil {
			ended <- nil
			return
		}

		stopWatching := unread.Watch(ctx, r.config.Outbox, r.broker, r.inbox)
		err := r.config.Outbox.Relay(port.WithService(relaying, r.inbox.Service()), port.Topics(r.broker, r.inbox))
		stopWatching()
		if err != nil {
			err = fmt.Errorf("run: outbox: %w", err)
			go func() { _ = closeRouter() }() // Run waits for it, too
		}
		ended <- err
	}()
	return sync.OnceValue(func() error {
		cancel()
		return <-ended
	})
}
