package brokertest

import (
	"bytes"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

func messagesArriveWhole(h *harness) {
	sub := h.subscribe(broker.SubscriberConfig{})

	for id, payload := range map[string][]byte{"empty": nil, "binary": bytes.Repeat([]byte{0, 0xff, '\n', 'a'}, 32<<10)} {
		sent := message.NewMessage(id, payload)
		sent.Metadata = message.Metadata{"event_id": "order:1", "Mixed-Case": "größe", "lines": "a\r\nb\\n", "number": "007"}
		confirmed := h.send(h.broker.ToTopics(), h.topic, sent)

		got := sub.expect(id, "the message "+id)
		h.sameAs(sent, got)
		if d := deliveryOf(h, got); d.Queue != h.queue || d.Broker != h.broker.Name() {
			h.Fatalf("the Delivery names queue %q of %q, want %q of %q", d.Queue, d.Broker, h.queue, h.broker.Name())
		}
		if got.Context().Value(valueKey{}) != h.topic {
			h.Fatalf("the context of a message lacks the values of Subscribe's")
		}

		got.Ack()
		confirmed()
	}

	h.must("ready", h.broker.Ready())
}

func nackedMessageComesAgain(h *harness) {
	sub := h.subscribe(broker.SubscriberConfig{})
	confirmed := h.event("1")

	sub.expect("1", "the message").Nack()
	sub.expect("1", "the nacked message").Nack()
	sub.expect("1", "the message that was nacked twice").Ack()
	confirmed()
}

func unsettledMessageComesAgain(h *harness) {
	sub := h.subscribe(broker.SubscriberConfig{})
	confirmed := h.event("1")

	abandoned := sub.expect("1", "the message")
	sub.close()
	await(h, "the end of an abandoned message's context", abandoned.Context().Done())

	h.subscribe(broker.SubscriberConfig{}).expect("1", "the message that was unsettled at Close").Ack()
	confirmed()
}

func handlerFinishesAfterStop(h *harness) {
	sub := h.subscribe(broker.SubscriberConfig{CloseTimeout: h.config.timeout()})
	confirmed := h.event("1")
	running := sub.expect("1", "the message")

	sub.cancel()
	stopping := deliveryOf(h, running).Stopping
	if stopping == nil {
		h.Fatalf("the Delivery has no Stopping, so a waiting message would hold up each shutdown")
	}
	await(h, "Delivery.Stopping to end", stopping.Done())

	select {
	case <-running.Context().Done():
		h.Fatalf("the context of a running handler ended before CloseTimeout")
	case <-sub.messages:
		h.Fatalf("the channel was closed, or delivered, before the running handler had finished")
	case <-time.After(quiet):
	}

	running.Ack()
	sub.expectEnd()
	confirmed()

	sub = h.subscribe(broker.SubscriberConfig{})
	confirmed = h.event("2")
	sub.expect("2", "the next one: an ack during the shutdown must count").Ack()
	confirmed()
}

func concurrencyIsLimited(h *harness) {
	atMost(h, 2, broker.SubscriberConfig{Concurrency: 2, Prefetch: 8})
}

func laneHasOneMessageAtATime(h *harness) {
	atMost(h, 1, broker.SubscriberConfig{Concurrency: 4, OrderBy: func(*message.Message) string { return "one lane" }})
}

// atMost holds messages for a while, and then acknowledges all.
func atMost(h *harness, limit int, c broker.SubscriberConfig) {
	sub := h.subscribe(c)
	missing := make(map[string]bool)
	for i := range limit + 2 {
		missing[strconv.Itoa(i)] = true
		h.event(strconv.Itoa(i))
	}

	held := []*message.Message{sub.next("the first message")}
	for waiting := true; waiting; {
		select {
		case msg := <-sub.messages:
			if held = append(held, msg); len(held) > limit {
				h.Fatalf("%d messages are unsettled, want at most %d", len(held), limit)
			}
		case <-time.After(quiet):
			waiting = false
		}
	}

	for len(missing) > 0 {
		if len(held) == 0 {
			held = append(held, sub.next("the other messages"))
		}
		delete(missing, held[0].UUID)
		held[0].Ack()
		held = held[1:]
	}
}

func queueOutlivesItsConnection(h *harness) {
	h.needsTwoConnections()
	first := h.connect("stock")
	h.subscribeOn(first, h.topic, broker.SubscriberConfig{}).close()
	h.must("close the broker", first.Close())

	h.event("1")()
	h.subscribeOn(h.connect("stock"), h.topic, broker.SubscriberConfig{}).
		expect("1", "the message that was published while no instance ran").Ack()
}
