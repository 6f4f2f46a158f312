package cli

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// write puts messages into the outbox, as a service does.
func (s *shop) write(topic string, events ...string) {
	s.t.Helper()
	o, err := outbox.Open(s.t.Context(), s.db, outbox.Config{AllowLossOnCrash: true, Logger: silent.Logger})
	if err != nil {
		s.t.Fatal(err)
	}
	tx, err := s.db.BeginTx(s.t.Context(), nil)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, event := range events {
		msg := message.NewMessage(event, []byte("{\"event\":\"\x1b[2J"+event+"\"}"))
		msg.Metadata.Set("shop\x1b[2J", "1\x1b[2J")
		if err := o.In(tx).Publish(topic, msg); err != nil {
			s.t.Fatal(err)
		}
	}
	if err := tx.Commit(); err != nil {
		s.t.Fatal(err)
	}
}

// aside returns the ids of the messages that were set aside, by their events.
func (s *shop) aside() map[string]string {
	s.t.Helper()
	ids := make(map[string]string)
	for _, line := range s.call("outbox", "list", "--json").wants(exitDone).lines() {
		if event, ok := line["event_id"].(string); ok {
			ids[event] = itoa(line["id"])
		}
	}
	return ids
}

// refused runs a relay until n messages are set aside.
func (d *desk) refused(n int) {
	d.t.Helper()
	p := d.spawn("outbox", "relay", "--unroutable-wait", "0")
	d.until("the broker refused them", func() bool { return len(d.aside()) == n })
	p.interrupt().wants(exitDone)
}

func TestOperatorsSeeATopicThatWaitsForAQueue(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newEmptyDesk(t, places[0])
	d.create("outbox")
	d.write("orders.shipped", "a")
	relay := d.spawn("outbox", "relay")

	const cause = `no queue takes "orders.shipped" yet`
	d.until("the topic is named", func() bool { return strings.Contains(d.call("outbox", "list").out, cause) })
	if status := strings.Join(strings.Fields(d.call("status").out), " "); !strings.Contains(status, cause) {
		t.Errorf("status does not name the topic: %s", status)
	}
	relay.interrupt().wants(exitDone)
}

func TestMessagesThatTheBrokerRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newEmptyDesk(t, p)
		d.create("outbox")
		d.call("outbox", "list").wants(exitDone, "No message is set aside", "Waiting to be sent: none", "No relay runs")
		const long = "0198c3a2-7b1c-7def-8a3b-5d2f1e0c9b8a"
		d.write("orders.shipped", long, "b", "c")
		d.write("mails", "d")
		d.call("outbox", "list").wants(exitDone, "Waiting to be sent: 4 messages, the oldest since 20")
		d.refused(4)

		d.terminal = true
		r := d.call("outbox", "list").wants(exitDone, long, "orders.shipped: no queue is bound for it", "Waiting to be sent: none")
		for line := range strings.Lines(r.both) {
			if utf8.RuneCountInString(line) > 81 {
				t.Errorf("a line is longer than a terminal: %s", line)
			}
		}
		d.terminal = false
		d.call("outbox", "list", "--topic", "mails").wants(exitDone, "mails: no queue")
		d.call("outbox", "list", "--limit", "1").wants(exitDone, "--limit 0 lists all")
		ids := d.aside()
		r = d.call("outbox", "show", ids["b"]).wants(exitDone, "orders.shipped", "NO_ROUTE", `shop\x1b[2J: 1\x1b[2J`, "Body (", "sekali outbox retry "+ids["b"])
		if strings.Contains(r.both, "\x1b") {
			t.Errorf("it changes the terminal: %q", r.both)
		}
		if body := d.call("outbox", "show", ids["b"], "--body").wants(exitDone).out; body != "{\"event\":\"\x1b[2Jb\"}" {
			t.Errorf("the body is %q", body)
		}

		d.call("outbox", "discard", ids["b"], "--why", "a test order").wants(exitDone, "1 message discarded.")
		d.call("outbox", "discard", ids["b"], "--why", "again").wants(exitFailed, "no message with the id "+ids["b"]+" is set aside")
		d.call("outbox", "discard", "--all", "--why", "x").wants(exitUsage, "This deletes 3 messages", "give --yes")
		d.declare("orders.shipped")
		d.call("outbox", "retry", "--topic", "orders.shipped", "--why", "the queue exists now").wants(exitDone, "2 messages retried.", "Next:")
		d.call("outbox", "retry", ids["d"]).wants(exitDone, "1 message retried.")
		d.refused(1)
		if n := d.depth("orders.shipped"); n != 2 {
			t.Errorf("the queue has %d messages, want 2", n)
		}
		d.call("outbox", "discard", "--all", "--why", "x", "--yes").wants(exitDone, "1 message discarded.")
		d.call("outbox", "retry", "--all").wants(exitDone, "No message was retried")
		d.call("actions").wants(exitDone, "ada", "outbox retry", "the queue exists now", "outbox discard", "a test order")
		d.call("explain", "b").wants(exitDone, "outbox discard", "to orders.shipped, which the broker refused", "no queue is bound")
	})
}

func TestDiscardingMessagesAsksFirst(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newEmptyDesk(t, places[0])
	d.create("outbox")
	d.write("nowhere", "a")
	d.refused(1)
	d.asks, d.answers = true, "n\n"
	d.call("outbox", "discard", d.aside()["a"], "--why", "x").wants(exitFailed, "This deletes 1 message", "[y/N]", "nothing was done")
	if len(d.aside()) != 1 {
		t.Error("it was deleted")
	}
}

func TestTheRelaySendsToExchanges(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newEmptyDesk(t, places[1])
	d.create("outbox")
	for _, use := range []struct{ exchange, kind, key, topic, flags string }{
		{"orders.paid", amqp.ExchangeFanout, "", "orders.paid", "--pubsub"},
		{"events", amqp.ExchangeTopic, "orders.*", "orders.sent", "--topic-exchange events"},
		{"shop", amqp.ExchangeTopic, "order.paid", "order.paid", "--exchange shop"},
		{"payments", amqp.ExchangeTopic, "card.refused", "card.refused@payments", "--exchange shop"},
	} {
		queue := "of." + use.exchange
		d.declare(queue)
		if err := d.channel.ExchangeDeclare(use.exchange, use.kind, true, false, false, false, nil); err != nil {
			t.Fatal(err)
		}
		if err := d.channel.QueueBind(queue, use.key, use.exchange, false, nil); err != nil {
			t.Fatal(err)
		}
		d.write(use.topic, "a", "b")
		p := d.spawn(append([]string{"outbox", "relay"}, strings.Fields(use.flags)...)...)
		d.until("they are sent", func() bool { return d.depth(queue) == 2 })
		p.interrupt().wants(exitDone, "sending messages from PostgreSQL at", "Sent 2 messages.")
	}
}

func TestTwoRelays(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[1])
	d.create("outbox")
	first := d.spawn("outbox", "relay")
	d.until("it sends", func() bool { return !strings.Contains(d.call("outbox", "list").out, "No relay runs") })
	d.call("outbox", "relay", "--amqp", testkit.NewVirtualHost(t)).wants(exitFailed, "another relay runs", "give all relays the same target")
	second := d.spawn("outbox", "relay")
	first.interrupt().wants(exitDone)
	d.write("orders.stock", "good-1")
	d.processed("good-1")
	second.interrupt().wants(exitDone, "Sent 1 message.")
}

func TestADatabaseWithoutOutbox(t *testing.T) {
	t.Parallel()
	everywhere(t, func(_ *testing.T, s *shop) {
		s.call("migrate", "--print").wants(exitDone, "CREATE TABLE IF NOT EXISTS sekali_outbox")
		s.call("outbox", "list").wants(exitDone, "No message is set aside: there is no table for an outbox in")
		s.call("outbox", "retry", "1").sentence(exitFailed, "there is no table sekali_outbox in", `run "sekali migrate --apply"`)
	})
}

func TestOutboxListSaysWhyTheRelayCannotSend(t *testing.T) {
	t.Parallel()
	s := &situation{desk: newEmptyDesk(t, places[0])}
	s.create("outbox")
	s.write("shipped", "a")
	s.relayFails("the queue is full")
	s.call("outbox", "list").wants(exitDone, `topic "shipped": the queue is full`)
}
