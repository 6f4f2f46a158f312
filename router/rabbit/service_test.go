package rabbit_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	_ "modernc.org/sqlite"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// inbox returns an inbox on a new database.
func (r *rig) inbox(hooks inbox.Hooks) *inbox.Inbox {
	r.Helper()
	db := testkit.Pool(r, "sqlite", testinbox.NewServiceSource(r, "sqlite"))
	config := inbox.Config{Service: "shop", Hooks: hooks, Logger: r.log.Logger()}
	box, err := sqliteinbox.Open(r.Context(), db, sqliteinbox.Config{Config: config})
	r.must(err)

	return box
}

// service opens a service on a new database. The test declares its queues.
func (r *rig) service(url string, c service.Config) *service.App {
	r.Helper()
	c.Name = "shop"
	c.NoDeclare = url != service.Watermill
	c.Logger = r.log.Logger()

	db := testkit.Pool(r, "sqlite", testinbox.NewServiceSource(r, "sqlite"))
	app, err := service.Open(r.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), url, c)
	r.must(err)
	r.Cleanup(func() { _ = app.Close() })

	return app
}

// firstLetter waits until a service has stored a dead letter.
func (r *rig) firstLetter(app *service.App) *dlq.Letter {
	r.Helper()
	var dead *dlq.Letter
	r.eventually("a dead letter is stored", func() bool {
		var err error
		dead, err = app.Letters().Get(r.Context(), 1)
		return err == nil
	})

	return dead
}

// recordEvents returns hooks that pass the outcome of each run to a channel.
func recordEvents() (inbox.Hooks, <-chan inbox.Event) {
	events := make(chan inbox.Event, 100)
	return inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { events <- e }}, events
}

func (r *rig) nextEvent(events <-chan inbox.Event) inbox.Event {
	r.Helper()
	r.eventually("a message is handled", func() bool { return len(events) > 0 })
	return <-events
}

// The connection breaks before the ack. The message comes again, and is skipped.
func TestAMessageWhoseAckIsLostRunsOnce(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	hooks, events := recordEvents()
	app := r.service(r.url, service.Config{Hooks: hooks})
	var runs atomic.Int64
	service.Handle(app, service.Topic[[]byte]{Name: q}, func(ctx context.Context, _ []byte) error {
		if runs.Add(1) == 1 {
			connected, cancel := letter.UntilStopping(ctx)
			defer cancel()
			<-connected.Done()
		}
		return nil
	}, service.Options{})
	stop := testkit.Serve(t, app)

	r.send(q, amqp.Publishing{MessageId: "m"})
	r.eventually("the handler runs", func() bool { return runs.Load() == 1 })
	r.cut(rabbit.Consume)
	for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
		if e := r.nextEvent(events); e.Outcome != want {
			t.Fatalf("the message is %s (%v), want %s", e.Outcome, e.Err, want)
		}
	}
	stop()

	if left := r.ready(q); runs.Load() != 1 || left != 0 {
		t.Errorf("%d runs, and %d messages are left", runs.Load(), left)
	}
}

// Neither the next run, nor the fingerprint, nor the dead letter sees what a run changes in its body.
func TestHandlerMayChangeItsBody(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	app := r.service(r.url, service.Config{})
	var runs atomic.Int64
	service.Handle(app, service.Topic[[]byte]{Name: q}, func(ctx context.Context, body []byte) error {
		run := runs.Add(1)
		if string(body) != "sealed" {
			t.Errorf("run %d sees %q", run, body)
		}
		copy(body, bytes.ToUpper(body))

		if run == 1 {
			return errors.New("the first run fails")
		}
		if service.Metadata(ctx)["event_id"] == "dies" {
			return inbox.Permanent(errors.New("no stock"))
		}
		return nil
	}, service.Options{})
	testkit.Serve(t, app)

	for _, id := range []string{"lives", "lives", "dies"} {
		r.send(q, amqp.Publishing{Headers: amqp.Table{"event_id": id}, Body: []byte("sealed")})
	}
	if dead := r.firstLetter(app); dead.Key != "dies" || string(dead.Message.Body) != "sealed" {
		t.Errorf("dead letter %q with body %q", dead.Key, dead.Message.Body)
	}
	r.eventually("three runs", func() bool { return runs.Load() == 3 })
}

// A message for which a func of the configuration panics becomes a dead letter, and the process goes on.
func TestPanicOfAKeyInABatch(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	app := r.service(r.url, service.Config{})
	key := inbox.KeyFunc("second", func(m inbox.Message) (string, error) {
		return strings.Split(string(m.Body()), ":")[1], nil
	})
	var handled atomic.Int64
	service.HandleBatch(app, service.Topic[[]byte]{Name: q}, func(_ context.Context, bodies [][]byte) error {
		handled.Add(int64(len(bodies)))
		return nil
	}, service.Options{KeyFunc: key, MaxAttempts: 1})
	testkit.Serve(t, app)

	r.send(q, amqp.Publishing{Body: []byte("bad")})
	r.send(q, amqp.Publishing{Body: []byte("order:1")})
	if dead := r.firstLetter(app); string(dead.Message.Body) != "bad" {
		t.Errorf("dead letter %q", dead.Message.Body)
	}
	r.eventually("the other message is handled", func() bool { return handled.Load() == 1 })
}

// A retry that an older release has left in its retry queue returns by its TTL, with its attempts and its first route.
func TestAServiceRunsARetryFromAnOldRetryQueue(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	retries := r.oldRetryQueue(q, "quorum", time.Millisecond)

	r.send(q, amqp.Publishing{MessageId: "m"})
	old := r.subscriber(rabbit.SubscriberConfig{})
	failed := r.receive(r.subscribe(old, q))
	failed.Ack()
	r.must(old.Close())
	wire.Facts{Attempts: 2, Queue: q, Exchange: "events", RoutingKey: "order.paid"}.Write(failed.Metadata)
	r.must(r.publisher(rabbit.PublisherConfig{}).ToQueues().PublishEach(t.Context(), retries, failed)[0])

	seen := make(chan sight, 1)
	app := r.service(r.url, service.Config{})
	service.Handle(app, service.Topic[[]byte]{Name: q}, func(ctx context.Context, _ []byte) error {
		seen <- sightOf(ctx, service.Metadata(ctx))
		return nil
	}, service.Options{})
	testkit.Serve(t, app)

	r.eventually("the retry runs", func() bool { return len(seen) > 0 })
	if got, want := <-seen, (sight{exchange: "events", key: "order.paid", attempt: 3}); got != want {
		t.Errorf("the handler saw %+v, want %+v", got, want)
	}
}
