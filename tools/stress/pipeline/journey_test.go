package main

import (
	"context"
	"database/sql"
	"encoding/hex"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/dlq/erase"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// Two orders share a correlation id. Each leaves a timer at the second service, and dies at the third.
func TestAnOrderThatDiedIsFoundAndErased(t *testing.T) {
	s := startShop(t)
	s.orderAndCollect(4711, 4712)

	journey := regexp.MustCompile(`(?s)order-4711</code>.*published by orders_stock.*call \d, done.*published by labels_shipping.*dead letter \d, waiting`)
	page := s.search("order-4711")
	if !journey.MatchString(page) || strings.Count(page, `data-what="processed"`) != 3 ||
		strings.Count(page, `data-what="timer"`) != 1 || strings.Contains(page, "order-4712") {
		t.Errorf("the journey of the order:\n%s", page)
	}
	if page := s.search("sale"); !journey.MatchString(page) || !strings.Contains(page, "order-4712") {
		t.Errorf("the journeys of the correlation id:\n%s", page)
	}

	const private, other = "4711 4711", "4712 4712" // the notes of the orders
	before := s.rowsWith(other, "order-4712")
	if rows := s.rowsWith(private); len(rows) != 3 {
		t.Fatalf("want the note in a letter, its history and a timer: %q", rows)
	}

	s.erase("sale", erase.Result{Kept: 4}, "")
	s.erase("order-4711", erase.Result{Letters: 1, Unsent: 1}, "")
	if rows := s.rowsWith(private); len(rows) > 0 {
		t.Errorf("left: %q", rows)
	}
	if after := s.rowsWith(other, "order-4712"); !slices.Equal(before, after) {
		t.Errorf("the other order changed from %q to %q", before, after)
	}

	s.must(s.databases[0].Close())
	s.erase("order-4712", erase.Result{Letters: 1, Unsent: 1}, "database stock is unreachable")
}

// brokenShop is the three services in one process. Its mail service refuses every order.
type brokenShop struct {
	*testing.T

	broker    string
	databases []*sql.DB
	services  []erase.Service
	letters   *dlq.Letters
}

func (s *brokenShop) must(err error) { s.Helper(); testkit.Must(s, err) }

func startShop(t *testing.T) *brokenShop {
	s := &brokenShop{T: t, broker: testkit.NewVirtualHost(t)}
	company := httptest.NewServer(courier.New(courier.Config{Remembers: time.Hour}))
	t.Cleanup(company.Close)

	inboxes := make(map[string]*inbox.Inbox)
	for _, name := range []string{"stock", "shipping", "mail"} {
		inboxes[name] = s.start(name, courier.NewClient(company.Listener.Addr().String()))
	}

	var err error
	s.letters, err = dlq.Open(t.Context(), s.databases[2], dlq.Config{Inboxes: inboxes})
	s.must(err)

	return s
}

func (s *brokenShop) start(name string, client courier.Client) *inbox.Inbox {
	db := testkit.Pool(s, "postgres", testkit.NewPostgresDatabase(s.T))
	_, err := db.Exec("CREATE TABLE stock AS SELECT 9 AS n; CREATE TABLE reservations (id INT); CREATE TABLE shipments (id INT)")
	s.must(err)

	var app *service.App
	config := service.Config{Name: name, Migrate: true, PubSub: true, Logger: slog.New(slog.DiscardHandler)}
	config.Middleware = []service.Middleware{service.MiddlewareFunc(
		func(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
			if err := next(ctx); err != nil || in.Topic != labels.Name {
				return err
			}
			return remind(ctx, app, in.Messages[0])
		})}
	app, err = service.Open(s.Context(), pginbox.Database(db, pginbox.Config{}), s.broker, config)
	s.must(err)
	s.Cleanup(func() { _ = app.Close() })
	s.databases = append(s.databases, db)
	s.services = append(s.services, erase.Service{Name: name, Outbox: app.Outbox(), Calls: app.Calls()})

	switch name {
	case "stock":
		addStock(app)
	case "shipping":
		shipping{client: client, promise: calls.Config{Timeout: 20 * time.Second, Remembers: time.Hour}, noteSize: 20}.add(app)
	case "mail":
		service.Handle(app, shipped, func(_ context.Context, o order) error {
			return service.Permanent(fmt.Errorf("no address in %s", o.Note))
		}, service.Options{})
	}
	testkit.Serve(s, app)

	return app.Inbox()
}

// remind schedules a copy of a label's order.
func remind(ctx context.Context, app *service.App, msg *message.Message) error {
	label, _, err := labels.Decode(msg)
	if err != nil {
		return err
	}
	id, err := strconv.Atoi(label.Order)
	if err != nil {
		return err
	}

	reminders := service.Topic[order]{Name: "reminders"}
	return reminders.PublishAt(ctx, app, time.Now().Add(time.Hour), msg.UUID, newOrder(id, 20))
}

func (s *brokenShop) orderAndCollect(ids ...int) {
	conn, err := rabbit.NewConnection(s.broker, rabbit.ConnectionConfig{})
	s.must(err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topics: rabbit.PubSub("")})
	s.must(err)
	defer pub.Close()

	for i, id := range ids {
		msg := message.NewMessage("", body(id, 20))
		msg.Metadata = message.Metadata{"event_id": fmt.Sprint("order-", id), "correlation_id": "sale"}
		s.must(pub.Publish("orders", msg))

		testkit.Until(s, "the order is a dead letter", func() bool {
			return testkit.Count(s, s.databases[2], "SELECT count(*) FROM sekali_dead_letters") > i
		})
	}

	for _, db := range s.databases { // a relay deletes a row after sending it
		testkit.Until(s, "no message is on its way", func() bool {
			return testkit.Count(s, db, "SELECT (SELECT count(*) FROM sekali_outbox) + (SELECT count(*) FROM sekali_queued)") == 0
		})
	}
}

func (s *brokenShop) search(key string) string {
	c := console.Config{Authorize: func(*http.Request) (string, error) { return "vic", console.ErrViewer }}
	for _, service := range s.services {
		c.Outboxes, c.Calls = append(c.Outboxes, service.Outbox), append(c.Calls, service.Calls)
	}
	h, err := console.New(s.letters, c)
	s.must(err)

	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://localhost/key?key="+key, nil))

	return w.Body.String()
}

func (s *brokenShop) erase(key string, want erase.Result, failure string) {
	s.Helper()
	got, err := erase.Message(s.Context(), s.letters, key, dlq.Note{Who: "ada", Why: "asked"}, s.services...)
	if got != want || (err != nil) != (failure != "") || !strings.Contains(fmt.Sprint(err), failure) {
		s.Errorf("erase %s: %+v, %v; want %+v, %q", key, got, err, want, failure)
	}
}

// rowsWith dumps every table, and returns the rows that have one of the texts, also as bytes.
func (s *brokenShop) rowsWith(texts ...string) (found []string) {
	for _, text := range texts {
		texts = append(texts, hex.EncodeToString([]byte(text)))
	}

	for _, db := range s.databases {
		for _, table := range s.column(db, "SELECT tablename FROM pg_tables WHERE schemaname = current_schema() ORDER BY 1") {
			query := "SELECT t::text FROM " + table + " t WHERE t::text ~ $1 ORDER BY 1"
			found = append(found, s.column(db, query, strings.Join(texts, "|"))...)
		}
	}

	return found
}

func (s *brokenShop) column(db *sql.DB, query string, args ...any) (all []string) {
	rows, err := db.Query(query, args...)
	s.must(err)
	defer rows.Close()

	for rows.Next() {
		var text string
		s.must(rows.Scan(&text))
		all = append(all, text)
	}
	s.must(rows.Err())

	return all
}
