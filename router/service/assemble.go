package service

import (
	"context"
	"errors"
	"reflect"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/internal/assembly"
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
		Concurrency: c.Concurrency,
		Router:      c.Router,
		Inbox:       a.inbox,
		Lane:        lane,
		Unordered:   unordered,
		SendLane:    c.SendLane,
		AllowLoss:   watermillcheck.Loss(c.AllowLoss),

		ConcurrencyOf: c.concurrencyOf,
		HasKeyLanes:   c.hasKeyLanes,
		StoredRetries: c.StoredRetries,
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

	if port.CapabilitiesOf(a.broker).DatabaseQueues {
		if a.broker, err = a.openQueues(ctx, a.broker); err != nil {
			return err
		}
	}

	if c.StoredRetries && tablequeue.Of(a.broker) == nil && !a.transport.NoHolds {
		return errors.New("StoredRetries needs the URL of RabbitMQ in service.Open: remove it, or on another transport, " +
			"pass the result of sqlqueue.Open to service.OpenOn")
	}

	a.builtRouter = sync.OnceValues(a.buildRouter)
	if a.transport.Prepare != nil { // it needs the handlers, so the router is built at the start
		return nil
	}
	_, err = a.builtRouter()

	return err
}

func isNoLane(lane func(*message.Message) string) bool {
	return reflect.ValueOf(lane).Pointer() == reflect.ValueOf(NoLane).Pointer()
}

// buildRouter returns a router without handlers, which has not connected yet.
func (a *App) buildRouter() (*router.Router, error) {
	if prepare := a.transport.Prepare; prepare != nil {
		routes := make([]*assembly.Route, len(a.routes))
		for i := range a.routes {
			routes[i] = &a.routes[i].Route
		}
		if err := prepare(&a.config.Router, routes); err != nil {
			return nil, err
		}
	}

	if url := a.transport.RouterURL; url != "" {
		return router.New(url, a.inbox, a.config.Router)
	}

	return router.NewOn(a.broker, a.inbox, a.config.Router)
}
