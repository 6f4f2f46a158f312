package service

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/router/internal/assembly"
	"github.com/sekali-mq/sekali/router/internal/engine"
)

// assemble puts a service whose tables are open on its transport. After an error, Close releases what it has opened.
func (a *App) assemble(ctx context.Context, open opener) (err error) {
	c := &a.config
	c.Router.Outbox = a.outbox
	c.Router.Calls = a.ledger

	lane := c.Lane
	unordered := isNoLane(lane)
	if unordered {
		lane = nil
	}

	a.transport, err = open(assembly.Service{
		URLConfig:   broker.URLConfig{Service: c.Name, PubSub: c.PubSub, NoDeclare: c.NoDeclare, Logger: c.Logger},
		Exchange:    c.Exchange,
		Concurrency: c.Concurrency,
		Router:      c.Router,
		Inbox:       a.inbox,
		Lane:        lane,
		Unordered:   unordered,
		SendLane:    c.SendLane,
		AllowLoss:   watermillcheck.Loss(c.AllowLoss),

		ConcurrencyOf: c.concurrencyOf,
		HasKeyLanes:   c.hasKeyLanes,
	})
	if err != nil {
		return err
	}
	c.Router = a.transport.Router
	a.broker = a.transport.Broker
	if a.transport.Owned {
		a.closers = append(a.closers, a.broker)
	}

	if a.transport.Host == nil && (c.Handlers != nil || c.Lane != nil || c.SendLane != nil) {
		return errors.New("SendLane, Handlers and Lane apply only to service.Watermill: remove them; to keep the order of " +
			"a key, set Options.Lane on RabbitMQ, or Topic.RecordKey in the producer on Kafka and Artemis")
	}

	if a.transport.Host == nil && c.AllowLoss != 0 {
		return errors.New("AllowLoss applies only to service.Watermill: remove it")
	}

	if err := a.addTable(ctx); err != nil {
		return err
	}

	a.builtEngine = sync.OnceValues(a.buildEngine)
	if a.transport.Prepare != nil { // it needs the handlers, so the engine is built at the start
		return nil
	}
	_, err = a.builtEngine()

	return err
}

// addTable puts the retries, redrives and dead letters of the transport into the service's database, unless the user has.
// What the broker's own queues still have, from a release that kept retries there, is read as well.
func (a *App) addTable(ctx context.Context) error {
	if a.transport.NoTable || tablequeue.Of(a.broker) != nil {
		return nil
	}

	if user, ok := broker.As[port.TableUser](a.broker); ok {
		delays := user.UseTable()
		if stack := &a.config.Router.Stack; stack.Delays == nil {
			stack.Delays = delays
		}
	}
	if port.TraitsOf(a.broker).CopiesPassRabbitMQ() { // its consumers would be registered as those of another broker
		return fmt.Errorf("the wrapper %T hides RabbitMQ from the service: %s", a.broker, port.AddUnwrap)
	}

	table, err := sqlqueue.Open(ctx, a.pool, a.broker, sqlqueue.Config{
		AllowLossOnCrash: a.config.Outbox.AllowLossOnCrash, Logger: a.config.Logger,
	})
	if err != nil {
		return err
	}
	a.broker = table

	return nil
}

func isNoLane(lane func(*message.Message) string) bool {
	return reflect.ValueOf(lane).Pointer() == reflect.ValueOf(NoLane).Pointer()
}

// buildEngine returns an engine without consumers, which has not connected yet.
func (a *App) buildEngine() (*engine.Engine, error) {
	if prepare := a.transport.Prepare; prepare != nil {
		routes := make([]*assembly.Route, len(a.routes))
		for i := range a.routes {
			routes[i] = &a.routes[i].Route
		}
		if err := prepare(&a.config.Router, routes); err != nil {
			return nil, err
		}
	}

	return engine.NewOn(a.broker, a.inbox, engine.Config(a.config.Router))
}
