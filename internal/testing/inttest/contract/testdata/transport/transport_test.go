package transport_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"example.com/transport"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

// listen returns the address of a new server.
func listen(t *testing.T) string {
	server, err := transport.Listen()
	must(t, err)
	t.Cleanup(func() { server.Close() })

	return server.Address()
}

func TestConformance(t *testing.T) {
	server := listen(t)
	brokertest.Run(t, func(_ *testing.T, service string) broker.Broker { return transport.New(server, service) }, brokertest.Config{})
}

var (
	placed   = service.Topic[string]{Name: "placed", EventID: func(id string) string { return id }}
	reserved = service.Topic[string]{Name: "reserved"}
)

// The stock reserves orders, and the mail service hears of both.
func TestService(t *testing.T) {
	server := listen(t)
	var mailDeliveries atomic.Int64
	stock := open(t, server, "stock", inbox.Hooks{})
	mail := open(t, server, "mail", inbox.Hooks{Done: func(context.Context, inbox.Event) { mailDeliveries.Add(1) }})

	var repaired atomic.Bool
	service.Handle(stock.App, placed, func(ctx context.Context, id string) error {
		if d, _ := broker.DeliveryOf(ctx); d.Queue != "stock:placed" || d.Route != "placed" {
			t.Errorf("%s came by %q and %q", id, d.Route, d.Queue)
		}

		err := errors.Join(stock.note(ctx, id), reserved.Publish(ctx, stock.App, id))
		switch {
		case id == "flaky" && service.Metadata(ctx)["sekali-attempt"] == "": // until it has waited in the outbox
			return errors.New("not yet")
		case id == "poison" && !repaired.Load():
			return inbox.Permanent(errors.New("no such item"))
		}
		return err
	}, service.Options{})
	for _, topic := range []service.Topic[string]{placed, reserved} {
		service.Handle(mail.App, topic, func(ctx context.Context, id string) error {
			return mail.note(ctx, topic.Name+":"+id)
		}, service.Options{})
	}
	stopStock, stopMail := stock.start(), mail.start()

	for _, id := range []string{"good", "good", "flaky", "poison"} {
		must(t, mail.InTx(t.Context(), func(ctx context.Context) error { return placed.Publish(ctx, mail.App, id) }))
	}
	stock.await("flaky good", "SELECT text FROM notes ORDER BY 1")
	stock.await("memory:test stock:placed dead:stock:placed",
		"SELECT virtual_host || ' ' || queue || ' ' || source FROM sekali_dead_letters")

	repaired.Store(true)
	run, err := stock.Letters().Redrive(t.Context(), stock.broker.ToQueues(), dlq.RedriveConfig{
		Filter: dlq.Filter{Queue: "stock:placed", VirtualHost: stock.broker.Name()},
	})
	if err != nil || run.Sent != 1 {
		t.Fatalf("redrive: %+v, %v", run, err)
	}
	stock.await("flaky good poison", "SELECT text FROM notes ORDER BY 1")
	mail.await("placed:flaky placed:good placed:poison reserved:flaky reserved:good reserved:poison",
		"SELECT text FROM notes ORDER BY 1")

	stopStock()
	stopMail()
	if n := mailDeliveries.Load(); n != 7 {
		t.Errorf("the mail service had %d deliveries, want 7: the retry and the redrive are not for it", n)
	}
	if c, _, err := stock.Inbox().Consumer(t.Context(), "stock:placed"); err != nil || c.Queue != "/memory:test/stock:placed" {
		t.Errorf("the registry has the queue %q (%v)", c.Queue, err)
	}
}

// A held message runs in the delivery of its predecessor, and must not get that one's headers.
func TestOrder(t *testing.T) {
	stock := open(t, listen(t), "stock", inbox.Hooks{})
	service.Handle(stock.App, service.Topic[string]{Name: "moves"}, stock.note, service.Options{
		Order: &order.Config{}, Concurrency: 1,
	})
	stock.start()

	for _, n := range []string{"3", "2", "1"} {
		msg := message.NewMessage(n, []byte(`"`+n+`"`))
		msg.Metadata = message.Metadata{"event_id": "move-" + n, order.GroupHeader: "apple", order.NumberHeader: n}
		must(t, stock.broker.ToTopics().PublishEach(t.Context(), "moves", msg)[0])
	}
	stock.await("1 2 3", "SELECT text FROM notes ORDER BY rowid")
}

type app struct {
	*service.App

	t      *testing.T
	db     *sql.DB
	broker broker.Broker
}

func open(t *testing.T, server, name string, hooks inbox.Hooks) *app {
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "service.db")))
	must(t, err)
	_, err = db.Exec("CREATE TABLE notes (text TEXT)")
	must(t, err)

	a := &app{t: t, db: db, broker: transport.New(server, name)}
	a.App, err = service.OpenOn(t.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), a.broker, service.Config{
		Name: name, Migrate: true, Keep: service.Day, Hooks: hooks,
		Router: router.Config{Stack: middleware.StackConfig{InPlace: time.Millisecond, Delays: []time.Duration{time.Millisecond}}},
	})
	must(t, err)
	t.Cleanup(func() { must(t, errors.Join(a.Close(), a.broker.Close(), db.Close())) })

	return a
}

func (a *app) note(ctx context.Context, text string) error {
	_, err := a.DB().ExecContext(ctx, "INSERT INTO notes VALUES (?)", text)
	return err
}

func (a *app) start() (stop func()) {
	ctx, cancel := context.WithCancel(a.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := a.Run(ctx); err != nil {
			a.t.Error(err)
		}
	})
	stop = func() { cancel(); running.Wait() }
	a.t.Cleanup(stop)
	until(a.t, a.Ready)

	return stop
}

// await waits until the rows of a query, joined by blanks, are as wanted.
func (a *app) await(want, query string) {
	a.t.Helper()
	until(a.t, func() error {
		var got sql.NullString
		err := a.db.QueryRow("WITH found (text) AS (" + query + ") SELECT group_concat(text, ' ') FROM found").Scan(&got)
		if err == nil && got.String != want {
			err = fmt.Errorf("%s: %q, want %q", query, got.String, want)
		}
		return err
	})
}

func until(t *testing.T, check func() error) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); check() != nil && time.Now().Before(deadline); {
		time.Sleep(10 * time.Millisecond)
	}
	must(t, check())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
