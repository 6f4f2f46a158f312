package rabbit

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/linger"
)

// lifetime has the stages in which a subscription ends. First it stops, and takes no more deliveries. A reader of dead letters
// still passes on what it has, until the last call. Handlers that are running after CloseTimeout are abandoned.
type lifetime struct {
	stopping context.Context //nolint:containedctx // ends when the subscription stops
	lastCall context.Context //nolint:containedctx // ends stopGrace after stopping, or with messages
	messages context.Context //nolint:containedctx // ends when CloseTimeout is over
	handlers context.Context // the parent of each message's context; ends with messages, or earlier with mode.cancelsAtStop

	stop    context.CancelFunc // ends stopping
	abandon context.CancelFunc // ends messages
}

// newLifetime returns a lifetime that stops when ctx or closing ends. Its messages have the values of ctx.
func newLifetime(ctx, closing context.Context, cancelAtStop bool) lifetime {
	var l lifetime
	l.stopping, l.stop = context.WithCancel(closing)
	context.AfterFunc(ctx, l.stop)
	l.messages, l.abandon = context.WithCancel(context.WithoutCancel(ctx))

	l.handlers = l.messages
	if cancelAtStop {
		handlers, cancel := context.WithCancel(l.messages)
		context.AfterFunc(l.stopping, cancel)
		l.handlers = handlers
	}

	lastCall, endLastCall := linger.Context(l.stopping, stopGrace)
	context.AfterFunc(l.messages, endLastCall)
	l.lastCall = lastCall

	return l
}

// shutDown returns what no handler has yet, waits for the handlers, and closes the channels.
// It closes the channel of messages last, because a Watermill router then closes the
// publishers of its handlers.
func (s *subscription) shutDown(ses *session) {
	s.stop()
	timeout := time.AfterFunc(s.owner.config.CloseTimeout, func() {
		if n := s.workers.running.Load(); n > 0 {
			s.owner.stats.abandoned.Add(n)
			s.log.Error("handlers have not finished within CloseTimeout, their messages are delivered again", "handlers", n)
		}
		s.abandon()
	})
	defer timeout.Stop()
	switch {
	case ses == nil:
	case s.stopsAsReader(ses):
		s.passOnPrefetched(ses)
		s.sessions.Go(ses.end)
	case s.hasTable:
		s.storeAtStop(ses)
		s.sessions.Go(ses.end)
	case s.ordered || s.forLetters:
		s.sessions.Go(func() { s.end(ses) })
	default:
		for d := range s.gather(ses, ses.cancel()) {
			if !s.sparePrefetched(ses, &d) {
				_ = d.Nack(false, true)
			}
		}
		s.sessions.Go(ses.end)
	}
	s.workers.started.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	if err := bounded(ctx, func() error { s.sessions.Wait(); return nil }, nil); err != nil {
		s.log.Error("the broker does not answer, so a channel stays open until its connection is closed")
	}
	s.abandon()
	close(s.receiver.out)
}
