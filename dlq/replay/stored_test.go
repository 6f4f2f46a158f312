package replay_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// laneEvent has an ID such as "a1", whose letter is its lane.
type laneEvent struct {
	Lane string `json:"lane"`
	ID   string `json:"id"`
}

// storedRig is a rig on RabbitMQ whose consumer has key lanes.
type storedRig struct {
	*rig

	url    string
	events service.Topic[laneEvent]
}

func newStoredRig(t *testing.T, driver string) *storedRig {
	t.Helper()
	r := new(storedRig)
	r.rig = newRig(t, driver, func(t *testing.T) connect {
		r.url = testkit.NewVirtualHost(t)
		return rabbitAt(t, r.url)
	})
	r.events = service.Topic[laneEvent]{Name: r.topic.Name, EventID: func(e laneEvent) string { return e.ID }}
	r.options = service.Options{Lane: "json:/lane", Concurrency: 4}
	r.stock.handle = func(app *service.App) {
		service.Handle(app, r.events, func(ctx context.Context, e laneEvent) error { return r.handle(ctx, e.ID) }, r.options)
	}

	for _, n := range []*node{r.orders, r.stock} {
		n.url = r.url
		n.config.PubSub = true
	}

	return r
}

func onEachStored(t *testing.T, test func(t *testing.T, r *storedRig)) {
	t.Helper()
	t.Parallel()
	drivers := []string{"sqlite", "postgres", "mysql"}
	for _, driver := range testkit.Size(drivers[:1], drivers) {
		t.Run(driver, func(t *testing.T) { test(t, newStoredRig(t, driver)) })
	}
}

// send publishes events in one transaction, and returns when they are kept.
func (r *storedRig) send(ids ...string) {
	r.t.Helper()
	const kept = "SELECT count(*) FROM sekali_sent"

	before := testkit.Count(r.t, r.orders.db, kept)
	testkit.Must(r.t, r.orders.InTx(r.t.Context(), func(ctx context.Context) (err error) {
		for _, id := range ids {
			err = errors.Join(err, r.events.Publish(ctx, r.orders.App, laneEvent{id[:1], id}))
		}
		return err
	}))
	r.orders.await(kept, before+len(ids))
}

func (r *storedRig) failWith(id string, err error) {
	r.setFail(func(_ context.Context, running string) error { return map[string]error{id: err}[running] })
}

// repair lets all events succeed, and makes their retries due.
func (r *storedRig) repair() {
	r.setFail(nil)
	testkit.Exec(r.t, r.stock.db, "UPDATE sekali_queued SET due_at = created_at WHERE behind = 0 AND holder = '' AND held_for IS NULL")
}

// wantLane waits for as many runs of a lane as it wants, and compares them.
func (r *storedRig) wantLane(lane string, want ...string) {
	r.t.Helper()
	ran := func() []string {
		return slices.DeleteFunc(r.ran(), func(id string) bool { return !strings.HasPrefix(id, lane) })
	}

	testkit.Until(r.t, "lane "+lane+" has run", func() bool { return len(ran()) >= len(want) })
	if got := ran(); !slices.Equal(got, want) {
		r.t.Fatalf("lane %s has run %q, want %q", lane, got, want)
	}
}

// restoreEmpty stops the consumer, and gives it the backup of a time before its first message.
func (r *storedRig) restoreEmpty() {
	r.stock.stop()
	r.lose(r.ran()...)
	testkit.Exec(r.t, r.stock.db, "DELETE FROM sekali_queued", "DELETE FROM sekali_receipts", "DELETE FROM sekali_dead_letters")
}

func (r *storedRig) queue() string { return r.config.Broker.Queue(r.events.Name) }

func TestARestoredLaneWaitsBehindItsFailingMessageWhileTheOthersGoOn(t *testing.T) {
	testkit.FullOnly(t)
	onEachStored(t, func(t *testing.T, r *storedRig) {
		r.failWith("a2", errors.New("out of stock"))
		r.start()
		r.send("a1", "b1", "a2", "b2", "a3", "b3", "a4")
		r.stock.await("SELECT count(*) FROM sekali_queued", 3)
		r.wantLane("b", "b1", "b2", "b3")
		r.restoreEmpty()
		r.send("a5", "b4") // the recovery defers these before it replays the lost ones

		if err := r.recoverStock(); err == nil || !strings.Contains(err.Error(), "see the 1 problem") {
			t.Fatalf("got %v, want only the problem that the replay went on without a2", err)
		}
		r.send("a6", "b5")
		r.wantLane("b", "b1", "b2", "b3", "b4", "b5")
		r.wantLane("a", "a1")

		r.repair()
		r.wantLane("a", "a1", "a2", "a3", "a4", "a5", "a6")
	})
}

func TestARestoredLaneIsHeldByItsDeadLetterAgain(t *testing.T) {
	testkit.FullOnly(t)
	onEachStored(t, func(t *testing.T, r *storedRig) {
		r.failWith("a1", service.Permanent(errors.New("no such article")))
		r.start()
		r.send("a1", "a2", "b1")
		r.stock.await("SELECT count(*) FROM sekali_queued WHERE behind = 1", 1)
		r.wantLane("b", "b1")
		r.restoreEmpty()
		r.send("a3")

		if err := r.recoverStock(); err == nil || !strings.Contains(err.Error(), "see the 1 problem") {
			t.Fatalf("got %v, want only the problem of the dead letter", err)
		}
		r.send("a4", "b2")
		r.wantLane("b", "b1", "b2")
		r.wantLane("a")

		r.setFail(nil)
		_, err := r.stock.Letters().Redrive(t.Context(), r.config.Broker.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
		testkit.Must(t, err)
		r.wantLane("a", "a1", "a2", "a3", "a4")
	})
}

func TestALostBrokerIsRefilledBehindTheStoredMessages(t *testing.T) {
	onEachStored(t, func(t *testing.T, r *storedRig) {
		r.failWith("a1", errors.New("out of stock"))
		r.start()
		r.send("a1", "a2")
		r.stock.await("SELECT count(*) FROM sekali_queued", 2)
		r.stock.stop()
		r.send("a3", "b1")
		_, err := testkit.Channel(t, r.url).QueuePurge(r.queue(), false)
		testkit.Must(t, err)

		r.setFail(nil) // so a copy of a1 would run
		r.stock.start()
		testkit.Must(t, replay.Recover(t.Context(), r.config, replay.Recovery{LostBroker: true, Wait: time.Minute}, note, r.services()...))
		r.wantLane("b", "b1")
		r.wantLane("a")
		if n := testkit.Count(t, r.stock.db, "SELECT count(*) FROM sekali_queued WHERE event_id LIKE 'a%'"); n != 3 {
			t.Errorf("lane a has %d rows, want one for each message", n)
		}

		r.repair()
		r.wantLane("a", "a1", "a2", "a3")
	})
}

func TestAPausedLaneKeepsItsOrderThroughTheLossOfTheBroker(t *testing.T) {
	testkit.FullOnly(t)
	r := newStoredRig(t, "sqlite")
	r.start()
	r.stock.stop()
	r.send("a1", "a2")
	_, err := testkit.Channel(t, r.url).QueueDelete(r.queue(), false, false, false)
	testkit.Must(t, err)

	r.change(inbox.Change{Paused: new(true)})
	r.stock.start()
	r.send("a3")
	testkit.Must(t, replay.Recover(t.Context(), r.config, replay.Recovery{LostBroker: true, Wait: time.Minute}, note, r.services()...))
	r.send("a4")
	r.change(inbox.Change{Paused: new(false)})

	r.wantLane("a", "a1", "a2", "a3", "a4")
}

func TestAQueueWithLanesIsNotPeekedAt(t *testing.T) {
	r := newStoredRig(t, "sqlite")
	r.start()
	r.send("a1")
	r.wantLane("a", "a1")
	r.stock.stop()
	r.lose("a1")
	r.send("a2")
	r.awaitQueue(broker.Count{Waiting: 1})

	r.config.Peek = 1000
	r.lists([]string{"a1"}, 1, "would reorder")
}
