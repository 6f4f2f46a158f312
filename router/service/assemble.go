package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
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
		Outbox:      a.outbox,
		Calls:       a.ledger,
		Lane:        lane,
		Unordered:   unordered,
		SendLane:    c.SendLane,
		AllowLoss:   watermillcheck.Loss(c.AllowLoss),

		ConcurrencyOf: func(consumer string) int { return a.config.concurrencyOf(consumer) },
		HasKeyLanes:   func(consumer string) bool { return a.config.hasKeyLanes(consumer) },
		HasKeyRule:    func(consumer string) bool { return a.config.hasKeyRule(consumer) },
	})
	if err != nil {
		return err
	}
	c.Router = a.transport.Router
	a.relayed = cmp.Or[stack.Outbox](a.transport.Outbox, a.outbox)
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

	handlers := make(map[string]HandlerConfig) // the service's own, because a takeover adds to it
	maps.Copy(handlers, c.Handlers)
	c.Handlers = handlers

	if steps, ok := broker.As[port.RetrySteps](a.broker); ok && c.Router.Stack.Delays == nil {
		c.Router.Stack.Delays = steps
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
	if a.transport.NoTable {
		return nil
	}
	if tablequeue.Of(a.broker) != nil {
		if _, isVisible := broker.As[*tablequeue.Broker](a.broker); !isVisible {
			port.WarnOfWrapper(a.broker, a.config.Logger)
		}
		return nil
	}

	_, formsCopies := broker.As[port.WireFormer](a.broker)
	if port.TraitsOf(a.broker).VirtualHosts && !formsCopies { // its retries would lose their AMQP properties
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

	return engine.New(engine.Parts{Broker: a.broker, Inbox: a.inbox, Outbox: a.relayed, Calls: a.ledger}, a.config.Router)
}
