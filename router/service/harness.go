package service

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/testing/harness"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/router"
)

// This file shows a service to package servicetest.

// testAttempts keeps the faults of a test from using up MaxAttempts. The test has a limit of its own.
const testAttempts = 100

// onHarness is inProcess with a test in the place of the relay.
func (a *App) onHarness(conn *harness.Connection) error {
	b := conn.Broker
	conn.Decode = decodeAs

	routes := a.withoutRabbitMQ(func(err error) error { return err })
	a.link.InTest = true
	a.broker, a.config.Router.Outbox = b, unrelayed{a.config.Router.Outbox, outboxlink.To(outboxlink.Of(a.outbox))}

	newRouter := a.newRouter
	a.newRouter = func() (*router.Router, error) {
		r, err := newRouter()
		for i := range a.routes {
			a.routes[i].config.MaxAttempts = testAttempts
			a.routes[i].showTo(b, routes)
		}

		return r, err
	}

	return nil
}

// unrelayed is an outbox whose messages stay.
type unrelayed struct {
	middleware.Outbox
	outboxlink.Link
}

// Relay implements middleware.Outbox.
func (unrelayed) Relay(ctx context.Context, _ middleware.Confirmed) error {
	<-ctx.Done()
	return nil
}

// showTo announces a route, and lets the witness of each message run it.
func (r *route) showTo(b harness.Broker, routes inprocess.Routes) {
	c := harness.Consumer{Topic: r.topic, Batch: r.batch != nil}
	c.Route = func(topic string, msg *message.Message) *message.Message { return routes.Route(r.topic, topic, msg) }

	for _, h := range r.queue.handlers {
		name, run := r.topic, h.run
		if h.kind != "" {
			name += " (" + h.kind + ")"
		}
		c.Handlers = append(c.Handlers, name)
		h.run = func(ctx context.Context, msgs []*message.Message) error {
			harness.From(ctx).Reached(name)
			return run(ctx, msgs)
		}
	}

	switch single, batch, call := r.single, r.batch, r.call; {
	case batch != nil:
		r.batch = func(ctx context.Context, msgs []*message.Message) error {
			return harness.From(msgs[0].Context()).Observe(ctx, func(ctx context.Context) error { return batch(ctx, msgs) })
		}
	case call != nil:
		c.Calls = &r.callConfig
		r.call = func(msg *message.Message) (answers []*message.Message, err error) {
			err = observed(msg, func(msg *message.Message) (err error) {
				answers, err = call(msg)
				return err
			})
			return answers, err
		}
	default:
		r.single = func(msg *message.Message) error { return observed(msg, single) }
	}

	b.Consumes(c)
}

func observed(msg *message.Message, handle message.NoPublishHandlerFunc) error {
	ctx := msg.Context()
	defer msg.SetContext(ctx)

	return harness.From(ctx).Observe(ctx, func(ctx context.Context) error {
		msg.SetContext(ctx)
		return handle(msg)
	})
}

// showEncoded passes a new message to the witness of its context, if there is one.
func (t Topic[T]) showEncoded(msg *message.Message, v T) {
	w := harness.From(msg.Context())
	if w == nil {
		return
	}
	if t.EventID == nil {
		w.Encoded(t.Name, msg, nil)
		return
	}

	snapshot := func() []byte {
		text, err := json.Marshal(v)
		if err != nil {
			return fmt.Append(nil, v)
		}
		return text
	}
	published := snapshot()
	w.Encoded(t.Name, msg, &harness.EventID{Func: t.EventID, Get: func() (string, bool) {
		if !bytes.Equal(snapshot(), published) { // through a pointer, a slice or a map
			return "", false
		}
		return t.EventID(v), true
	}})
}

// anyTopic is a Topic of any type.
type anyTopic interface {
	decodeOwn(msg *message.Message) (v any, ok bool, err error)
}

func (t Topic[T]) decodeOwn(msg *message.Message) (v any, ok bool, err error) {
	h := &handler{kind: t.declaredType(), optional: t.Type == ""}
	h.envelope, _ = t.codec().(typeReader)
	if h.typeFrom, err = t.typeRule(); err != nil {
		return nil, false, err
	}

	q := queue{topic: t.Name, handlers: []*handler{h}}
	if found, _ := q.handlerFor(viewOf(msg)); found == nil {
		return nil, false, nil
	}
	v, err = t.decode(msg)

	return v, true, err
}

// decodeAs is a harness.Decoder.
func decodeAs(topic any, msg *message.Message) (v any, ok bool, err error) {
	t, _ := topic.(anyTopic)
	return t.decodeOwn(msg)
}
