package sqlqueue_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
)

const topic, queue = "orders", "stock:orders"

// rig is a broker with groups, and a database.
type rig struct {
	t      *testing.T
	db     *sql.DB
	server *memorybroker.Server
}

func newRig(t *testing.T, db *sql.DB) *rig {
	testkit.Must(t, sqlqueue.Migrate(t.Context(), db))
	return &rig{t, db, memorybroker.New(memorybroker.Faults{Groups: true})}
}

func eachDatabase(t *testing.T, test func(t *testing.T, r *rig)) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		db, _ := testinbox.New(t, database)
		test(t, newRig(t, db))
	})
}

func (r *rig) open(t *testing.T, service string) broker.Broker {
	b, err := sqlqueue.Open(t.Context(), r.db, r.server.Connect(service), sqlqueue.Config{Logger: new(testkit.Log).Logger()})
	testkit.Must(t, err)

	return b
}

func (r *rig) rows(where string) (n int) {
	testkit.Must(r.t, r.db.QueryRow("SELECT count(*) FROM sekali_queued WHERE "+where).Scan(&n))
	return n
}

func (r *rig) exec(statement string) {
	_, err := r.db.Exec(statement)
	testkit.Must(r.t, err)
}

// instance is one process with a subscription.
type instance struct {
	broker.Broker

	t        *testing.T
	messages <-chan *message.Message
	stop     func()
}

func (r *rig) start(c broker.SubscriberConfig) *instance {
	b := r.open(r.t, "stock")
	c.CloseTimeout = time.Millisecond
	sub, err := b.Subscriber(c)
	testkit.Must(r.t, err)
	messages, err := sub.Subscribe(context.Background(), topic)
	testkit.Must(r.t, err)

	in := &instance{b, r.t, messages, func() { testkit.Must(r.t, sub.Close()) }}
	r.t.Cleanup(in.stop)

	return in
}

func event(lane string, n int) *message.Message {
	msg := message.NewMessage(lane+"-"+strconv.Itoa(n), []byte(strconv.Itoa(n)))
	msg.Metadata[wire.HeaderGroup] = lane

	return msg
}

func (in *instance) publish(msgs ...*message.Message) {
	testkit.Must(in.t, errors.Join(in.ToTopics().PublishEach(in.t.Context(), topic, msgs...)...))
}

func (in *instance) next() *message.Message {
	in.t.Helper()
	select {
	case msg := <-in.messages:
		return msg
	case <-time.After(time.Minute):
		in.t.Fatal("no message came")
		return nil
	}
}

func (in *instance) expect(id string) *message.Message {
	in.t.Helper()
	msg := in.next()
	if msg.UUID != id {
		in.t.Fatalf("got %s, want %s", msg.UUID, id)
	}

	return msg
}

func (in *instance) retry(msg *message.Message, wait time.Duration) {
	delayer, _ := in.Broker.(broker.Delayer)
	testkit.Must(in.t, delayer.Delay(in.t.Context(), queue, msg, wait))
	msg.Ack()
}

func TestConformance(t *testing.T) {
	eachDatabase(t, func(t *testing.T, r *rig) {
		brokertest.Run(t, r.open, brokertest.Config{Stop: r.server.Stop, Start: r.server.Start})
	})
}

func TestOpenNamesTheMigration(t *testing.T) {
	db, _ := testinbox.New(t, "sqlite")
	_, err := sqlqueue.Open(t.Context(), db, memorybroker.New(memorybroker.Faults{}).Connect("stock"), sqlqueue.Config{})
	testkit.Says(t, fmt.Sprint(err), "sekali_queued", "sekali migrate --apply")
}

// A second instance reads only the table, so stores and deletes of one lane race in the database.
func TestLanesKeepTheirOrderThroughRetriesAndRestarts(t *testing.T) {
	eachDatabase(t, func(t *testing.T, r *rig) {
		const lanes, each = 5, 40
		config, random := broker.SubscriberConfig{Concurrency: 8}, rand.New(rand.NewPCG(1, 2))
		owner, other := r.start(config), newRig(t, r.db).start(config)
		for n := range lanes * each {
			owner.publish(event(fmt.Sprintf("l'\x00\xff?%d", n%lanes), n/lanes))
		}

		next := make(map[string]int)
		for done := 0; done < lanes*each; {
			var msg *message.Message
			in := owner
			select {
			case msg = <-owner.messages:
			case msg = <-other.messages:
				in = other
			case <-time.After(time.Minute):
				t.Fatalf("the lanes have stopped at %v, with %d rows", next, r.rows("1 = 1"))
			}

			d, _ := broker.DeliveryOf(msg.Context())
			switch n, _ := strconv.Atoi(string(msg.Payload)); {
			case n < next[d.Lane]: // a duplicate
			case n > next[d.Lane]:
				t.Fatalf("%q has overtaken number %d", msg.UUID, next[d.Lane])
			case random.IntN(5) == 0:
				in.retry(msg, time.Duration(random.IntN(20))*time.Millisecond)
			case in == owner && random.IntN(30) == 0:
				owner.stop()
				owner = r.start(config)
			default:
				next[d.Lane], done = n+1, done+1
			}
			msg.Ack()
		}
	})
}

func TestANewInstanceFindsMoreBlockedLanesThanItCaches(t *testing.T) {
	eachDatabase(t, func(t *testing.T, r *rig) {
		const lanes = 270
		in := r.start(broker.SubscriberConfig{Concurrency: 4})
		for lane := range lanes {
			in.publish(event(strconv.Itoa(lane), 0))
			in.retry(in.next(), time.Hour)
		}
		in.stop()

		in = r.start(broker.SubscriberConfig{})
		for lane := range lanes {
			in.publish(event(strconv.Itoa(lane), 1))
		}
		replayed := event("0", 2)
		replayed.Metadata[wire.HeaderReplay] = "1"
		in.publish(replayed, event("free", 0))

		in.expect(replayed.UUID).Ack()
		in.expect("free-0").Ack()
		if n := r.rows("behind = 1"); n < lanes {
			t.Errorf("%d messages wait behind retries, want %d", n, lanes)
		}
	})
}

func TestALaneGoesOnAfterItsRetryWasDeleted(t *testing.T) {
	eachDatabase(t, func(t *testing.T, r *rig) {
		in := r.start(broker.SubscriberConfig{})
		in.publish(event("a", 0), event("a", 1), event("b", 0))
		in.retry(in.expect("a-0"), time.Hour)
		in.expect("b-0")
		in.stop()

		r.exec("DELETE FROM sekali_queued WHERE behind = 0")
		newRig(t, r.db).start(broker.SubscriberConfig{}).expect("a-1").Ack()
	})
}

func TestOnlyAnExpiredLeaseIsARedelivery(t *testing.T) {
	eachDatabase(t, func(t *testing.T, r *rig) {
		testkit.Must(t, r.open(t, "stock").ToQueues().PublishEach(t.Context(), queue, event("a", 0))[0])
		// A stop makes no redelivery, and ends none: the row must still run before the live messages of its queue.
		for i, start := range []struct{ afterKill, redelivered bool }{{false, false}, {false, false}, {true, true}, {false, true}} {
			if start.afterKill {
				r.exec("UPDATE sekali_queued SET holder = 'killed'")
			}
			in := r.start(broker.SubscriberConfig{})
			if d, _ := broker.DeliveryOf(in.expect("a-0").Context()); d.Redelivered != start.redelivered {
				t.Errorf("start %d: Redelivered is %t, want %t", i, d.Redelivered, start.redelivered)
			}
			in.stop()
		}
	})
}

func TestLimitsHoldForRowsAndLiveMessagesTogether(t *testing.T) {
	for name, config := range map[string]broker.SubscriberConfig{
		"Concurrency": {Concurrency: 1},
		"OrderBy":     {Concurrency: 8, OrderBy: func(*message.Message) string { return "all" }},
	} {
		t.Run(name, func(t *testing.T) {
			source := testinbox.NewSource(t, "sqlite")
			synctest.Test(t, func(t *testing.T) {
				in := newRig(t, testinbox.Open(t, "sqlite", source)).start(config)
				in.publish(event("a", 0), event("b", 0), event("a", 1))
				testkit.Must(t, in.ToQueues().PublishEach(t.Context(), queue, event("redrive", 0))[0])

				for range 4 {
					msg := in.next()
					select {
					case second := <-in.messages:
						t.Fatalf("%s runs beside %s", second.UUID, msg.UUID)
					case <-time.After(5 * time.Second):
					}
					msg.Ack()
				}
			})
		})
	}
}

func TestALaneWaitsWhileTheTableCannotBeRead(t *testing.T) {
	t.Parallel()
	pool := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	in := newRig(t, pool.DB).start(broker.SubscriberConfig{})
	in.publish(event("a", 0))
	in.retry(in.next(), time.Hour)

	pool.Fail("behind = 0 AND lane", errors.New("the disk is gone"))
	in.publish(event("a", 1), event("b", 0))
	testkit.Until(t, "Ready to fail", func() bool { return in.Ready() != nil })
	testkit.Says(t, in.Ready().Error(), "sekali_queued", "the disk is gone")

	pool.Set(faultdb.Faults{})
	in.expect("b-0").Ack()
}
