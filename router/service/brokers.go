package service

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"

	"github.com/sekali-mq/sekali/internal/harness"
	"github.com/sekali-mq/sekali/internal/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// InProcess in place of the broker's URL runs a service without RabbitMQ, for demos and tests. The outbox is the
// queue: its relay passes each message to the handlers that would get it on RabbitMQ, one at a time. A message without
// a handler is set aside in the outbox. Settings that RabbitMQ refuses are refused. Give it a database of its own.
const InProcess = "in-process"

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
	if !a.config.NoDeclare {
		c.Topology = cmp.Or(c.Topology, &rabbit.Topology{})
	}

	return c
}

func (a *App) onBroker(b broker.Broker) error {
	if h, ok := b.(harness.Broker); ok {
		return a.onHarness(h)
	}

	if a.config.NoDeclare {
		return errors.New("NoDeclare applies only to an AMQP URL: remove it, and configure the broker itself")
	}

	if a.config.PubSub {
		return errors.New("PubSub applies only to an AMQP URL: remove it, and configure the broker itself")
	}

	r, err := router.NewOn(b, a.inbox, a.config.Router)
	a.broker, a.newRouter = b, func() (*router.Router, error) { return r, nil }

	return err
}

func (a *App) inProcess() error {
	b := inprocess.NewRouted(a.localRoutes(), a.config.Logger)
	a.closers = append(a.closers, b)

	return a.withoutRabbitMQ(b)
}

func (a *App) localRoutes() inprocess.Routes {
	return inprocess.Routes{Topics: a.config.Router.Topics, Undeclared: a.config.NoDeclare}
}

// withoutRabbitMQ lets a test keep the Config of production. A router for RabbitMQ checks the settings, and never
// connects. The one that runs ignores names and concurrency.
func (a *App) withoutRabbitMQ(b broker.Broker) error {
	production, routes := a.rabbitConfig(), a.localRoutes()
	production.Logger = slog.New(slog.DiscardHandler)
	unused, err := router.New("amqps://in-process.invalid", a.inbox, production)
	if err != nil {
		return err
	}

	c := &a.config.Router
	c.Topics, c.Topology, c.Connection, c.AllowUnroutable = rabbit.Topics{}, nil, rabbit.ConnectionConfig{}, false
	c.Concurrency, c.Stack.Consumer, c.Stack.Queue, c.Stack.Delayer, c.Stack.DeadLetterTopic = 1, "", "", nil, nil

	a.broker = b
	a.newRouter = func() (*router.Router, error) {
		for i, r := range a.routes {
			r.callConfig.Logger = production.Logger
			if err := cmp.Or(routes.Check(r.topic), r.addTo(unused)); err != nil {
				return nil, fmt.Errorf("on RabbitMQ, this service would not start: %w", err)
			}
			a.routes[i].config.Concurrency = 0
		}

		return router.NewOn(b, a.inbox, *c)
	}

	return nil
}
