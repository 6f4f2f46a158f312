package service

import (
	"cmp"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// InProcess in place of the broker's URL runs a service without RabbitMQ, for demos and tests. The outbox is the
// queue: its relay passes each message to the handler of its topic, one at a time. Give it a database of its own.
const InProcess = "in-process"

// closeTimeout is the default of router.Config.CloseTimeout.
const closeTimeout = 25 * time.Second

// onRabbitMQ gives the router a connection of its own, so that collectors and the console do not affect its readiness.
func (a *App) onRabbitMQ(url string) error {
	c := a.config.Router
	c.Connection.Logger = cmp.Or(c.Connection.Logger, c.Logger)
	if !a.config.NoDeclare {
		c.Topology = cmp.Or(c.Topology, &rabbit.Topology{})
	}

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

func (a *App) onBroker(b broker.Broker) error {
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

// inProcess ignores the settings for RabbitMQ, names and concurrency, so that a test can keep the Config of production.
func (a *App) inProcess() error {
	c := &a.config.Router
	c.Topics, c.Topology, c.Connection, c.AllowUnroutable = rabbit.Topics{}, nil, rabbit.ConnectionConfig{}, false
	c.Concurrency, c.Stack.Consumer, c.Stack.Queue, c.Stack.Delayer, c.Stack.DeadLetterTopic = 1, "", "", nil, nil

	a.broker = inprocess.New()
	a.closers = append(a.closers, a.broker)
	a.newRouter = func() (*router.Router, error) {
		c := *c
		for i, r := range a.routes {
			a.routes[i].config.Concurrency = 0
			if r.call != nil { // the router refuses a call that a shutdown would interrupt
				c.CloseTimeout = max(cmp.Or(c.CloseTimeout, closeTimeout), cmp.Or(r.callConfig.Timeout, calls.DefaultTimeout)+time.Second)
			}
		}

		return router.NewOn(a.broker, a.inbox, c)
	}

	return nil
}
