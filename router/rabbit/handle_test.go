package rabbit_test

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	_ "modernc.org/sqlite"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// shop returns an inbox and its database, with a table of effects.
func (r *rig) shop() (*inbox.Inbox, *sql.DB) {
	r.Helper()
	ctx := context.Background()
	// No test cuts the power, so commits need not wait for the disk.
	dsn := strings.Replace(sqliteinbox.DSN(filepath.Join(r.TempDir(), "shop.db")), "synchronous%28FULL%29", "synchronous%28OFF%29", 1)
	db := testkit.Pool(r, "sqlite", dsn)
	r.must(sqliteinbox.Migrate(ctx, db, sqliteinbox.Config{}))
	_, err := db.Exec("CREATE TABLE effects (name TEXT NOT NULL)")
	r.must(err)
	box, err := sqliteinbox.Open(ctx, db, sqliteinbox.Config{AllowLossOnPowerFailure: true, Config: inbox.Config{Service: "shop", Logger: r.log.Logger()}})
	r.must(err)
	return box, db
}

func effects(r *rig, db *sql.DB) (n int) {
	r.Helper()
	r.must(db.QueryRow("SELECT count(*) FROM effects").Scan(&n))
	return n
}

func write(ctx context.Context, d amqp.Delivery) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "INSERT INTO effects VALUES (?)", string(d.Body))
	return err
}

// loop is a consume loop as a user writes it. It calls handle for one delivery after the
// other. stop ends it.
func (r *rig) loop(queue string, handle func(amqp.Delivery)) (ch *amqp.Channel, stop func()) {
	r.Helper()
	ch = r.channel()
	deliveries, err := ch.Consume(queue, "loop", false, false, false, false, nil)
	r.must(err)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for d := range deliveries {
			handle(d)
		}
	}()
	return ch, func() {
		r.Helper()
		_ = ch.Cancel("loop", false)
		select {
		case <-done:
		case <-time.After(patience):
			r.Error("the loop does not end")
		}
		_ = ch.Close()
	}
}

// handle makes a handler with its dead letter queue.
func (r *rig) handle(box *inbox.Inbox, c rabbit.HandleConfig, fn func(context.Context, amqp.Delivery) error) (handle func(amqp.Delivery), dlq string) {
	r.Helper()
	dlq = rabbit.DeadLetterQueue(c.Queue)
	r.declare(dlq, nil)
	if c.Letters == nil {
		c.Letters = r.publisher(rabbit.PublisherConfig{})
	}
	if c.Logger == nil {
		c.Logger = r.log.Logger()
	}
	handle, err := rabbit.Handle(context.Background(), box, c, fn)
	r.must(err)
	return handle, dlq
}

// A service that had a table of handled events begins as an observer.
func TestLoopCanBeginAsAnObserver(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	q := r.queue(nil)
	r.handle(box, rabbit.HandleConfig{Queue: q, Mode: inbox.Observe}, write)
	if !private.Of(box).Observes(q) {
		t.Error("the consumer enforces")
	}
}

// A publisher with a Topology is enough: Handle creates the queues, and failed messages wait in a retry queue. No connection
// for consuming is opened, because nothing would use it.
func TestLoopWithTopology(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, db := r.shop()
	q := testkit.Name(t)
	letters := r.publisher(rabbit.PublisherConfig{Topology: &rabbit.Topology{RetrySteps: []time.Duration{10 * time.Millisecond}}})
	runs := 0
	handle, err := rabbit.Handle(t.Context(), box, rabbit.HandleConfig{Queue: q, Letters: letters, InPlace: time.Millisecond, Logger: r.log.Logger()}, func(ctx context.Context, d amqp.Delivery) error {
		if runs++; runs == 1 {
			return errors.New("no stock")
		}
		return write(ctx, d)
	})
	r.must(err)
	_, stop := r.loop(q, handle)
	r.send(q, amqp.Publishing{MessageId: "1", Body: []byte("1")})
	r.eventually("the message has waited and is processed", func() bool { return effects(r, db) == 1 })
	stop()
	if n := r.ready(rabbit.DeadLetterQueue(q)); n != 0 {
		t.Errorf("%d dead letters", n)
	}
	if text := r.log.String(); strings.Contains(text, "direction=consume") {
		t.Errorf("the log:\n%s", text)
	}
}

func TestTheConflictOfALoopNamesItsFingerprint(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	q := r.queue(nil)
	handle, dlq := r.handle(box, rabbit.HandleConfig{Queue: q}, write)
	deliveries, err := r.channel().Consume(q, "loop", false, false, false, false, nil)
	r.must(err)

	for _, body := range []string{`{"attempt":1}`, `{"attempt":2}`} {
		r.send(q, amqp.Publishing{MessageId: "1", Body: []byte(body)})
		handle(<-deliveries)
	}

	d, _ := r.get(dlq)
	reason, _ := d.Headers[wire.HeaderReason].(string)
	testkit.Says(t, reason, "set HandleConfig.Fingerprint", `["attempt"]`)
}

func TestLoopHandlesEachMessageOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, db := r.shop()
	q := r.queue(nil)
	handle, dlq := r.handle(box, rabbit.HandleConfig{Queue: q, MaxAttempts: 2, InPlace: patience}, func(ctx context.Context, d amqp.Delivery) error {
		if err := write(ctx, d); err != nil {
			return err
		}
		if table, ok := d.Headers["table"].(amqp.Table); ok && table["deep"] == nil {
			t.Errorf("headers have other types: %#v", d.Headers)
		}
		switch string(d.Body) {
		case "failing":
			return errors.New("no stock")
		case "panicking":
			panic("no stock")
		case "leaving":
			runtime.Goexit()
		}
		return nil
	})
	loop := r.channel()
	r.must(loop.Qos(8, 0, false))
	deliveries, err := loop.Consume(q, "loop", false, false, false, false, nil)
	r.must(err)
	var running sync.WaitGroup
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for d := range deliveries {
			running.Go(func() { handle(d) })
		}
	}()

	for range 5 {
		good := everything()
		good.Expiration = ""
		delete(good.Headers, "CC")
		good.Body = []byte("good")
		r.send(q, good)
	}
	r.send(q, amqp.Publishing{MessageId: "other", Body: []byte("other")})
	r.send(q, amqp.Publishing{Body: []byte("no key")})
	for _, name := range []string{"failing", "panicking", "leaving"} {
		r.send(q, amqp.Publishing{MessageId: name, Body: []byte(name), Headers: amqp.Table{"n": int32(7)}})
	}
	want := map[string]string{"no key": "key", "failing": "no stock", "panicking": "no stock", "leaving": "Goexit"}
	for range want {
		d, ok := r.get(dlq)
		if !ok {
			t.Fatal("a dead letter is missing")
		}
		name := string(d.Body)
		reason, _ := d.Headers[wire.HeaderReason].(string)
		if want[name] == "" || !strings.Contains(reason, want[name]) {
			t.Errorf("dead letter %q has the reason %q", name, reason)
		}
		if d.Headers[wire.HeaderConsumer] != q || d.Headers[wire.HeaderQueue] != q {
			t.Errorf("dead letter %q does not name its consumer and queue: %v", name, d.Headers)
		}
		if name == "failing" && (d.Headers["n"] != int32(7) || d.Headers[wire.HeaderAttempt] != "2" || d.Headers[wire.HeaderLetterKey] != "failing") {
			t.Errorf("dead letter %q: %v", name, d.Headers)
		}
	}
	r.eventually("everything is settled", func() bool { return r.ready(q) == 0 && effects(r, db) == 2 })
	r.must(loop.Cancel("loop", false))
	<-stopped
	running.Wait()
	r.must(loop.Close())
	if n := effects(r, db); n != 2 {
		t.Errorf("%d effects, want one of each good message", n)
	}
	if n := r.ready(q); n != 0 {
		t.Errorf("%d messages were not settled", n)
	}
	handle(amqp.Delivery{}) // a loop gets this if it does not check ok
}

// The channel dies between commit and ack. The message comes again, and is skipped.
func TestLoopSurvivesADeadChannel(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	box, db := r.shop()
	q := r.queue(nil)
	loop := r.channel()
	runs := 0
	handle, _ := r.handle(box, rabbit.HandleConfig{Queue: q}, func(ctx context.Context, d amqp.Delivery) error {
		runs++
		if runs == 1 {
			r.must(loop.Close())
		}
		return write(ctx, d)
	})
	r.send(q, amqp.Publishing{MessageId: "m", Body: []byte("m")})
	take := func() (d amqp.Delivery) {
		r.eventually("the message comes", func() bool {
			var ok bool
			var err error
			d, ok, err = loop.Get(q, false)
			r.must(err)
			return ok
		})
		return d
	}
	handle(take())
	loop = r.channel()
	handle(take())
	r.must(loop.Close())
	if n := effects(r, db); runs != 1 || n != 1 || r.ready(q) != 0 {
		t.Errorf("%d runs, %d effects, %d messages left", runs, n, r.ready(q))
	}
}

func nothing(context.Context, amqp.Delivery) error { return nil }

func TestHandleNamesWrongSettings(t *testing.T) {
	t.Parallel()
	_, err := rabbit.Handle(context.Background(), nil, rabbit.HandleConfig{MaxAttempts: -1}, nil)
	for _, field := range []string{"Queue", "Letters", "MaxAttempts", "inbox", "handler"} {
		if err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("%s is not named in: %v", field, err)
		}
	}
}

func TestHandleRefusesASecondQueueUnderOneName(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	r.handle(box, rabbit.HandleConfig{Queue: "a", Consumer: "c"}, nothing)
	r.declare("b.dlq", nil)
	_, err := rabbit.Handle(context.Background(), box, rabbit.HandleConfig{Queue: "b", Consumer: "c", Letters: r.publisher(rabbit.PublisherConfig{})}, nothing)
	if inbox.ClassOf(err) != driver.Config {
		t.Errorf("two queues share one consumer name: %v", err)
	}
}

// Without its dead letter queue, a loop would keep the first message that fails.
func TestHandleNeedsItsDeadLetterQueue(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	q := r.queue(nil)
	c := rabbit.HandleConfig{Queue: q, Letters: r.publisher(rabbit.PublisherConfig{})}
	_, err := rabbit.Handle(context.Background(), box, c, nothing)
	if !errors.Is(err, rabbit.ErrNoQueue) || inbox.ClassOf(err) != driver.Config {
		t.Fatalf("%v, want a missing queue", err)
	}
	r.says(err.Error(), rabbit.DeadLetterQueue(q), "create the queue", "DeadLetterQueue")
	if strings.Contains(err.Error(), "Topology") {
		t.Errorf("%q: HandleConfig has no Topology", err)
	}
	r.declare("elsewhere", nil)
	c.DeadLetterQueue = func(string) string { return "elsewhere" }
	_, err = rabbit.Handle(context.Background(), box, c, nothing)
	r.must(err)
}

// With autoAck, the broker closes the channel at the first ack. The log must name the cause,
// because the messages in the process are lost.
func TestLoopWithAutoAckIsNamedAsTheCause(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	q := r.queue(nil)
	handle, _ := r.handle(box, rabbit.HandleConfig{Queue: q}, nothing)
	ch := r.channel()
	deliveries, err := ch.Consume(q, "loop", true, false, false, false, nil)
	r.must(err)
	r.send(q, amqp.Publishing{MessageId: "m"})
	for d := range deliveries { // until the broker closes the channel
		handle(d)
	}
	r.eventually("the cause is logged", func() bool { return r.log.Count("the broker closed the channel") > 0 })
	r.says(r.log.String(), "consume with autoAck off", "lost", q)
}

// A loop that still receives after the end of its context keeps the deliveries. Otherwise
// the delivery limit of the queue would make dead letters of good messages.
func TestHandleReturnsNothingToTheQueueAfterItsEnd(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const n = 10
	r := newRig(t)
	box, db := r.shop()
	q := r.queue(amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(2)})
	r.declare(rabbit.DeadLetterQueue(q), nil)
	ctx, cancel := context.WithCancel(context.Background())
	handle, err := rabbit.Handle(ctx, box, rabbit.HandleConfig{Queue: q, Letters: r.publisher(rabbit.PublisherConfig{})}, write)
	r.must(err)
	cancel()
	var received atomic.Int64
	_, stop := r.loop(q, func(d amqp.Delivery) {
		received.Add(1)
		handle(d)
	})
	for range n {
		r.send(q, amqp.Publishing{MessageId: "m", Body: []byte("m")})
	}
	r.eventually("the loop gets all messages", func() bool { return received.Load() >= n })
	if testkit.Poll(500*time.Millisecond, func() bool { return received.Load() > n }) {
		t.Errorf("%d deliveries of %d messages", received.Load(), n)
	}
	stop()
	r.eventually("all messages are in the queue again", func() bool { return r.ready(q) == n })
	if got := effects(r, db); got != 0 {
		t.Errorf("%d effects after the end", got)
	}
}

// A panic in a func of the configuration ends neither the process nor the message. The
// message comes again, after waits that grow.
func TestPanicsOutsideOfTheHandlerReturnTheMessage(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	q := r.queue(amqp.Table{"x-queue-type": "quorum"})
	dlq := rabbit.DeadLetterQueue(q)
	calls := 0
	handle, _ := r.handle(box, rabbit.HandleConfig{Queue: q, DeadLetterQueue: func(string) string {
		if calls++; 1 < calls && calls <= 4 { // the first call comes from Handle
			panic("no name")
		}
		return dlq
	}}, func(context.Context, amqp.Delivery) error { return inbox.Permanent(errors.New("no stock")) })
	var mu sync.Mutex
	var began []time.Time
	_, stop := r.loop(q, func(d amqp.Delivery) {
		mu.Lock()
		began = append(began, time.Now())
		mu.Unlock()
		handle(d)
	})
	r.send(q, amqp.Publishing{MessageId: "m"})
	if _, ok := r.get(dlq); !ok {
		t.Error("no dead letter")
	}
	stop()
	if len(began) != 4 {
		t.Fatalf("%d deliveries, want 4", len(began))
	}
	for i, least := range []time.Duration{50 * time.Millisecond, 100 * time.Millisecond, 200 * time.Millisecond} {
		if wait := began[i+1].Sub(began[i]); wait < least {
			t.Errorf("came again after %s, want at least %s", wait, least)
		}
	}
}

// Neither the next run, nor the fingerprint, nor the dead letter sees what a run changes in
// its delivery.
func TestHandlerMayChangeItsDelivery(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	q := r.queue(nil)
	runs := 0
	handle, dlq := r.handle(box, rabbit.HandleConfig{Queue: q}, func(_ context.Context, d amqp.Delivery) error {
		runs++
		table, _ := d.Headers["table"].(amqp.Table)
		if string(d.Body) != "sealed" || table["deep"] != "kept" {
			t.Errorf("run %d sees %q and %v", runs, d.Body, d.Headers)
		}
		copy(d.Body, bytes.ToUpper(d.Body))
		table["deep"] = "changed"
		delete(d.Headers, "event_id")
		switch {
		case runs == 1:
			return errors.New("the first run fails")
		case d.MessageId == "dies":
			return inbox.Permanent(errors.New("no stock"))
		}
		return nil
	})
	_, stop := r.loop(q, handle)
	for _, id := range []string{"lives", "lives", "dies"} {
		r.send(q, amqp.Publishing{MessageId: id, Headers: amqp.Table{"event_id": id, "table": amqp.Table{"deep": "kept"}}, Body: []byte("sealed")})
	}
	d, ok := r.get(dlq)
	table, _ := d.Headers["table"].(amqp.Table)
	if !ok || d.MessageId != "dies" || string(d.Body) != "sealed" || d.Headers["event_id"] != "dies" || table["deep"] != "kept" {
		t.Errorf("dead letter %q with body %q, %v", d.MessageId, d.Body, d.Headers)
	}
	stop()
	if n := r.ready(dlq); n != 0 || runs != 3 {
		t.Errorf("%d runs, want 3; %d more dead letters", runs, n)
	}
}

// A call that only waits, here for its dead letter queue, ends when its channel dies.
func TestWaitsOfALoopEndWithTheChannel(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	q := r.queue(nil)
	handle, dlq := r.handle(box, rabbit.HandleConfig{Queue: q}, func(ctx context.Context, _ amqp.Delivery) error {
		if d, ok := inbound.AMQPOf(ctx); !ok || d.Queue != q {
			t.Errorf("the context does not have the delivery: %+v", d)
		}
		return inbox.Permanent(errors.New("no stock"))
	})
	r.remove(dlq)
	ch, stop := r.loop(q, handle)
	r.send(q, amqp.Publishing{MessageId: "m"})
	r.eventually("the dead letter is refused", func() bool { return r.log.Count("could not be published") > 1 })
	r.must(ch.Close())
	stop()
	r.eventually("the message is in the queue again", func() bool { return r.ready(q) == 1 })
}

func TestOperatorsDoNotSeeALoopThatEnded(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	queue := r.queue(nil)
	r.declare(queue+".dlq", nil)
	seen := func() int {
		all, err := box.Processes(t.Context())
		r.must(err)
		return len(slices.DeleteFunc(all, func(p inbox.Process) bool { return p.Ended }))
	}
	ctx, end := context.WithCancel(t.Context())
	_, err := rabbit.Handle(ctx, box, rabbit.HandleConfig{Queue: queue, Letters: r.publisher(rabbit.PublisherConfig{})}, write)
	r.must(err)
	private.Of(box).Stopped(queue, errors.New("no such item"))
	r.eventually("operators see the loop", func() bool { return seen() == 1 })
	end()
	r.eventually("operators see no loop", func() bool { return seen() == 0 })
}

// A service that opens its loop again after a lost connection is ready, also if the old loop was paused.
func TestNewLoopIsNotPaused(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, db := r.shop()
	q := r.queue(nil)
	_, err := db.Exec("ALTER TABLE processed_messages RENAME TO gone")
	r.must(err)
	handle, _ := r.handle(box, rabbit.HandleConfig{Queue: q}, write)
	ch, stop := r.loop(q, handle)
	r.send(q, amqp.Publishing{MessageId: "m"})
	r.eventually("the consumer is paused", func() bool { return box.Ready() != nil })
	r.must(ch.Close())
	stop()

	_, err = db.Exec("ALTER TABLE gone RENAME TO processed_messages")
	r.must(err)
	handle, _ = r.handle(box, rabbit.HandleConfig{Queue: q}, write)
	_, stop = r.loop(q, handle)
	defer stop()
	r.eventually("the message is handled", func() bool { return effects(r, db) == 1 })
	r.must(box.Ready())
}
