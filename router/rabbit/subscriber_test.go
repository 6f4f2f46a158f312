package rabbit_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestMessageArrivesAndIsAcked(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	pub, sub := r.publisher(rabbit.PublisherConfig{}), r.subscriber(rabbit.SubscriberConfig{})
	out := message.NewMessage("u1", []byte("hello"))
	out.Metadata["colour"] = "red"
	r.must(pub.Publish(q, out))

	msg := r.receive(r.subscribe(sub, q))
	if !msg.Equals(want(out, map[string]string{wire.MetadataMessageID: "u1", rabbit.MetadataRoutingKey: q}, msg)) {
		t.Errorf("got %q %v %q", msg.UUID, msg.Metadata, msg.Payload)
	}
	if d, _ := inbound.AMQPOf(msg.Context()); d.Queue != q || "/"+d.VirtualHost != "/"+r.vhost() {
		t.Errorf("the delivery in the context is from %q in %q, want %q in %q", d.Queue, d.VirtualHost, q, r.vhost())
	}
	msg.Ack()
	r.must(sub.Close())
	if n := r.ready(q); n != 0 {
		t.Errorf("%d messages are left after the ack", n)
	}
	if s := sub.Stats(); s.Acked != 1 || s.Late != 0 {
		t.Errorf("stats: %+v", s)
	}
}

// want returns the message as its receiver sees it.
func want(sent *message.Message, more map[string]string, got *message.Message) *message.Message {
	w := sent.Copy()
	maps.Copy(w.Metadata, more)
	for _, k := range []string{wire.MetadataTimestamp, wire.MetadataDeliveryMode} {
		w.Metadata[k] = got.Metadata[k]
	}
	return w
}

func TestConcurrencyIsTheNumberOfUnsettledMessages(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	for i := range 10 {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i)})
	}
	sub := r.subscriber(rabbit.SubscriberConfig{Concurrency: 3})
	msgs := r.subscribe(sub, q)
	held := []*message.Message{r.receive(msgs), r.receive(msgs), r.receive(msgs)}
	select {
	case <-msgs:
		t.Fatal("a fourth message was delivered while three are unsettled")
	case <-time.After(300 * time.Millisecond):
	}
	held[1].Ack()
	r.receive(msgs).Ack()
	for _, m := range held {
		m.Ack()
	}
	for range 6 {
		r.receive(msgs).Ack()
	}
}

func TestOneAtATimeKeepsTheQueuesOrder(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	for i := range 50 {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i)})
	}
	msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{RequeueDelay: time.Millisecond}), q)
	nacked := false
	for i := 0; i < 50; i++ {
		msg := r.receive(msgs)
		if msg.UUID != fmt.Sprint(i) {
			t.Fatalf("message %q came in place of %d", msg.UUID, i)
		}
		if i == 20 && !nacked {
			nacked = true
			msg.Nack()
			i--
			continue
		}
		msg.Ack()
	}
}

func TestMessagesOfOneLaneRunOneAfterTheOther(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	const n = 60
	for i := range n {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i), Headers: amqp.Table{"lane": fmt.Sprint(i % 3)}})
	}
	msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{
		Concurrency: 3, Prefetch: 30,
		OrderBy: func(m *message.Message) string { return m.Metadata["lane"] },
	}), q)
	next, held := map[string]int{"0": 0, "1": 1, "2": 2}, map[string]bool{}
	for range n / 3 {
		batch := []*message.Message{r.receive(msgs), r.receive(msgs), r.receive(msgs)}
		clear(held)
		for _, m := range batch {
			lane := m.Metadata["lane"]
			if held[lane] {
				t.Fatalf("two messages of lane %s at once", lane)
			}
			held[lane] = true
			if m.UUID != fmt.Sprint(next[lane]) {
				t.Fatalf("lane %s: message %s came in place of %d", lane, m.UUID, next[lane])
			}
			next[lane] += 3
		}
		for _, m := range batch {
			m.Ack()
		}
	}
}

func TestNackedMessageComesBackWithoutAHotLoop(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			r := newRig(t)
			q := r.queue(amqp.Table{"x-queue-type": kind})
			r.send(q, amqp.Publishing{MessageId: "bad"})
			sub := r.subscriber(rabbit.SubscriberConfig{Concurrency: 4})
			msgs := r.subscribe(sub, q)
			began := time.Now()
			for tries := 1; tries <= 3 || time.Since(began) < 2*time.Second; tries++ {
				r.receive(msgs).Nack()
				if took := time.Since(began); tries > 10 && took < 2*time.Second {
					t.Fatalf("%d tries in %s: want a handful", tries, took)
				}
			}
			r.must(sub.Close())
			r.eventually("the nacked message is in the queue", func() bool { return r.ready(q) == 1 })
		})
	}
}

func TestStrangeMessagesReachTheHandlerOnce(t *testing.T) {
	t.Parallel()
	death := []any{amqp.Table{"count": int64(1), "reason": "rejected", "queue": "q", "time": time.Unix(1700000000, 0), "exchange": "", "routing-keys": []any{"q"}}}
	headers := map[string]amqp.Table{
		"none":         nil,
		"int":          {"h": int32(7)},
		"bool":         {"h": true},
		"nil":          {"h": nil},
		"time":         {"h": time.Unix(1700000000, 0)},
		"float":        {"h": 1.5},
		"decimal":      {"h": amqp.Decimal{Scale: 2, Value: -5}},
		"bytes":        {"h": []byte{0xff, 0x00}},
		"small ints":   {"a": int8(-1), "b": uint8(200), "c": int16(-3), "d": uint16(4), "e": uint32(5), "f": int64(1) << 40},
		"nested table": {"h": amqp.Table{"deeper": amqp.Table{"list": []any{int64(1), "x", amqp.Table{"k": nil}}}}},
		"x-death":      {"x-death": death, "x-first-death-queue": "q"},
		"uuid a table": {rabbit.UUIDHeader: amqp.Table{"a": "b"}},
		"uuid an int":  {rabbit.UUIDHeader: int64(5)},
		"uuid empty":   {rabbit.UUIDHeader: ""},
		"empty name":   {"": "x"},
	}
	r := newRig(t)
	q := r.queue(nil)
	sub := r.subscriber(rabbit.SubscriberConfig{})
	msgs := r.subscribe(sub, q)
	for name, table := range headers {
		r.send(q, amqp.Publishing{MessageId: "id", Headers: table, Body: []byte(name)})
		msg := r.receive(msgs)
		if string(msg.Payload) != name || msg.UUID != "id" {
			t.Fatalf("%s: got %q with UUID %q", name, msg.Payload, msg.UUID)
		}
		d, ok := inbound.AMQPOf(msg.Context())
		if !ok || len(d.Headers) != len(table) {
			t.Errorf("%s: delivery in the context has headers %v, want those of %v", name, d.Headers, table)
		}
		msg.Ack()
	}
	long := strings.Repeat("m", 255)
	r.send(q, amqp.Publishing{MessageId: long})
	msg := r.receive(msgs)
	if msg.UUID != long || len(msg.Payload) != 0 {
		t.Errorf("message-id of 255 bytes and empty body: got %d bytes, payload %q", len(msg.UUID), msg.Payload)
	}
	msg.Ack()
	r.send(q, amqp.Publishing{Body: []byte("anonymous")})
	if msg = r.receive(msgs); msg.UUID != "" {
		t.Errorf("UUID %q was invented", msg.UUID)
	}
	msg.Ack()
	r.must(sub.Close())
	if s := sub.Stats(); s.Delivered != int64(len(headers))+2 || s.Requeued != 0 {
		t.Errorf("each message must come once: %+v", s)
	}
}

func TestDeletedQueueGivesNoEmptyMessageAndNoHotLoop(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	sub := r.subscriber(rabbit.SubscriberConfig{Concurrency: 4})
	msgs := r.subscribe(sub, q)
	began := time.Now()
	_, err := r.raw.QueueDelete(q, false, false, false)
	r.must(err)
	r.eventually("the missing queue is named in the log", func() bool { return r.log.Count("cannot consume, trying again") > 0 })
	if text := r.log.String(); !strings.Contains(text, q) || !strings.Contains(text, rabbit.ErrNoQueue.Error()) {
		t.Errorf("the log does not say what to do:\n%s", text)
	}
	select {
	case m := <-msgs:
		t.Fatalf("an empty message was delivered: %+v", m)
	case <-time.After(2 * time.Second):
	}
	if n := r.log.Count("cannot consume"); float64(n) > 7.5*time.Since(began).Seconds() {
		t.Errorf("%d tries in %s", n, time.Since(began))
	}
	r.declare(q, nil)
	r.send(q, amqp.Publishing{MessageId: "after"})
	msg := r.receive(msgs)
	if msg.UUID != "after" {
		t.Errorf("got %q", msg.UUID)
	}
	msg.Ack()
}

func TestMissingQueueIsAnErrorOfSubscribe(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	sub := r.subscriber(rabbit.SubscriberConfig{})
	_, err := sub.Subscribe(context.Background(), "nowhere")
	if !errors.Is(err, rabbit.ErrNoQueue) || !strings.Contains(err.Error(), `"nowhere"`) {
		t.Errorf("got %v", err)
	}
}

func TestLateAcksAfterALostConnectionDoNothing(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	for i := range 3 {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i)})
	}
	sub := r.subscriber(rabbit.SubscriberConfig{Concurrency: 9, Prefetch: 9})
	msgs := r.subscribe(sub, q)
	var old []*message.Message
	for range 3 {
		old = append(old, r.receive(msgs))
	}
	r.cut(rabbit.Consume)
	r.eventually("the loss is noticed", func() bool { return r.log.Count("consumer lost") > 0 })
	for i := range 3 {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(3 + i)})
	}
	// The three come again on the new channel, and three more. They stay unsettled, and have
	// the delivery tags of the old ones.
	var again []*message.Message
	for range 5 {
		again = append(again, r.receive(msgs))
	}
	for _, m := range old {
		m.Ack()
	}
	again = append(again, r.receive(msgs))
	r.eventually("the late acks are counted", func() bool { return sub.Stats().Late == 3 })
	seen := map[string]bool{}
	for _, m := range again {
		seen[m.UUID] = true
	}
	if len(seen) != 6 {
		t.Fatalf("redelivered %v, want all six", seen)
	}
	for _, m := range again {
		m.Nack()
	}
	r.must(sub.Close())
	if n := r.back(q, 6); n != 6 {
		t.Errorf("%d messages are in the queue: a late ack has settled another delivery", n)
	}
}

func TestSuspiciousDeliveriesRunAlone(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	for i := range 4 {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint("old", i)})
	}
	// A reader dies with four messages.
	ch := r.channel()
	for range 4 {
		_, _, err := ch.Get(q, false)
		r.must(err)
	}
	r.must(ch.Close())
	r.eventually("the four are in the queue again", func() bool { return r.ready(q) == 4 })
	for i := range 12 {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint("new", i)})
	}
	sub := r.subscriber(rabbit.SubscriberConfig{Concurrency: 6})
	msgs := r.subscribe(sub, q)
	for i := range 4 {
		msg := r.receive(msgs)
		if msg.UUID != fmt.Sprint("old", i) {
			t.Fatalf("got %q", msg.UUID)
		}
		if n := r.ready(q); n != 15-i {
			t.Errorf("%d messages wait in the queue, want all other %d", n, 15-i)
		}
		select {
		case other := <-msgs:
			t.Fatalf("%q was delivered beside a suspicious one", other.UUID)
		case <-time.After(100 * time.Millisecond):
		}
		msg.Ack()
	}
	var held []*message.Message
	for range 6 {
		held = append(held, r.receive(msgs))
	}
	for _, m := range held {
		m.Ack()
	}
	for range 6 {
		r.receive(msgs).Ack()
	}
	r.must(sub.Close())
	if s := sub.Stats(); s.Delivered != 16 || s.Late != 0 || s.Reopened != 0 {
		t.Errorf("stats %+v", s)
	}
}
