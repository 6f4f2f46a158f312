// Package format3 is a program on package service. It stores what only format 3 has: positions and held messages,
// outbox numbers and owners, the keys of requests, content prints, aliases, and the links of dead letters.
package format3

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

// Event is the body of all messages.
type Event struct {
	Name    string `json:"name"`
	Version int    `json:"version,omitempty"`
}

// The topics. Each has a queue of its name.
var (
	// Changes are numbered by the outbox, or in the headers of another producer.
	Changes = service.Topic[Event]{Name: "changes", Group: func(e Event) string { return e.Name }}
	// Imports have their group and number in the body.
	Imports = service.Topic[Event]{Name: "imports"}
	// Checkouts each cause the first change of a group.
	Checkouts = service.Topic[Event]{Name: "checkouts"}
	// Charges go to a provider that remembers keys, and Mails to one that does not.
	Charges = service.Topic[Event]{Name: "charges"}
	Mails   = service.Topic[Event]{Name: "mails"}
	// Events has no consumer. It gets the answers of calls, and the timers.
	Events = service.Topic[Event]{Name: "events"}
)

// Consumed are the queues that have a handler.
var Consumed = []string{Changes.Name, Imports.Name, Checkouts.Name, Charges.Name, Mails.Name}

// Service is one instance.
type Service struct {
	*shop.Shop
	App *service.App
	// Billing is the outbox of another service in the same database.
	Billing *outbox.Outbox
	// Repaired ends the faults: no handler fails for its event's name, and the provider loses no response.
	Repaired bool

	t        testing.TB
	mu       sync.Mutex
	turn     int
	outcomes map[string][]inbox.Outcome // by consumer and key
}

// Open starts on the tables as they are. The shop must be connected.
func Open(t testing.TB, base *shop.Shop) *Service {
	t.Helper()
	s := &Service{Shop: base, t: t, outcomes: map[string][]inbox.Outcome{}}
	shop.Must(t, s.DB.QueryRow("SELECT coalesce(max(turn), 0) FROM applied").Scan(&s.turn))

	var err error
	s.App, err = service.Open(t.Context(), s.ForService(), s.URL, service.Config{
		Name: "shop", Hooks: inbox.Hooks{Done: s.done}, Outbox: outbox.Config{Owner: "shop"},
		Router: shop.RouterConfig(),
		Logger: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
	})
	shop.Must(t, err)
	t.Cleanup(func() { s.App.Close() })

	s.Billing, err = outbox.Open(t.Context(), s.DB, outbox.Config{Owner: "billing"})
	shop.Must(t, err)
	return s
}

// Declare creates the queues.
func (s *Service) Declare() {
	s.t.Helper()
	s.DeclareQueues(Consumed...)
	_, err := s.Channel.QueueDeclare(Events.Name, true, false, false, false, nil)
	shop.Must(s.t, err)
}

// AddHandlers makes the instance a consumer. Without them, it only relays.
func (s *Service) AddHandlers() {
	service.Handle(s.App, Changes, s.apply, service.Options{Order: &order.Config{}})
	service.Handle(s.App, Imports, s.apply, service.Options{
		Key:   "join(json:/name, json:/version)",
		Order: &order.Config{Group: "json:/name", Number: "json:/version", ViaQueue: true},
	})
	service.Handle(s.App, Checkouts, s.checkout, service.Options{})

	remembers := calls.Config{Timeout: 20 * time.Second, Remembers: format2.Century}
	service.HandleCall(s.App, Charges, Events, s.charge, remembers, service.Options{})
	service.HandleCall(s.App, Mails, Events, s.mail, calls.Config{Timeout: time.Second}, service.Options{})
}

// Run runs the instance until stop is called.
func (s *Service) Run() (stop func()) { return Run(s.t, s.App) }

// Run runs any service until stop is called.
func Run(t testing.TB, app *service.App) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- app.Run(ctx) }()

	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	shop.Await(t, "the service", func() bool { return len(ended) > 0 || app.Ready() == nil })
	if len(ended) > 0 {
		stop()
		t.Fatal("the service has ended")
	}
	return stop
}

func (s *Service) apply(ctx context.Context, e Event) error {
	if strings.HasPrefix(e.Name, "broken") && e.Version == 1 && !s.Repaired || e.Name == "typed" && e.Version == 2 {
		return inbox.Permanent(errors.New("no such item"))
	}
	if e.Name == "retried" && e.Version == 1 && !s.Repaired {
		return inbox.RetryAfter(errors.New("busy"), time.Hour)
	}

	s.mu.Lock()
	s.turn++
	insert := fmt.Sprintf("INSERT INTO applied VALUES (%d, '%s', %d)", s.turn, e.Name, e.Version)
	s.mu.Unlock()

	_, err := s.App.DB().ExecContext(ctx, insert)
	return err
}

func (s *Service) checkout(ctx context.Context, e Event) error {
	if err := s.apply(ctx, e); err != nil || e.Name != "cart" {
		return err
	}
	return Changes.Publish(ctx, s.App, Event{"broken by cart", 1})
}

func (s *Service) done(_ context.Context, e inbox.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()

	id := e.Claim.Consumer + " " + e.Claim.Key
	s.outcomes[id] = append(s.outcomes[id], e.Outcome)
}

// Deliver publishes a message whose claim has this key, and returns the outcome of its first run.
func (s *Service) Deliver(queue, key string, p amqp.Publishing) inbox.Outcome {
	s.t.Helper()
	outcomes := func() []inbox.Outcome {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.outcomes[queue+" "+key]
	}

	before := len(outcomes())
	s.Publish(queue, p)
	shop.Await(s.t, "the outcome of "+key, func() bool { return len(outcomes()) > before })
	return outcomes()[before]
}

// Applied returns the versions of a name that took effect, in their order.
func (s *Service) Applied(name string) string {
	s.t.Helper()
	return strings.Join(s.Column(s.t, "SELECT version FROM applied WHERE name = '"+name+"' ORDER BY turn"), " ")
}
