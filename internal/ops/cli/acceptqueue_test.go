package cli

import (
	"net"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// registered returns the name that a queue of the desk's virtual host has in the registry.
func (d *desk) registered(queue string) string {
	return wire.QueueName(d.url[strings.LastIndex(d.url, "/")+1:], queue)
}

// schedule writes a timer.
func (s *shop) schedule(topic string, at time.Time) {
	s.t.Helper()
	s.create("outbox")
	box, err := outbox.Open(s.t.Context(), s.db, outbox.Config{AllowLossOnCrash: true, Logger: silent.Logger})
	testkit.Must(s.t, err)

	tx, err := s.db.BeginTx(s.t.Context(), nil)
	testkit.Must(s.t, err)
	testkit.Must(s.t, box.In(tx).PublishAt(at, "", topic, message.NewMessage("timer", []byte("x"))))
	testkit.Must(s.t, tx.Commit())
}

func TestWhatAnOutboxHasForTheOldQueueReachesTheNewOne(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newDesk(t, p)
		d.stop()
		d.declare("late")
		d.schedule(d.queue, time.Now())
		d.write(d.queue, "unsent")
		d.write("other", "not ours")
		retry := message.NewMessage("retry", []byte("x"))
		retry.Metadata.Set(wire.HeaderQueue, d.queue)
		d.retryAsTimer(d.queue, retry, 0)

		accept := []string{"inbox", "accept-queue", d.queue, d.registered("late"), "--why", "renamed"}
		d.follow(d.call(accept...).wants(exitFailed, "2 unsent messages (1 scheduled, 1 waiting"), "outbox move orders.stock late").
			wants(exitDone, "2 messages moved")
		d.call(accept...).wants(exitDone, "1 message for the old queue moved")
		d.call("actions").wants(exitDone, "outbox move", "orders.stock -> late")

		relay := d.spawn("outbox", "relay")
		d.until("all three arrive", func() bool { return d.depth("late") == 3 })
		relay.interrupt()
		if n := d.depth(d.queue); n != 0 {
			t.Errorf("the old queue has %d messages", n)
		}
	})
}

func TestAcceptingAQueueFindsTheTimersOfItsTopicInOtherDatabases(t *testing.T) {
	t.Parallel()
	s, producer := newShop(t, places[0]), newShop(t, places[0])
	producer.schedule("orders.due", time.Now().Add(time.Hour))
	accept := func(from, to string, more ...string) result {
		t.Helper()
		c := inbox.Consumer{Name: from + to, Service: "shop", Queue: from, KeyRule: "header:event_id"}
		testkit.Must(t, s.box.Register(t.Context(), c))
		defer func() {
			_, err := s.box.Change(t.Context(), c.Name, inbox.Change{Queue: new("gone")}, inbox.Note{Who: "ada", Why: "x"})
			testkit.Must(t, err)
		}()
		return s.call(append([]string{"inbox", "accept-queue", c.Name, to, "--why", "x", "--db", producer.dsn}, more...)...)
	}

	for _, queue := range []string{
		"orders.due", "orders.due_shop", "shop.orders.*@events", "/nats/orders.due.shop", "/activemq/Consumer.shop.VirtualTopic.orders.due",
	} {
		accept(queue, "late").wants(exitFailed, "1 scheduled", "sekali outbox move orders.due")
		host := wire.ParseQueueID(queue).Host
		accept(queue, wire.QueueName(host, "shop.orders.due@other")).wants(exitDone) // the topic stays
	}
	accept("orders.due", "later", "--leave-behind").wants(exitDone, "warning", "1 scheduled")

	s.register("orders.due_shop")
	accept("shop.#@events", "late").wants(exitFailed, "another consumer reads that topic")
}

func TestAcceptingAQueueSaysWhatIsLeftInTheOldRetryQueues(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	retry, stop := d.retried()
	accept := func(c caller, queue string) result {
		return c.call("inbox", "accept-queue", d.queue, queue, "--why", "x")
	}
	blind := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + d.dsn, "SEKALI_WHO=ada"}}

	accept(d.caller, "/activemq/orders").wants(exitDone, retry, "keep the old version running")
	d.until("its first heartbeat", func() bool { return strings.Contains(blind.call("status", "--json").both, `"state":"running"`) })
	accept(blind, d.registered(d.queue)).wants(exitDone)
	stop()
	accept(d.caller, "/activemq/orders").wants(exitFailed, "1 in its retry queues", retry)
	accept(blind, "/activemq/orders").wants(exitFailed, "was not counted", "orders.stock.retry.*", "--leave-behind")
	accept(blind, d.registered("v2")).wants(exitDone, "was not counted") // on the same broker
}

func TestStatusDoesNotDenyTheRetriesOfAFormerQueue(t *testing.T) {
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	_, stop := d.retried()
	for _, key := range []string{"retry-2", "retry-3", "retry-4", "retry-5"} {
		d.publish(d.queue, key, "x")
	}
	d.until("they wait", func() bool { return d.depth(d.queue+".retry.1h") == 5 })
	stop()

	d.declare("v2")
	d.call("inbox", "accept-queue", d.queue, d.registered("v2"), "--leave-behind", "--why", "x").wants(exitDone)
	_, err := d.start("v2")
	testkit.Must(t, err)
	r := d.call("status").wants(exitLeft, "Failures: ", "The last failure was at", "retry queues of its former queue",
		`begin with "orders.stock.retry."`, "pause its consumer, which is named orders.stock: sekali pause orders.stock")
	if strings.Contains(r.both, "Nothing waits") {
		t.Error(r.both)
	}

	r.wants(exitLeft, "sekali dlq collect QUEUE --until-empty")
	d.call("dlq", "collect", d.queue+".retry.1h", "--until-empty", "--yes").wants(exitDone)
	if n := d.count(); n != 5 {
		t.Errorf("the advice has led to %d dead letters, want 5", n)
	}
}

func TestDeadLettersFollowTheirConsumerToAnotherVirtualHost(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	d.stop()
	d.fix()
	edit := func(to string) result { return d.call("dlq", "edit", "--queue", d.queue, "--to", to, "--why", "moved") }

	d.url = testkit.NewVirtualHost(t)
	d.call("inbox", "accept-queue", d.queue, d.registered(d.queue), "--why", "moved").wants(exitDone)
	_, err := d.start(d.queue)
	testkit.Must(t, err)

	edit(d.queue).wants(exitFailed, `name the queue as "`+d.registered(d.queue))
	edit(d.registered(d.queue)).wants(exitDone, "1 letter edited", "redrive --queue orders.stock ")
	d.call("dlq", "redrive", "--queue", d.queue, "--accept-unknown", "--why", "moved", "--amqp", d.url).wants(exitDone, "1 sent")
	d.processed("order-1")
}

func TestAMoveToAnotherVirtualHostCountsInTheOldOne(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.stop()
	old := d.registered(d.queue)
	newURL := testkit.NewVirtualHost(t)
	blind := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + d.dsn, "SEKALI_WHO=ada"}}
	accept := func(host string, more ...string) result {
		t.Helper()
		r := blind.call(append([]string{"inbox", "accept-queue", d.queue, wire.QueueName(host, d.queue), "--why", "x", "--yes"}, more...)...)
		_, err := d.box.Change(t.Context(), d.queue, inbox.Change{Queue: &old}, inbox.Note{Who: "ada", Why: "back"})
		testkit.Must(t, err)
		return r
	}
	host := path.Base(newURL)
	testkit.Declare(t, testkit.Channel(t, newURL), nil, d.queue)

	if r := accept(host, "--broker", newURL).wants(exitDone); strings.Contains(r.both, "warning") {
		t.Error(r.both)
	}
	d.publish(d.queue, "left", "x")
	d.until("it waits", func() bool { return d.depth(d.queue) == 1 })
	accept(host, "--broker", newURL).wants(exitFailed, "has 1 message")

	accept(host).wants(exitDone, "was not counted")
	accept(host, "--broker", testkit.NewUser(t, newURL, ".*", ".*", ".*")).wants(exitDone, "was not counted")
	accept("kafka").wants(exitFailed, "was not counted")

	silent, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	defer silent.Close()
	go func() {
		for conn, err := silent.Accept(); err == nil; conn, err = silent.Accept() {
			conn.Close()
		}
	}()
	accept(host, "--broker", "amqp://ada:secret@"+silent.Addr().String()+"/"+host).wants(exitFailed, "was not counted")
}
