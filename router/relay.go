package router

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/unread"
	"github.com/sekali-mq/sekali/router/internal/startup"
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
	relaying, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	ended := make(chan error, 1)
	go func() {
		if !r.subscribed(ctx, relaying.Done()) {
			<-relaying.Done()
			r.countUnsent(ctx)
			ended <- nil
			return
		}
		r.announce()
		if r.config.Outbox == nil {
			ended <- nil
			return
		}

		stopWatching := unread.Watch(ctx, r.config.Outbox, r.broker, r.inbox)
		err := r.runRelay(relaying)
		stopWatching()
		if err != nil {
			err = fmt.Errorf("run: outbox: %w", err)
			go func() { _ = closeRouter() }() // Run waits for it, too
		}
		ended <- err
	}()
	return sync.OnceValue(func() error {
		left := max(r.config.CloseTimeout-time.Since(r.closedAt), startup.LastEvents)
		how := port.StopOf(ctx).By(time.Now().Add(left))
		how.CountOnly = r.plan.InProcess
		cancel(how)
		return <-ended
	})
}

func (r *Router) runRelay(ctx context.Context) error {
	return r.config.Outbox.Relay(port.WithService(ctx, private.Of(r.inbox).Service()), port.Topics(r.broker, r.inbox))
}

// countUnsent has the outbox warn of its messages if the router was stopped before its relay could begin.
func (r *Router) countUnsent(ctx context.Context) {
	if r.config.Outbox == nil || ctx.Err() == nil {
		return
	}

	how := port.StopOf(ctx).By(time.Now().Add(r.config.CloseTimeout))
	how.CountOnly = true
	_ = r.runRelay(how.Context(ctx)) // it sends nothing
}
