// Package format5 is a program on Kafka. It stores what only format 5 has: queues and lanes in a table, positions and
// crash marks.
package format5

import (
	"context"
	"fmt"
	"log/slog"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/service"
)

// The topics. Images has a record that crashes the process.
const (
	Payments = "payments"
	Images   = "images"
)

// Event is the body of all records. Its name is the record key. The version of a tombstone is 0.
type Event = format3.Event

// Service is one instance.
type Service struct {
	*shop.Shop
	App *service.App
	// Fault can fail an event, or end the process. It may be nil.
	Fault func(Event) error

	t   testing.TB
	url string
}

// Open starts on the tables as they are.
func Open(t testing.TB, d shop.Database, brokerURL string) *Service {
	t.Helper()
	app, err := service.Open(t.Context(), d.ForService(), brokerURL, service.Config{
		Name: "shop", Concurrency: 4,
		Logger: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
		Router: router.Config{
			Stack:        middleware.StackConfig{InPlace: time.Millisecond, Delays: []time.Duration{time.Hour}},
			StartTimeout: shop.StartTimeout,
		},
	})
	shop.Must(t, err)
	t.Cleanup(func() { app.Close() })

	return &Service{Shop: shop.Open(t, d), App: app, t: t, url: brokerURL}
}

// Run consumes topics until stop is called. It does not wait for readiness, which a stopped partition prevents.
func (s *Service) Run(topics ...string) (stop func()) {
	s.t.Helper()
	for _, topic := range topics {
		service.Handle(s.App, service.Topic[Event]{Name: topic}, s.apply, shop.WithHolds(service.Options{Tombstones: true}, false))
	}

	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := s.App.Run(ctx); err != nil {
			s.t.Error(err)
		}
	})
	s.t.Cleanup(running.Wait)

	return func() {
		cancel()
		running.Wait()
	}
}

// apply numbers the effects of each name. It fails if the record has lost a header on its way through the table.
func (s *Service) apply(ctx context.Context, e Event) error {
	if key, ok := service.Tombstone(ctx); ok {
		e.Name = key
	}
	if got := service.Header(ctx, "trace"); got != trace {
		s.t.Errorf("%v has the header %q; want %q", e, got, trace)
	}
	if s.Fault != nil {
		if err := s.Fault(e); err != nil {
			return err
		}
	}

	var turn int
	err := s.App.DB().QueryRowContext(ctx, "SELECT count(*) FROM applied WHERE name = '"+e.Name+"'").Scan(&turn)
	if err != nil {
		return err
	}
	_, err = s.App.DB().ExecContext(ctx, fmt.Sprintf("INSERT INTO applied VALUES ('%s', %d, %d)", e.Name, e.Version, turn))
	return err
}

// RedriveKeys sends the dead letters with these idempotency keys to their queue in the table.
func (s *Service) RedriveKeys(keys ...string) {
	s.t.Helper()
	transport, err := kafka.New(s.url, kafka.Config{Service: "shop"})
	shop.Must(s.t, err)
	b, err := sqlqueue.Open(s.t.Context(), s.DB, transport, sqlqueue.Config{})
	shop.Must(s.t, err)
	defer b.Close()

	c := dlq.RedriveConfig{Filter: dlq.Filter{VirtualHost: b.Name()}, Note: shop.Note}
	for _, key := range keys {
		for l, err := range s.Letters.Each(s.t.Context(), dlq.Filter{Key: key}, dlq.OldestFirst) {
			shop.Must(s.t, err)
			c.Filter.IDs = append(c.Filter.IDs, l.ID)
		}
	}
	_, err = s.Letters.Redrive(s.t.Context(), b.ToQueues(), c)
	shop.Must(s.t, err)
}

// Edit runs a transaction on the tables of the queues, in SQL that suits each database.
func (s *Service) Edit(edit func(q *sqldb.Tx)) {
	s.t.Helper()
	Edit(s.t, s.Database, edit)
}

// Edit is [Service.Edit] without a service.
func Edit(t testing.TB, d shop.Database, edit func(q *sqldb.Tx)) {
	t.Helper()
	db, err := queued.Open(t.Context(), d.DB)
	shop.Must(t, err)
	shop.Must(t, db.Write(t.Context(), func(q *sqldb.Tx) error {
		edit(q)
		return nil
	}))
}

// SetDue changes how long the front row of a lane waits.
func (s *Service) SetDue(lane string, wait time.Duration) {
	s.t.Helper()
	s.Edit(func(q *sqldb.Tx) {
		q.Exec("UPDATE sekali_queued SET due_at = ? WHERE behind = 0 AND lane_name = ?", wait, url.QueryEscape(lane))
	})
}

// View adds the positions and the stored rows.
func (s *Service) View() shop.View {
	s.t.Helper()
	v := s.Shop.View()
	s.Edit(func(q *sqldb.Tx) { shop.Add(v, "position", offsets.All(q)) })
	AddRows(s.t, v, s.Database, s.App)
	return v
}

// AddRows adds the stored rows as operators find them. A hold has no event ID, so it is left out.
func AddRows(t testing.TB, v shop.View, d shop.Database, app *service.App) {
	t.Helper()
	for _, stored := range d.Column(t, "SELECT DISTINCT event_id FROM sekali_queued WHERE event_id <> ''") {
		key, err := url.QueryUnescape(stored)
		shop.Must(t, err)
		rows, err := app.Outbox().Unsent(t.Context(), key)
		shop.Must(t, err)
		shop.Add(v, "row "+key, rows)
	}
}
