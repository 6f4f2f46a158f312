package brokertest

import (
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// grouped returns n events of one group, as Topic.Group sends them.
func grouped(group string, n int) []*message.Message {
	msgs := numbered(group, n)
	for _, msg := range msgs {
		msg.Metadata[wire.HeaderGroup] = group
	}

	return msgs
}

// firstOfLane publishes and receives one event. It skips the test if the transport gives the event no lane.
func firstOfLane(h *harness, sub *subscription, event *message.Message) *message.Message {
	confirmed := h.send(h.broker.ToTopics(), h.topic, event)
	got := sub.expect(event.UUID, "the first message of a group")
	if deliveryOf(h, got).Lane == "" {
		got.Ack()
		confirmed()
		h.Skip("the transport sets no Delivery.Lane for a group")
	}

	return got
}

func groupsKeepTheirOrder(h *harness) {
	sub, events := h.subscribe(broker.SubscriberConfig{Concurrency: 8}), grouped("a", 6)
	first := firstOfLane(h, sub, events[0])
	h.send(h.broker.ToTopics(), h.topic, events[1:]...)()

	first.Nack()
	held := sub.hold(quiet)
	if len(held) != 1 || held[0].UUID != first.UUID {
		h.Fatalf("after a nack, %d messages of its lane are unsettled, first %q: want only %q", len(held), held[0].UUID, first.UUID)
	}

	sub.close()
	sub = h.subscribe(broker.SubscriberConfig{Concurrency: 8})
	for _, event := range events {
		sub.expect(event.UUID, "the next message of its lane, "+event.UUID).Ack()
	}
}

func groupWaitsBehindItsRetry(h *harness) {
	delayer, ok := broker.As[broker.Delayer](h.broker)
	if !ok {
		h.Skip("the transport is no broker.Delayer")
	}
	sub, events := h.subscribe(broker.SubscriberConfig{Concurrency: 8}), grouped("a", 4)

	first := firstOfLane(h, sub, events[0])
	h.must("delay", delayer.Delay(h.Context(), h.queue, first, time.Millisecond))
	first.Ack()
	retry := sub.expect(first.UUID, "the retry")

	h.send(h.broker.ToTopics(), h.topic, append(events[1:], grouped("b", 1)...)...)()
	sub.expect("b-0", "the message of another lane").Ack()

	retry.Ack()
	for _, event := range events[1:] {
		got := sub.expect(event.UUID, "the next message of its lane, "+event.UUID)
		h.sameAs(event, got)
		got.Ack()
	}
}
