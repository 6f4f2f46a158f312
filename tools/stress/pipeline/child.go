package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"syscall"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// settings of a process. Promise is what the courier promises, see couriers.
type settings struct {
	Database, Broker, Courier, Promise string
	Driver                             string
	Body                               int
	Observe                            bool
}

// runChild is one process of a service.
func runChild(ctx context.Context, c *fleet.Child, s settings) error {
	db, err := sql.Open(s.Driver, s.Database)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxIdleConns(10)
	config, sends := inbox.Config{Service: c.Role, Hooks: hooks(c), Logger: c.Log}, outbox.Config{Logger: c.Log}
	o, err := newObserver(c.Role, tell(c))
	if err != nil {
		return err
	}
	if s.Observe {
		config.Hooks = config.Hooks.And(o.metrics.Hooks()).And(o.telemetry.Hooks())
		sends.Hooks = outbox.Hooks{Write: o.telemetry.Write, Publish: o.telemetry.Publish}
	}
	in, out, ledger, err := open(ctx, db, config, sends)
	if err != nil {
		return err
	}
	svc, err := newService(c.Role, s.Broker, in, watchedOutbox{out, c}, ledger, c.Log)
	if err != nil {
		return err
	}
	c.Watch(svc)
	if s.Observe {
		svc.Watermill().AddMiddleware(o.telemetry.Middleware)
		if err := o.serve(c, svc, out, ledger); err != nil {
			return err
		}
	}
	svc.Watermill().AddMiddleware(watchCalls(c), watchBodies(c, s.Body))
	switch c.Role {
	case "stock":
		err = addStock(svc)
	case "shipping":
		client := courier.NewClient(s.Courier)
		client.HTTP.Transport = watchedRequests{o.client(client.HTTP.Transport), c}
		err = addShipping(svc, withNotes{out, s.Body}, couriers[s.Promise].config(client), client)
	case "mail":
		err = addMail(svc)
	}
	if err != nil {
		return err
	}
	return svc.Run(ctx)
}

// watchedRequests tells the parent when a request to the courier is open, and the key of its call.
type watchedRequests struct {
	http.RoundTripper

	child *fleet.Child
}

// RoundTrip implements http.RoundTripper.
func (r watchedRequests) RoundTrip(req *http.Request) (*http.Response, error) {
	key, end := calls.Key(req.Context()), answered
	r.child.Tell(asking, key)
	res, err := r.RoundTripper.RoundTrip(req)
	if err != nil && !errors.Is(err, syscall.ECONNREFUSED) {
		end = broken
	}
	r.child.Tell(end, key)
	return res, err
}

// call is one delivery of a message that needs a call.
type call struct{ ended bool }

type callKey struct{}

// watchCalls tells the parent when a call begins and ends.
func watchCalls(c *fleet.Child) message.HandlerMiddleware {
	return func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			if message.HandlerNameFromCtx(msg.Context()) == callQueue {
				d := &call{}
				msg.SetContext(context.WithValue(msg.Context(), callKey{}, d))
				c.Tell(calling)
				defer d.end(c)
			}
			return h(msg)
		}
	}
}

func (d *call) end(c *fleet.Child) {
	if !d.ended {
		d.ended = true
		c.Tell(called)
	}
}

// hooks tell the parent each outcome. A message that waits for another process makes no call.
func hooks(c *fleet.Child) inbox.Hooks {
	all := c.Hooks()
	return inbox.Hooks{Done: func(ctx context.Context, e inbox.Event) {
		all.Done(ctx, e)
		if d, ok := ctx.Value(callKey{}).(*call); ok && e.Outcome == inbox.Later {
			d.end(c)
		}
	}, DeadLetter: func(_ context.Context, e inbox.Event) { c.Tell(buried, strconv.Quote(fmt.Sprint(e.Err))) }}
}

// openRequests is how many requests a process has sent to the courier without an answer.
func openRequests(p *fleet.Process) int { return p.Said[asking] - p.Said[answered] - p.Said[broken] }

// Words of a call and of a relay.
const (
	calling  = "calling" // from the delivery of the message
	called   = "called"  // to the commit of the answer
	asking   = "asking"  // a request to the courier is open
	answered = "answered"
	broken   = "broken"  // the connection, and so the answer is lost
	sending  = "sending" // and the event_id of the first message: a batch goes to the broker
	sent     = "sent"    // the broker has it, and its rows can be deleted
	buried   = "buried"  // and the reason: a message became a dead letter
)

// watchedOutbox tells the parent what the relay does. A service does not need that.
type watchedOutbox struct {
	*outbox.Outbox

	child *fleet.Child
}

// Relay implements middleware.Outbox.
func (o watchedOutbox) Relay(ctx context.Context, target middleware.Confirmed) error {
	if p, ok := target.(*rabbit.Publisher); ok {
		target = watchedPublisher{p, o.child}
	}
	return o.Outbox.Relay(ctx, target)
}

type watchedPublisher struct {
	*rabbit.Publisher

	child *fleet.Child
}

// PublishTopics is what the relay calls.
func (p watchedPublisher) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	p.child.Tell(sending, msgs[0].Metadata.Get("event_id"))
	defer p.child.Tell(sent)
	return p.Publisher.PublishTopics(ctx, topics, msgs)
}
