package wrappers

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

const queue = "stock:orders"

var orders = service.Topic[string]{Name: "orders"}

// rig is the service "stock", on a broker that drops each copy whose UUID it knows.
type rig struct {
	*service.App

	t      *testing.T
	db     *sql.DB
	server *memorybroker.Server
	broker broker.Broker
	events chan inbox.Event
}

func newRig(t *testing.T) *rig {
	t.Helper()
	r := &rig{t: t, server: memorybroker.New(memorybroker.Faults{DropsKnownCopies: true}), events: make(chan inbox.Event, 100)}
	r.broker = r.server.Connect("stock")

	r.db = testkit.Pool(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "stock.db")))
	var err error
	r.App, err = service.OpenOn(t.Context(), sqliteinbox.Database(r.db, sqliteinbox.Config{}), r.broker, service.Config{
		Name: "stock", Migrate: true, Logger: slog.New(slog.DiscardHandler),
		Hooks:  inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { r.events <- e }},
		Router: router.Config{Stack: middleware.StackConfig{InPlace: time.Nanosecond, Delays: []time.Duration{time.Millisecond}}},
	})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, errors.Join(r.Close(), r.broker.Close())) })

	return r
}

func (r *rig) start() (stop func()) {
	r.t.Helper()
	return testkit.Serve(r.t, r)
}

func event(uuid, body string, metadata ...string) *message.Message {
	msg := message.NewMessage(uuid, []byte(`"`+body+`"`))
	for i := 0; i < len(metadata); i += 2 {
		msg.Metadata[metadata[i]] = metadata[i+1]
	}

	return msg
}

// publish is a producer that is not Sekali.
func (r *rig) publish(msg *message.Message) {
	r.t.Helper()
	testkit.Must(r.t, r.broker.ToTopics().PublishEach(r.t.Context(), orders.Name, msg)[0])
}

func receive[T any](t *testing.T, c <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-c:
	case <-time.After(time.Minute):
		t.Fatal("nothing came")
	}

	return v
}

// settled waits for the next run that did not fail.
func (r *rig) settled(key string, want inbox.Outcome) {
	r.t.Helper()
	e := receive(r.t, r.events)
	for e.Outcome == inbox.Failed {
		e = receive(r.t, r.events)
	}
	if e.Claim.Key != key || e.Outcome != want {
		r.t.Fatalf("key %q is %s, want %q %s", e.Claim.Key, e.Outcome, key, want)
	}
}

// letter waits for the first dead letter.
func (r *rig) letter() (l *dlq.Letter) {
	r.t.Helper()
	testkit.Until(r.t, "there is a letter", func() bool {
		l, _ = r.Letters().Get(r.t.Context(), 1)
		return l != nil
	})

	return l
}

// aside waits until the outbox has set one message aside.
func (r *rig) aside() (all []outbox.Aside) {
	r.t.Helper()
	testkit.Until(r.t, "a message is set aside", func() bool {
		all, _ = r.Outbox().Aside(r.t.Context(), 0, 10)
		return len(all) > 0
	})

	return all
}
