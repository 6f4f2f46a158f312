package engine

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/router/internal/unread"
)

// readyReporter is an outbox that reports a stalled relay, as *outbox.Outbox does.
type readyReporter interface{ Ready() error }

// relay sends the messages of the outbox until stop is called. If it cannot, it stops the consumers.
func (e *Engine) relay(ctx context.Context) (stop func() error) {
	relaying, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	ended := make(chan error, 1)
	go func() {
		if !e.receiver.awaitQueues(relaying.Done()) {
			<-relaying.Done()
			e.countUnsent(ctx)
			ended <- nil
			return
		}

		stopWatching := unread.Watch(ctx, e.Outbox, e.Broker, e.Inbox)
		err := e.runRelay(relaying)
		stopWatching()
		if err != nil {
			err = fmt.Errorf("run: outbox: %w", err)
			go func() { _ = e.stop() }() // Run waits for it, too
		}
		ended <- err
	}()
	return sync.OnceValue(func() error {
		left := max(e.config.CloseTimeout-time.Since(e.closedAt), lastEvents)
		how := port.StopOf(ctx).By(time.Now().Add(left))
		how.CountOnly = e.options.RelayDelivers
		cancel(how)
		return <-ended
	})
}

func (e *Engine) runRelay(ctx context.Context) error {
	return e.Outbox.Relay(port.WithService(ctx, private.Of(e.Inbox).Service()), port.Topics(e.Broker, e.Inbox))
}

// countUnsent has the outbox warn of its messages if the engine was stopped before its relay could begin.
func (e *Engine) countUnsent(ctx context.Context) {
	if ctx.Err() == nil {
		return
	}

	how := port.StopOf(ctx).By(time.Now().Add(e.config.CloseTimeout))
	how.CountOnly = true
	_ = e.runRelay(how.Context(ctx)) // it sends nothing
}
