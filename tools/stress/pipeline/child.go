package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"syscall"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// concurrency is how many messages of one queue a process handles at once.
const concurrency = 8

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
	db.SetMaxIdleConns(12)
	o, err := newObserver(c.Role, tell(c))
	if err != nil {
		return err
	}

	open := &openCalls{child: c}
	config := c.Config()
	config.Concurrency = concurrency
	config.Middleware = append(config.Middleware, watchBodies(c, s.Body))
	config.Hooks = config.Hooks.And(open.hooks()).And(watchLetters(c))
	config.Outbox.Hooks.Publish = watchRelay(c)
	if s.Observe {
		config.Hooks = config.Hooks.And(o.metrics.Hooks())
		config = otelservice.Instrument(o.telemetry, config)
	}
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), s.Broker, config)
	if err != nil {
		return err
	}
	defer app.Close()
	if s.Observe {
		if err := o.serve(c, app); err != nil {
			return err
		}
	}

	switch c.Role {
	case "stock":
		addStock(app)
	case "shipping":
		client := courier.NewClient(s.Courier)
		client.HTTP.Transport = watchedRequests{o.client(client.HTTP.Transport), c}
		shipping{
			client: client, promise: couriers[s.Promise].config(client), noteSize: s.Body,
			options: service.Options{Concurrency: concurrency, KeyFunc: inbox.KeyFunc("watched", open.keyOf)},
		}.add(app)
	case "mail":
		addMail(app)
	}
	return c.Serve(ctx, app)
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

// openCalls tells the parent when a call begins and ends. A kill can leave a call uncertain as soon as its intent is
// stored, which is before any middleware runs. So a call begins when its key is read.
type openCalls struct {
	child *fleet.Child
	keys  sync.Map
}

// keyOf is the key rule of the call.
func (c *openCalls) keyOf(m inbox.Message) (string, error) {
	key, err := inbox.DefaultKey.Of(m)
	if err != nil {
		return "", err
	}

	if _, open := c.keys.LoadOrStore(key, true); !open {
		c.child.Tell(calling)
	}
	return key, nil
}

// hooks end a call with its outcome. A failed one can be retried in place, so it ends when its message is put aside.
func (c *openCalls) hooks() inbox.Hooks {
	end := func(_ context.Context, e inbox.Event) {
		if e.Claim.Consumer != callQueue {
			return
		}
		if _, open := c.keys.LoadAndDelete(e.Claim.Key); open {
			c.child.Tell(called)
		}
	}

	return inbox.Hooks{Delayed: end, DeadLetter: end, Done: func(ctx context.Context, e inbox.Event) {
		if e.Outcome != inbox.Failed {
			end(ctx, e)
		}
	}}
}

// watchLetters tells the parent the reason of each dead letter.
func watchLetters(c *fleet.Child) inbox.Hooks {
	return inbox.Hooks{DeadLetter: func(_ context.Context, e inbox.Event) { c.Tell(buried, strconv.Quote(fmt.Sprint(e.Err))) }}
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

// watchRelay tells the parent what the relay sends.
func watchRelay(c *fleet.Child) func([]string, []*message.Message) func([]error) {
	return func(_ []string, msgs []*message.Message) func([]error) {
		c.Tell(sending, msgs[0].Metadata.Get("event_id"))
		return func([]error) { c.Tell(sent) }
	}
}
