package outbox_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"modernc.org/sqlite"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// TestOverlappingTransactions has six writers, whose transactions take up to 200 ms and sometimes end
// with a rollback. Each message must come after all messages whose commit its writer could see.
func TestOverlappingTransactions(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.queue("events")
		r.relay(r.target)
		var mu sync.Mutex
		var committed []string       // in the order of commits
		seen := make(map[string]int) // how many had committed when the message was written
		var writers sync.WaitGroup
		for w := range 6 {
			writers.Go(func() {
				for n := range testkit.Size(12, 30) {
					name := fmt.Sprint(w, ":", n)
					mu.Lock()
					before := len(committed)
					mu.Unlock()
					tx, err := r.beginWith(name)
					if err != nil {
						t.Error(err)
						return
					}
					time.Sleep(time.Duration(rand.IntN(200)) * time.Millisecond * time.Duration(n%2))
					if n%7 == 3 {
						_ = tx.Rollback()
						continue
					}
					if err := tx.Commit(); err != nil {
						t.Error(err)
						return
					}
					mu.Lock()
					committed, seen[name] = append(committed, name), before
					mu.Unlock()
				}
			})
		}
		writers.Wait()
		got := bodies(r.receive("events", len(committed)))
		r.empty()
		place := make(map[string]int)
		for i, name := range got {
			place[name] = i
		}
		if len(place) != len(committed) {
			t.Errorf("%d different messages of %d", len(place), len(committed))
		}
		latest := 0
		for i, name := range committed {
			for _, later := range got[:latest] {
				if seen[later] > i && place[later] < place[name] {
					t.Fatalf("%s came before %s, which had committed before it was written", later, name)
				}
			}
			latest = max(latest, place[name])
		}
	})
}

// beginWith begins a transaction and writes a message in it. SQLite's writers do not queue, so one of them can lose the
// lock to the others for longer than the usual busy_timeout.
func (r *rig) beginWith(name string) (*sql.Tx, error) {
	tx, err := r.db.Begin()
	if err != nil {
		return nil, err
	}
	if _, isSQLite := r.db.Driver().(*sqlite.Driver); isSQLite {
		_, err = tx.Exec(fmt.Sprint("PRAGMA busy_timeout = ", testkit.Patience.Milliseconds()))
	}
	if err == nil {
		err = r.outbox.In(tx).Publish("events", message.NewMessage(name, []byte(name)))
	}
	if err != nil {
		return nil, errors.Join(err, tx.Rollback())
	}

	return tx, nil
}

// TestIDsBeginAgain checks a table that someone truncated, or restored from a dump. The ids of new
// messages are then smaller than those that were sent.
func TestIDsBeginAgain(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.queue("events")
		r.relay(r.target)
		write := func(names ...string) {
			for _, name := range names {
				r.handle(name, func(ctx context.Context) error { return r.outbox.Publish("events", event(ctx, "", name)) })
			}
		}
		write("a", "b", "c")
		r.receive("events", 3)
		r.empty()
		for _, statement := range []string{"TRUNCATE sekali_outbox RESTART IDENTITY", "TRUNCATE sekali_outbox", "DELETE FROM sqlite_sequence WHERE name = 'sekali_outbox'"} {
			if _, err := r.db.Exec(statement); err == nil {
				break
			}
		}
		write("d", "e")
		same(t, "sent", bodies(r.receive("events", 2)), []string{"d", "e"})
		r.empty()
	})
}

// TestOpenTransaction checks that a transaction which stays open delays only its own messages.
func TestOpenTransaction(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range testkit.Sample(t, "lib/pq", "mariadb") { // SQLite has one writer
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, name)
			r.queue("events")
			r.relay(r.target)
			tx, err := r.db.Begin()
			testkit.Must(t, err)
			defer func() { _ = tx.Rollback() }()
			testkit.Must(t, r.outbox.In(tx).Publish("events", message.NewMessage("slow", []byte("slow"))))
			r.handle("k", func(ctx context.Context) error {
				return r.outbox.Publish("events", event(ctx, "", "a"), event(ctx, "", "b"), event(ctx, "", "c"))
			})
			same(t, "sent", bodies(r.receive("events", 3)), []string{"a", "b", "c"})
			r.empty()
			testkit.Must(t, tx.Commit())
			same(t, "sent", bodies(r.receive("events", 1)), []string{"slow"})
		})
	}
}

// TestCachedSequence checks a sequence of which each connection takes 50 ids at once.
func TestCachedSequence(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "lib/pq")
	r.queue("events")
	_, err := r.db.Exec("ALTER SEQUENCE sekali_outbox_id_seq CACHE 50")
	testkit.Must(t, err)
	r.relay(r.target)
	var want []string
	for n := range 20 {
		want = append(want, fmt.Sprint(n))
		var txs [3]func() error
		for i := range txs {
			tx, err := r.db.Begin()
			testkit.Must(t, err)
			txs[i] = tx.Rollback
			if i == n%3 {
				testkit.Must(t, r.outbox.In(tx).Publish("events", message.NewMessage(want[n], []byte(want[n]))))
				txs[i] = tx.Commit
			}
		}
		for _, end := range txs {
			testkit.Must(t, end())
		}
	}
	got := bodies(r.receive("events", len(want)))
	slices.Sort(got)
	slices.Sort(want)
	same(t, "sent", got, want)
}

// frozen is a target that stops in the middle of a page.
type frozen struct {
	broker.Publisher

	began, thaw chan struct{}
}

func (f *frozen) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	close(f.began)
	<-f.thaw
	return f.Publisher.PublishEach(ctx, topic, msgs...)
}

func (f *frozen) VirtualHost() string {
	return f.Publisher.(interface{ VirtualHost() string }).VirtualHost()
}

// TestFrozenRelay stops a relay until another one has taken over. Then both send the same message, with
// the same id, and nothing else is lost or deleted.
func TestFrozenRelay(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.queue("events")
		f := &frozen{r.target, make(chan struct{}), make(chan struct{})}
		stop := r.relay(f)
		write := func(name string) {
			r.handle(name, func(ctx context.Context) error { return r.outbox.Publish("events", event(ctx, "", name)) })
		}
		write("a")
		<-f.began
		second, err := outbox.Open(t.Context(), r.db, outbox.Config{})
		testkit.Must(t, err)
		first := r.outbox
		r.outbox = second
		r.relay(r.target)
		a := r.receive("events", 1)[0]
		r.empty()
		write("b")
		same(t, "sent", bodies(r.receive("events", 1)), []string{"b"})
		_, err = r.db.Exec("UPDATE sekali_outbox_relay SET holder = holder")
		testkit.Must(t, err)
		close(f.thaw)
		if again := r.receive("events", 1)[0]; eventID(again) != eventID(a) || string(again.Body) != "a" {
			t.Errorf("%q with id %s, want a copy of a with id %s", again.Body, eventID(again), eventID(a))
		}
		stop()
		r.outbox = first
		write("c")
		same(t, "sent", bodies(r.receive("events", 1)), []string{"c"})
		r.empty()
	})
}

// TestWaitingRelay checks that a relay does not ask for its turn after each commit. That would slow down
// the one that sends.
func TestWaitingRelay(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r, began := newRig(t, "pgx"), time.Now()
	r.queue("events")
	r.relay(r.target)
	write := func(name string) {
		r.handle(name, func(ctx context.Context) error { return r.outbox.Publish("events", event(ctx, "", name)) })
	}
	write("first")
	r.receive("events", 1)
	source, err := url.Parse(testkit.Postgres(t))
	testkit.Must(t, err)
	testkit.Must(t, r.db.QueryRow("SELECT '/' || current_database()").Scan(&source.Path))
	waiting := testkit.Record(t, "pgx", source.String())
	r.outbox, err = outbox.Open(t.Context(), waiting.DB, outbox.Config{})
	testkit.Must(t, err)
	r.relay(r.target)
	for i := range 300 {
		write(fmt.Sprint(i))
	}
	// It also asks on a timer, so a slow machine sees more questions.
	if n := waiting.Count("sekali_outbox_relay"); n == 0 || n > max(30, 4*int(time.Since(began).Seconds())) {
		t.Errorf("%d questions about the turn while 300 messages were written", n)
	}
}

// TestAnotherTarget checks that a relay for another broker does not start while one is running.
func TestAnotherTarget(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	r.queue("events")
	r.relay(r.target)
	r.handle("k", func(ctx context.Context) error { return r.outbox.Publish("events", event(ctx, "", "a")) })
	r.receive("events", 1)
	if err := r.outbox.Relay(t.Context(), middleware.Trust(nil)); err == nil {
		t.Error("a relay to another target has started")
	}
}

// failureCounter counts the messages that its target did not confirm.
type failureCounter struct {
	broker.Publisher

	failures atomic.Int64
}

func (c *failureCounter) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	errs := c.Publisher.PublishEach(ctx, topic, msgs...)
	for _, err := range errs {
		if err != nil {
			c.failures.Add(1)
		}
	}
	return errs
}

// TestBrokerAway stops the broker, and then makes it accept nothing. No message may be lost, set aside or
// sent twice with different ids.
func TestBrokerAway(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	server := testkit.Start(t, "rabbitmq")
	r := newRigAt(t, "pgx", server.URL())
	r.queue("events")
	target := &failureCounter{Publisher: r.publisher(rabbit.PublisherConfig{Timeout: time.Second})}
	r.relay(target)
	batch := testkit.Size(40, 200)
	var want []string
	write := func(n int) {
		for range n {
			name := fmt.Sprint(len(want))
			want = append(want, name)
			r.handle(name, func(ctx context.Context) error { return r.outbox.Publish("events", event(ctx, "", name)) })
		}
	}
	write(batch)
	server.Kill()
	write(batch)
	server.Start()
	r.broker = testkit.Channel(r, server.URL())
	write(batch)
	r.empty()
	server.Ctl("set_vm_memory_high_watermark", "0.0000001")
	before := target.failures.Load()
	r.eventually("a publish that gives up", func() bool { // the alarm begins some time after the command
		n, _, err := r.outbox.Waiting(t.Context())
		if testkit.Must(t, err); n == 0 {
			write(batch)
		}
		return target.failures.Load() > before && strings.Contains(server.Ctl("-q", "eval", "rabbit_alarm:get_alarms()."), "memory")
	})
	write(batch)
	if n, _, err := r.outbox.Waiting(t.Context()); err != nil || n == 0 {
		t.Errorf("%d messages wait for a broker that accepts none, %v", n, err)
	}
	server.Ctl("set_vm_memory_high_watermark", "0.6")
	r.empty()
	ids := make(map[string]string)
	for {
		d, ok, err := r.broker.Get("events", true)
		testkit.Must(t, err)
		if !ok {
			break
		}
		if id := ids[string(d.Body)]; id != "" && id != eventID(d) {
			t.Errorf("%s was sent with the ids %s and %s", d.Body, id, eventID(d))
		}
		ids[string(d.Body)] = eventID(d)
	}
	if aside, err := r.outbox.Aside(t.Context(), 0, 1); err != nil || len(aside) > 0 || len(ids) != len(want) {
		t.Errorf("%d messages came, want %d; set aside: %v, %v", len(ids), len(want), aside, err)
	}
}

// TestStoppedRelay stops a relay while it sends a message. It must wait for the broker and delete the row, or
// each deployment would send copies.
func TestStoppedRelay(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "pgx")
	r.queue("events")
	f := &frozen{r.target, make(chan struct{}), make(chan struct{})}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- r.outbox.Relay(ctx, f) }()
	r.handle("k", func(ctx context.Context) error { return r.outbox.Publish("events", event(ctx, "", "a")) })
	<-f.began
	cancel()
	close(f.thaw)
	testkit.Must(t, <-ended)
	r.receive("events", 1)
	if n, _, err := r.outbox.Waiting(t.Context()); n != 0 || err != nil {
		t.Errorf("%d messages will be sent again, %v", n, err)
	}
}
