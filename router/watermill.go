package router

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/engine"
)

// receiver is the engine.Receiver of a Router. It passes each message through Watermill's router, and so through the
// middleware and the decorators that the user has added to Watermill().
type receiver struct {
	engine *engine.Engine
	router *message.Router
	queues []string // of Add

	attaches bool     // Router.Subscriber was called
	arrivals sync.Map // an arrival for each *message.Message of such a subscriber that is being handled
}

func newReceiver(e *engine.Engine) *receiver {
	r := &receiver{engine: e}
	config := message.RouterConfig{CloseTimeout: e.CloseWait()}
	r.router, _ = message.NewRouter(config, newLogger(e.Logger())) // it accepts any config
	r.router.AddMiddleware(r.outermost)

	return r
}

// Add implements engine.Receiver.
func (r *receiver) Add(s engine.Subscription) (stopped func() <-chan struct{}) {
	r.queues = append(r.queues, s.Queue)
	sub := failFast{Subscriber: s.Subscriber, engine: r.engine}

	var added *message.Handler
	if s.PublishTo != "" {
		added = r.router.AddHandler(s.Queue, s.Topic, sub, s.PublishTo, s.Outbox, s.Handle)
	} else {
		added = r.router.AddConsumerHandler(s.Queue, s.Topic, sub, func(msg *message.Message) error {
			_, err := s.Handle(msg)
			return err
		})
	}

	return func() <-chan struct{} { return added.Stopped() }
}

// Run implements engine.Receiver.
func (r *receiver) Run(ctx context.Context) error {
	if r.attaches {
		r.router.AddMiddleware(r.claimAttached) // the last one is the innermost
	}

	return r.router.Run(context.WithValue(ctx, bindingKey{}, binding{receiver: r}))
}

// Running implements engine.Receiver.
func (r *receiver) Running() <-chan struct{} { return r.router.Running() }

// Close implements engine.Receiver.
func (r *receiver) Close() error { return r.router.Close() }

// outermost comes before all middleware that is added to Watermill(). It acknowledges a message for which that middleware
// returns inbox.Skip, and lets the subscriber notice any other ack that has bypassed the claim.
func (r *receiver) outermost(h message.HandlerFunc) message.HandlerFunc {
	var ours, attached bool
	var find sync.Once

	return func(msg *message.Message) ([]*message.Message, error) {
		ctx := msg.Context()
		find.Do(func() { // a handler has one queue
			attached = bindingOf(ctx).stack != nil
			ours = attached || slices.Contains(r.queues, message.HandlerNameFromCtx(ctx))
		})
		if !ours {
			return h(msg)
		}

		settlement := inbound.From(ctx).Settlement
		if settlement.ChecksAcks() {
			settlement.Chain.Claims.Store(true)
		}
		if attached {
			r.arrivals.Store(msg, arrival{ctx, msg.UUID})
			defer r.arrivals.Delete(msg)
		}

		produced, err := h(msg)
		if !errors.Is(err, inbox.Skip) {
			return produced, err
		}
		if settlement.ChecksAcks() {
			settlement.Accounted.Store(true)
		}
		return nil, nil
	}
}

// failFast is the subscriber of a handler. If it cannot subscribe, Run ends at once. It returns no error, because
// Watermill's router would then wait for handlers that it has not started.
type failFast struct {
	message.Subscriber

	engine *engine.Engine
}

func (s failFast) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	return s.engine.Subscribe(ctx, topic, s.Subscriber.Subscribe), nil
}

func (s failFast) String() string { return engine.SubscriberName(s.Subscriber) }

// leveled asks for the level before Watermill's adapter builds the attributes of a line.
// Watermill traces two lines for each message.
type leveled struct {
	watermill.LoggerAdapter

	log *slog.Logger
}

// newLogger logs Watermill's lines about starting and stopping at level Debug. The router has its own line.
func newLogger(l *slog.Logger) watermill.LoggerAdapter {
	quieter := map[slog.Level]slog.Level{slog.LevelInfo: slog.LevelDebug}
	return leveled{watermill.NewSlogLoggerWithLevelMapping(l, quieter), l}
}

func (l leveled) Trace(msg string, fields watermill.LogFields) {
	if l.log.Enabled(context.Background(), watermill.LevelTrace) {
		l.LoggerAdapter.Trace(msg, fields)
	}
}

func (l leveled) Debug(msg string, fields watermill.LogFields) {
	if l.log.Enabled(context.Background(), slog.LevelDebug) {
		l.LoggerAdapter.Debug(msg, fields)
	}
}

// Info leaves out Watermill's last line, which is wrong if handlers are still running.
func (l leveled) Info(msg string, fields watermill.LogFields) {
	if msg != "All messages processed" {
		l.LoggerAdapter.Info(msg, fields)
	}
}

func (l leveled) With(fields watermill.LogFields) watermill.LoggerAdapter {
	return leveled{l.LoggerAdapter.With(fields), l.log}
}
