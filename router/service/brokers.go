package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/harness"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/scheme"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/internal/startup"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// InProcess in place of the broker's URL runs a service without RabbitMQ, for demos and tests. The outbox is the
// queue: its relay passes each message to the handlers that would get it on RabbitMQ, one at a time. A message without
// a handler is set aside in the outbox. Settings that RabbitMQ refuses cause a warning, and fail a test of package
// servicetest. A Selector is ignored. Give it a database of its own.
const InProcess = "in-process"

// onURL chooses the transport.
func (a *App) onURL(ctx context.Context, url string) error {
	switch open, err := scheme.Opener(url); {
	case url == InProcess:
		return a.inProcess()
	case err != nil:
		return err
	case open != nil:
		return a.onTransport(ctx, url, open)
	case strings.HasPrefix(url, "stomp"):
		return a.onTransport(ctx, url, openActiveMQ)
	}

	return a.onRabbitMQ(url)
}

// onRabbitMQ gives the router a connection of its own, so that collectors and the console do not affect its readiness.
func (a *App) onRabbitMQ(url string) error {
	c := a.rabbitConfig()
	conn, err := rabbit.NewConnection(url, c.Connection)
	if err != nil {
		return err
	}
	b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{
		Topics: c.Topics, Topology: c.Topology, AllowUnroutable: c.AllowUnroutable,
	})
	if err != nil {
		return errors.Join(err, conn.Close())
	}
	a.broker, a.closers = b, append(a.closers, b)

	r, err := router.New(url, a.inbox, c)
	a.newRouter = func() (*router.Router, error) { return r, nil }

	return err
}

func (a *App) rabbitConfig() router.Config {
	c := a.config.Router
	c.Connection.Logger = cmp.Or(c.Connection.Logger, c.Logger)
	if a.config.Concurrency == 1 { // Router.Concurrency alone keeps its documented prefetch of 1
		c.Prefetch = cmp.Or(c.Prefetch, rabbit.ReadAhead)
	}
	if !a.config.NoDeclare {
		c.Topology = cmp.Or(c.Topology, &rabbit.Topology{})
	}

	return c
}

func openActiveMQ(url string, c broker.URLConfig) (broker.Broker, error) {
	if c.NoDeclare {
		return nil, errors.New("NoDeclare does not apply to ActiveMQ Classic: remove it, and configure the broker itself")
	}

	return activemq.New(url, activemq.Config{Service: c.Service, PubSub: c.PubSub, Logger: c.Logger})
}

func (a *App) onTransport(ctx context.Context, url string, open broker.Opener) error {
	c := &a.config
	b, err := open(url, broker.URLConfig{Service: c.Name, PubSub: c.PubSub, NoDeclare: c.NoDeclare, Logger: c.Logger})
	if err != nil {
		return err
	}
	a.closers = append(a.closers, b)

	if c.PubSub {
		c.Router.Topics = rabbit.Topics{}
	}

	return a.route(ctx, b)
}

func (a *App) onBroker(ctx context.Context, b broker.Broker) error {
	if h, ok := b.(*harness.Connection); ok {
		return a.onHarness(h)
	}

	if a.config.PubSub {
		return errors.New("PubSub applies only to a URL: remove it, and configure the broker itself")
	}
	if a.config.NoDeclare {
		return errors.New("NoDeclare applies only to a URL: remove it, and configure the broker itself")
	}
	_, declares := b.(broker.Declarer)
	a.mayDropLetters = !declares

	return a.route(ctx, b)
}

// route puts the router on another broker than RabbitMQ.
func (a *App) route(ctx context.Context, b broker.Broker) (err error) {
	if port.CapabilitiesOf(b).DatabaseQueues {
		if b, err = a.openQueues(ctx, b); err != nil {
			return err
		}
	}

	r, err := router.NewOn(b, a.inbox, a.config.Router)
	a.broker, a.newRouter = b, func() (*router.Router, error) { return r, nil }

	return err
}

func (a *App) inProcess() error {
	routes := a.withoutRabbitMQ(func(err error) error {
		a.config.Logger.Warn("this service runs in process, but must be corrected for production", "err", err)
		return nil
	})
	a.local = true
	a.broker = inprocess.NewRouted(routes, a.config.Logger)
	a.closers = append(a.closers, a.broker)

	return nil
}

// withoutRabbitMQ lets a test keep the Config of production. The router that runs on a.broker ignores names and
// concurrency. judge gets what RabbitMQ would refuse, and returns the error of Run, if any.
func (a *App) withoutRabbitMQ(judge func(error) error) inprocess.Routes {
	production := a.rabbitConfig()
	production.Logger = slog.New(slog.DiscardHandler)
	unused, refused := router.New("amqps://in-process.invalid", a.inbox, production) // it never connects

	var routes inprocess.Routes
	if refused == nil {
		routes = inprocess.Routes{Topics: inprocess.Topics(production.Topics), Undeclared: a.config.NoDeclare}
	}

	c := &a.config.Router
	c.Topics, c.Topology, c.Connection, c.AllowUnroutable = rabbit.Topics{}, nil, rabbit.ConnectionConfig{}, false
	c.Concurrency, c.Stack.Consumer, c.Stack.Queue, c.Stack.Delayer, c.Stack.DeadLetterTopic = 1, "", "", nil, nil

	a.newRouter = func() (*router.Router, error) {
		var undeclared []string
		for i, r := range a.routes {
			r.config.Selector, a.routes[i].config.Selector = "", "" // no other application shares a queue here
			if r.callConfig.Logger = production.Logger; refused == nil {
				refused = cmp.Or(routes.Check(r.topic), r.addTo(unused))
			}

			// A handler that would lose updates in production is reported here, too.
			declared := cmp.Or(r.config.Concurrency, production.Concurrency)
			if declared == 0 && r.single != nil {
				undeclared = append(undeclared, a.broker.Queue(r.topic))
			}
			concurrency := cmp.Or(declared, startup.DefaultConcurrency)
			a.inbox.SetConcurrency(a.broker.Queue(r.topic), concurrency, production.OrderBy != nil)
			a.routes[i].config.Concurrency = 0
			if r.call != nil { // the router refuses a call that a shutdown would interrupt
				c.CloseTimeout = max(cmp.Or(c.CloseTimeout, startup.DefaultCloseTimeout),
					cmp.Or(r.callConfig.Timeout, calls.DefaultTimeout)+time.Second)
			}
		}
		if refused != nil {
			if err := judge(fmt.Errorf("on RabbitMQ, this service would not start: %w", refused)); err != nil {
				return nil, err
			}
		}

		startup.WarnOfDefaultConcurrency(c.Logger, a.inbox, undeclared)

		return router.NewOn(a.broker, a.inbox, *c)
	}

	return routes
}
