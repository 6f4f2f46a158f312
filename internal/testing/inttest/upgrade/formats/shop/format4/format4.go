// Package format4 is a program with KeepSent and an HTTP endpoint. It stores what only format 4 has: responses, sent
// messages, subscriptions, receipts, restores, derived IDs, named counters, the history, and new kinds of calls.
package format4

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// Event is the body of all messages.
type Event = format3.Event

func nameOf(e Event) string { return e.Name }

// The topics. Each has a queue of its name.
var (
	// Sales each cause an event, whose ID is derived.
	Sales = service.Topic[Event]{Name: "sales", Type: "sold", EventID: nameOf}
	// Refunds share the queue of Sales, whose consumer skips them.
	Refunds = service.Topic[Event]{Name: "sales", Type: "refunded", EventID: nameOf}
	// Parcels get their key from a func.
	Parcels = service.Topic[Event]{Name: "parcels"}
	// Moves are numbered by a named counter, and Versions from 0 by another producer.
	Moves    = service.Topic[Event]{Name: "moves", Group: nameOf, Stream: "stock ☕"}
	Versions = service.Topic[Event]{Name: "versions"}
	// Events has no consumer. It gets the answers of calls, too.
	Events = service.Topic[Event]{Name: "events"}
)

// Consumed are the queues that have a handler.
var Consumed = append([]string{Sales.Name, Parcels.Name, Moves.Name, Versions.Name}, Calls...)

// Service is one instance.
type Service struct {
	*shop.Shop
	App *service.App
	// Repaired ends the faults: no handler fails for its event's name, and the provider loses no response.
	Repaired bool

	t        testing.TB
	endpoint http.Handler
}

// Open starts on the tables as they are, and declares the queues. The shop must be connected.
func Open(t testing.TB, base *shop.Shop) *Service {
	t.Helper()
	s := &Service{Shop: base, t: t}
	s.DeclareQueues(Consumed...)
	_, err := s.Channel.QueueDeclare(Events.Name, true, false, false, false, nil)
	shop.Must(t, err)

	s.App, err = service.Open(t.Context(), s.ForService(), s.URL, service.Config{
		Name: "shop", KeepSent: format2.Century, Propagate: []string{"tenant"}, Logger: s.logger(),
		Router: shop.RouterConfig(),
	})
	shop.Must(t, err)
	t.Cleanup(func() { s.App.Close() })
	return s
}

func (s *Service) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(s.t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
}

// Run adds the handlers and the endpoint, and runs the instance until stop is called.
func (s *Service) Run() (stop func()) {
	s.t.Helper()
	service.Handle(s.App, Sales, s.sell, service.Options{IgnoreOtherTypes: true})
	service.Handle(s.App, Parcels, s.apply, service.Options{KeyFunc: Parcels.KeyBy("name", nameOf)})
	service.Handle(s.App, Moves, s.apply, service.Options{Order: &order.Config{}})
	service.Handle(s.App, Versions, s.apply, service.Options{Order: &order.Config{FromZero: true}})
	s.addCalls()
	s.addEndpoint()

	return format3.Run(s.t, s.App)
}

func (s *Service) apply(ctx context.Context, e Event) error {
	_, err := s.App.DB().ExecContext(ctx, fmt.Sprintf("INSERT INTO applied VALUES ('%s', %d)", e.Name, e.Version))
	return err
}

func (s *Service) sell(ctx context.Context, e Event) error {
	switch {
	case e.Name == "retried" && !s.Repaired:
		return inbox.RetryAfter(errors.New("busy"), time.Hour)
	case e.Name == "dead":
		return inbox.Permanent(errors.New("no such item"))
	}

	return errors.Join(s.apply(ctx, e), Events.Publish(ctx, s.App, e))
}

// Write publishes events to a topic through the outbox.
func (s *Service) Write(topic service.Topic[Event], events ...Event) {
	s.t.Helper()
	shop.Must(s.t, s.App.InTx(service.WithHeader(s.t.Context(), "tenant", "north"), func(ctx context.Context) (err error) {
		for _, e := range events {
			err = errors.Join(err, topic.Publish(ctx, s.App, e))
		}
		return err
	}))
}

// Sell writes a sale for each name.
func (s *Service) Sell(names ...string) {
	s.t.Helper()
	for _, name := range names {
		s.Write(Sales, Event{Name: name})
	}
}

// SendVersions publishes these versions of the group "from zero".
func (s *Service) SendVersions(versions ...int) {
	s.t.Helper()
	for _, version := range versions {
		s.Publish(Versions.Name, format3.Numbered("from zero", version))
	}
}

// Forget deletes the claim, the call and the effect of a message, as the restore of an earlier backup does.
func (s *Service) Forget(name string) {
	s.t.Helper()
	for _, rows := range []string{
		"processed_messages WHERE message_key", "sekali_calls WHERE message_key", "applied WHERE name",
	} {
		_, err := s.DB.Exec("DELETE FROM " + rows + " = '" + name + "'")
		shop.Must(s.t, err)
	}
}

// Applied returns the effects, each as its name and version.
func (s *Service) Applied() []string {
	s.t.Helper()
	return s.Column(s.t, "SELECT concat(name, ' ', version) FROM applied")
}

// Services is the system, as package replay takes it.
func (s *Service) Services() (replay.Config, replay.Service) {
	return replay.Config{Logger: s.logger()}, replay.Service{Name: "shop", DB: s.DB, Inbox: s.App.Inbox()}
}

// Queues are all queues that can have messages while no instance runs.
func Queues() []string {
	queues := []string{Events.Name}
	for _, queue := range Consumed {
		queues = append(queues, queue, shop.RetryQueue(queue))
	}
	return queues
}
