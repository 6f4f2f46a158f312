package router_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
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
			var e events
			var highest atomic.Int64 // attempt
			stop := r.start(r.box("test", 8, &e), router.Config{Topology: quick(), Concurrency: 8}, func(msg *message.Message) error {
				for old := highest.Load(); ; old = highest.Load() {
					if a := int64(inbox.Attempt(msg.Context())); a <= old || highest.CompareAndSwap(old, a) {
						break
					}
				}
				return effect(msg)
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
			r.eventually("the load is on", func() bool { return e.of(inbox.Processed) > 20 })
			if crash {
				server.Kill()
			} else {
				server.Stop()
			}
			r.says(r.logged("consumer paused"), "the database accepts no work", "resumes by itself")
			close(noticed)
			r.must(<-sent)
			// Only failed runs are probes: the backlog may be processed before the count is taken.
			before, began := e.of(inbox.Failed), time.Now()
			server.Start()
			r.logged("consumer resumed")
			if probes := e.of(inbox.Failed) - before; probes > 20+int(time.Since(began).Seconds()) {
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
	var e events
	svc := r.service(r.box("test", 4, &e), router.Config{Topology: quick()}, effect)
	if svc.Ready() == nil {
		t.Error("it is ready before it runs")
	}
	stop := r.run(svc)
	r.send(event("event-0", "effect-0"))
	r.eventually("the first event took effect", func() bool { return e.of(inbox.Processed) == 1 })
	r.exec("ALTER TABLE processed_messages RENAME TO hidden")
	r.send(event("event-1", "effect-1"))
	r.says(r.logged("consumer paused"), "configuration error", "processed_messages")
	r.eventually("probes run", func() bool { return e.of(inbox.Failed) >= 3 })
	if err := svc.Ready(); err == nil || !strings.Contains(err.Error(), "configuration error") {
		t.Errorf("ready: %v", err)
	}
	for _, ev := range e.all[1:] {
		r.config(ev.Err)
	}
	if n := r.ready(rabbit.DeadLetterQueue(queue)); n != 0 {
		t.Errorf("%d dead letters because of a missing table", n)
	}
	r.exec("ALTER TABLE hidden RENAME TO processed_messages")
	r.eventually("the second event took effect", func() bool { return e.of(inbox.Processed) == 2 })
	if err := svc.Ready(); err != nil {
		t.Errorf("ready: %v", err)
	}
	stop()
	if svc.Ready() == nil {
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
	var e events
	stop := r.start(r.box("test", 4, &e), router.Config{Topology: quick()}, effect)
	r.exec("ALTER TABLE effects RENAME TO hidden")
	r.send(event("event", "effect"))
	r.says(r.logged("consumer paused"), "configuration error", "effects")
	r.exec("ALTER TABLE hidden RENAME TO effects")
	r.eventually("the event took effect", func() bool { return e.of(inbox.Processed) == 1 })
	stop()
	r.effects(1)
	r.nothingLeft()
}

// All connections of the pool are in use. The service waits for them.
func TestServiceWaitsForItsPool(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	var e events
	pool := r.pool(2)
	box, err := pginbox.Open(t.Context(), pool, pginbox.Config{Config: inbox.Config{Service: "test", Hooks: e.hooks(), LockWait: 200 * time.Millisecond}})
	r.must(err)
	stop := r.start(box, router.Config{Topology: quick()}, effect)
	a, err := pool.Conn(t.Context())
	r.must(err)
	b, err := pool.Conn(t.Context())
	r.must(err)
	r.sendEvents(5, 1)
	r.must(a.Close())
	r.must(b.Close())
	r.eventually("all events took effect", func() bool { return e.of(inbox.Processed) == 5 })
	stop()
	r.effects(5)
	r.nothingLeft()
}
