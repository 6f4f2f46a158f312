package outbox_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// exchange is a broker that routes each message of a page by itself, and has the lock on its bindings.
type exchange struct {
	lock chan struct{}
	// afterMessage runs between any two messages. It may be nil.
	afterMessage func()

	mu       sync.Mutex
	queueOf  map[string]string   // by topic
	queues   map[string][]string // the UUIDs of their messages
	returned int
}

func newExchange() *exchange {
	return &exchange{lock: make(chan struct{}, 1), queueOf: make(map[string]string), queues: make(map[string][]string)}
}

func (e *exchange) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	return e.PublishTopics(ctx, slices.Repeat([]string{topic}, len(msgs)), msgs)
}

func (e *exchange) PublishTopics(_ context.Context, topics []string, msgs []*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		errs[i] = e.route(topics[i], msg)
		if e.afterMessage != nil {
			e.afterMessage()
		}
	}

	return errs
}

func (e *exchange) route(topic string, msg *message.Message) error {
	e.mu.Lock()
	defer e.mu.Unlock()

	queue, isBound := e.queueOf[topic]
	if !isBound {
		e.returned++
		return broker.ErrNoRoute
	}
	e.queues[queue] = append(e.queues[queue], msg.UUID)

	return nil
}

func (e *exchange) TryLockBindings(context.Context) (unlock func(), ok bool) {
	select {
	case e.lock <- struct{}{}:
		return func() { <-e.lock }, true
	default:
		return nil, false
	}
}

func (e *exchange) bind(queue string, topics ...string) {
	e.mu.Lock()
	defer e.mu.Unlock()

	for _, topic := range topics {
		e.queueOf[topic] = queue
	}
}

func (e *exchange) got(queue string) []string {
	e.mu.Lock()
	defer e.mu.Unlock()

	return slices.Clone(e.queues[queue])
}

func (e *exchange) returns() int {
	e.mu.Lock()
	defer e.mu.Unlock()

	return e.returned
}

// drawnReader starts when the broker has seen a drawn number of messages, and binds its topics in a drawn order, with drawn gaps.
type drawnReader struct {
	queue   string
	topics  []string
	gaps    []time.Duration
	startAt int
	start   chan struct{}
}

func drawReader(random *rand.Rand, queue string, topics ...string) *drawnReader {
	r := &drawnReader{queue: queue, topics: slices.Clone(topics), start: make(chan struct{})}
	r.startAt = 1 + random.IntN(1<<random.IntN(7))
	random.Shuffle(len(r.topics), func(a, b int) { r.topics[a], r.topics[b] = r.topics[b], r.topics[a] })
	for range topics {
		r.gaps = append(r.gaps, []time.Duration{0, 0, time.Millisecond, 50 * time.Millisecond, 2 * time.Second}[random.IntN(5)])
	}

	return r
}

func (r *drawnReader) run(e *exchange) {
	<-r.start
	e.lock <- struct{}{}
	for i, topic := range r.topics {
		time.Sleep(r.gaps[i])
		e.bind(r.queue, topic)
	}
	<-e.lock
}

func TestLateReadersGetTheirEventsInTheOrderOfTheCommits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		for seed := range uint64(25) {
			r.reset(outbox.Config{})
			playLateReaders(&r.rig, seed)
			if t.Failed() {
				t.Fatalf("seed %d", seed)
			}
		}
	})
}

// playLateReaders publishes to two late readers, to one that runs from the start, and to topics without a reader. Meanwhile
// the relay is replaced, and hours pass.
func playLateReaders(shared *rig, seed uint64) {
	random := rand.New(rand.NewPCG(seed, 1))
	r, _ := shared.configured(outbox.Config{UnroutableWait: []time.Duration{0, -1}[random.IntN(2)]})
	topicsOf := map[string][]string{
		"orders": {"placed", "paid", "shipped"}, "mail": {"signed up", "left"}, "stock": {"taken", "returned"},
		"no reader": {"viewed", "liked"},
	}
	queues := []string{"orders", "orders", "mail", "stock", "no reader"}[:2+random.IntN(4)]

	e := newExchange()
	e.bind("stock", topicsOf["stock"]...)
	readers := []*drawnReader{drawReader(random, "orders", topicsOf["orders"]...), drawReader(random, "mail", topicsOf["mail"]...)}
	var binding sync.WaitGroup
	for _, reader := range readers {
		binding.Go(func() { reader.run(e) })
	}
	seen := 0
	e.afterMessage = func() {
		seen++
		for _, reader := range readers {
			if reader.startAt == seen {
				close(reader.start)
			}
		}
		time.Sleep(time.Millisecond)
	}

	want := make(map[string][]string)
	written := 0
	publish := func(events int) {
		tx, err := r.db.BeginTx(r.Context(), nil)
		testkit.Must(r, err)
		for range events {
			queue := queues[random.IntN(len(queues))]
			topic := topicsOf[queue][random.IntN(len(topicsOf[queue]))]
			written++
			uuid := fmt.Sprint(topic, " ", written)
			want[queue] = append(want[queue], uuid)
			testkit.Must(r, r.outbox.In(tx).Publish(topic, message.NewMessage(uuid, nil)))
		}
		testkit.Must(r, tx.Commit())
		r.outbox.Wake()
	}

	stop := r.relay(e)
	for range 12 {
		publish(1 + random.IntN(1<<random.IntN(6)))
		time.Sleep(time.Duration(random.IntN(1<<random.IntN(12))) * time.Millisecond)
		if random.IntN(6) == 0 {
			stop()
			const hours = "3 * 3600000"
			testkit.Exec(r, r.db, "UPDATE sekali_outbox_aside SET created_at = created_at - "+hours+", refused_at = refused_at - "+hours)
			stop = r.relay(e)
		}
	}
	time.Sleep(12 * time.Second) // the readers can hold the lock for 10 s
	same(r, "the reader that was never late, before all others run", e.got("stock"), want["stock"])

	stop()
	for _, reader := range readers {
		if reader.startAt > seen {
			reader.startAt = seen + 1
		}
	}
	publish(1)
	stop = r.relay(e)
	time.Sleep(20 * time.Second)
	stop()
	binding.Wait()

	for _, queue := range []string{"orders", "mail", "stock"} {
		same(r, queue, e.got(queue), want[queue])
	}
	if kept := testkit.Count(r, r.db, "SELECT count(*) FROM sekali_outbox_aside"); kept != len(want["no reader"]) {
		r.Errorf("%d events are kept, want the %d without a reader", kept, len(want["no reader"]))
	}
}

// setAsideAsBefore stores a row as a release without parked rows has set it aside, some seconds after a day in the past.
func (r *rig) setAsideAsBefore(topic, uuid string, second int, reason error) {
	r.Helper()
	r.write(topic, uuid)
	columns := "event_id, topic, uuid, metadata, payload"
	at := r.outbox.TimeInSQL(time.Date(2026, 1, 1, 0, 0, second, 0, time.UTC))
	testkit.Exec(r, r.db,
		"INSERT INTO sekali_outbox_aside ("+columns+", created_at, refused_at, reason) SELECT "+columns+", "+at+", "+at+
			", '"+url.QueryEscape(reason.Error())+"' FROM sekali_outbox",
		"DELETE FROM sekali_outbox")
}

func TestEventsThatAnOlderReleaseHasSetAsideLeaveInOrder(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		r, _ := withoutBroker(t, database).configured(outbox.Config{})
		r.setAsideAsBefore("paid", "b", 2, rabbit.ErrUnroutable)
		r.setAsideAsBefore("paid", "d", 4, rabbit.ErrNoExchange)
		r.setAsideAsBefore("placed", "a", 1, broker.ErrNoRoute)
		r.setAsideAsBefore("placed", "c", 3, rabbit.ErrNoQueue)
		r.setAsideAsBefore("placed", "large", 3, rabbit.ErrTooLarge)
		r.write("shipped", "e")

		e := newExchange()
		r.relay(e)
		r.eventually("each topic was tried", func() bool { return e.returns() >= 3 })
		e.lock <- struct{}{}
		e.bind("orders", "placed", "paid", "shipped")
		<-e.lock

		r.eventually("the reader has all events", func() bool { return len(e.got("orders")) >= 5 })
		same(t, "events", e.got("orders"), []string{"a", "b", "c", "d", "e"})
		r.eventually("only the refused event is left", func() bool { return r.countAside() == 1 })
	})
}

func TestATopicWithoutAReaderCostsOneMessageForEachProbe(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		var uuids []string
		for i := range 500 {
			uuids = append(uuids, strconv.Itoa(i))
		}
		r.write("viewed", uuids...)

		e := newExchange()
		e.bind("orders", "placed")
		stop := r.relay(e)
		defer stop()
		time.Sleep(time.Minute)
		if n := e.returns(); n > 45 { // the waits are drawn, so a minute has 28 probes, give or take 2.5
			t.Errorf("the broker has returned %d messages in a minute", n)
		}
		same(t, "rows that each page reads past", r.uuids("sekali_outbox"), nil)

		r.write("placed", "a")
		r.outbox.Wake()
		synctest.Wait()
		same(t, "events that have left without a wait", e.got("orders"), []string{"a"})
		if n, _, err := r.outbox.Waiting(t.Context()); n != 500 || r.countAside() != 0 {
			t.Errorf("%d events wait (%v), and %d are set aside: want 500 and 0", n, err, r.countAside())
		}
	})
}

func TestNoFailureReordersOrLosesParkedEvents(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachFault(t, outbox.Config{}, func(t *testing.T, r *faultyRig) {
		r.write("placed", "a")
		r.write("paid", "b")
		r.write("placed", "c")
		e := newExchange()
		r.fault.Arm()
		stop := r.relay(e)
		time.Sleep(200 * time.Millisecond)
		e.lock <- struct{}{}
		e.bind("orders", "placed", "paid")
		<-e.lock
		time.Sleep(1500 * time.Millisecond)
		r.fault.Disarm()
		time.Sleep(10 * time.Second)
		stop()

		var firstCopies []string
		for _, uuid := range e.got("orders") {
			if !slices.Contains(firstCopies, uuid) {
				firstCopies = append(firstCopies, uuid)
			}
		}
		same(t, "events", firstCopies, []string{"a", "b", "c"})
	})
}
