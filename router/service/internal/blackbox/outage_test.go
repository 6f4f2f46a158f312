package blackbox

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// The database goes away under load and comes back. The consumer pauses, and processes
// everything afterwards.
func TestDatabaseStoppedUnderLoad(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	testkit.RabbitMQ(t)
	server := testkit.Start(t, "postgres")
	for _, crash := range []bool{false, true} {
		t.Run(fmt.Sprintf("crash=%t", crash), func(t *testing.T) {
			r := newRigAt(t, server.NewDatabase())
			var highest atomic.Int64 // attempt
			stop := r.start(r.store(8), service.Config{Concurrency: 8}, func(ctx context.Context, body []byte) error {
				for old := highest.Load(); ; old = highest.Load() {
					if a := int64(inbox.Attempt(ctx)); a <= old || highest.CompareAndSwap(old, a) {
						break
					}
				}
				return effect(ctx, body)
			})
			// The load stays on until the outage was noticed.
			noticed := make(chan struct{})
			sent := make(chan error, 1)
			n := 0
			go func() {
				for {
					if err := r.trySend(event(fmt.Sprintf("event-%d", n), fmt.Sprintf("effect-%d", n))); err != nil {
						sent <- err
						return
					}
					n++
					select {
					case <-noticed:
						sent <- nil
						return
					default:
					}
				}
			}()
			r.eventually("the load is on", func() bool { return r.of(inbox.Processed) > 20 })
			if crash {
				server.Kill()
			} else {
				server.Stop()
			}
			r.says(r.logged("consumer paused"), "the database accepts no work", "resumes by itself")
			close(noticed)
			r.must(<-sent)
			// Only failed runs are probes: the backlog may be processed before the count is taken.
			before, began := r.of(inbox.Failed), time.Now()
			server.Start()
			r.logged("consumer resumed")
			if probes := r.of(inbox.Failed) - before; probes > 20+int(time.Since(began).Seconds()) {
				t.Errorf("%d probes while the server started", probes)
			}
			r.eventually("the queue is empty", func() bool { return r.ready(queue) == 0 })
			r.eventually("all events took effect", func() bool { return r.count("SELECT count(*) FROM processed_messages") == n })
			stop()
			// A handler that loses its connection may be the cause, so that is an attempt.
			if highest.Load() > 2 {
				t.Errorf("%d attempts because of one outage", highest.Load())
			}
			r.effects(n)
			r.nothingLeft()
		})
	}
}

// The table of the claims is renamed while a service runs. The consumer pauses, and resumes
// when the table is back.
func TestTableOfClaimsIsMissing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	app := r.service(r.store(4), service.Config{}, effect)
	if app.Ready() == nil {
		t.Error("it is ready before it runs")
	}
	stop := r.run(app)
	r.send(event("event-0", "effect-0"))
	r.eventually("the first event took effect", func() bool { return r.of(inbox.Processed) == 1 })
	r.exec("ALTER TABLE processed_messages RENAME TO hidden")
	r.send(event("event-1", "effect-1"))
	r.says(r.logged("consumer paused"), "configuration error", "processed_messages")
	r.eventually("probes run", func() bool { return r.of(inbox.Failed) >= 3 })
	if err := app.Ready(); err == nil || !strings.Contains(err.Error(), "configuration error") {
		t.Errorf("ready: %v", err)
	}
	for _, ev := range r.all[1:] {
		r.config(ev.Err)
	}
	r.onlyLetters(0)
	r.exec("ALTER TABLE hidden RENAME TO processed_messages")
	r.eventually("the second event took effect", func() bool { return r.of(inbox.Processed) == 2 })
	if err := app.Ready(); err != nil {
		t.Errorf("ready: %v", err)
	}
	stop()
	if app.Ready() == nil {
		t.Error("it is ready after its end")
	}
	r.effects(2)
	r.nothingLeft()
}

// A table of the handler is missing. The consumer pauses until the table is there.
func TestHandlersTableIsMissing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	stop := r.start(r.store(4), service.Config{}, effect)
	r.exec("ALTER TABLE effects RENAME TO hidden")
	r.send(event("event", "effect"))
	r.says(r.logged("consumer paused"), "configuration error", "effects")
	r.exec("ALTER TABLE hidden RENAME TO effects")
	r.eventually("the event took effect", func() bool { return r.of(inbox.Processed) == 1 })
	stop()
	r.effects(1)
	r.nothingLeft()
}

// All connections of the pool are in use. The service waits for them.
func TestServiceWaitsForItsPool(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	pool := r.pool(2)
	db := pginbox.Database(pool, pginbox.Config{Config: inbox.Config{LockWait: 200 * time.Millisecond}})
	stop := r.start(db, service.Config{}, effect)
	a, err := pool.Conn(t.Context())
	r.must(err)
	b, err := pool.Conn(t.Context())
	r.must(err)
	r.sendEvents(5, 1)
	r.must(a.Close())
	r.must(b.Close())
	r.eventually("all events took effect", func() bool { return r.of(inbox.Processed) == 5 })
	stop()
	r.effects(5)
	r.nothingLeft()
}

// A quorum queue drops a message that was returned too often. So a message
// must not be returned while the table of claims is locked, as by CREATE INDEX.
func TestLockedTableLosesNoMessage(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.declare(rabbit.DeadLetterQueue(queue))
	_, err := r.raw.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int64(2)})
	r.must(err)
	db := pginbox.Database(r.pool(4), pginbox.Config{Config: inbox.Config{LockWait: 100 * time.Millisecond}})
	var c service.Config
	c.Router.Stack.InPlace = 100 * time.Millisecond
	stop := r.start(db, c, effect)
	tx, err := r.db.BeginTx(context.Background(), nil)
	r.must(err)
	_, err = tx.ExecContext(r.Context(), "LOCK TABLE processed_messages IN SHARE MODE")
	r.must(err)
	r.send(event("1", "effect"))
	// Each run takes longer than InPlace. If the message were returned after each, the queue would drop it after three.
	r.eventually("five runs meet the lock", func() bool { return r.of(inbox.Later) >= 5 })
	r.must(tx.Rollback())
	r.eventually("the message is processed", func() bool { return r.of(inbox.Processed) == 1 })
	stop()
	r.effects(1)
	r.nothingLeft()
}

func TestReadyNamesAQueueThatBecameAStream(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	r.declare(queue, rabbit.DeadLetterQueue(queue))
	app := r.service(r.store(8), service.Config{NoDeclare: true}, effect)
	r.run(app)
	r.must(app.Ready())

	_, err := r.raw.QueueDelete(queue, false, false, false)
	r.must(err)
	_, err = r.raw.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "stream"})
	r.must(err)
	r.eventually("the service says so", func() bool { return strings.Contains(fmt.Sprint(app.Ready()), "is a stream") })
	r.says(app.Ready().Error(), queue)
}
