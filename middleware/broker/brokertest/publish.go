package brokertest

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func namesAreStable(h *harness) {
	again, dead := h.connect("stock"), h.broker.DeadLetterQueues(h.queue)

	switch name := h.broker.Name(); {
	case name != again.Name() || len(name) > 255:
		h.Fatalf("two connections have the names %q and %q: want the same one, of at most 255 bytes", name, again.Name())
	case h.queue == "" || h.queue != again.Queue(h.topic):
		h.Fatalf("two instances have the queues %q and %q: want the same one", h.queue, again.Queue(h.topic))
	case h.queue == h.broker.Queue(h.topic+"2"):
		h.Fatalf("two topics share the queue %q", h.queue)
	case len(dead) == 0 || slices.Contains(dead, "") || slices.Contains(dead, h.queue):
		h.Fatalf("the dead letter queues of %q are %q: want at least one other queue", h.queue, dead)
	}
}

// copyOf makes a retry or dead letter as the stack does. Each publish gives it a new UUID, see repeat.
func copyOf(msg *message.Message, attempt string) *message.Message {
	c := letter.Copy(msg)
	c.SetContext(context.WithoutCancel(msg.Context()))
	c.Metadata[wire.HeaderAttempt] = attempt

	return c
}

// essence returns a copy with the metadata that the test sent, and that which gives a message its key. Whatever else a
// transport has added may differ in the next delivery.
func essence(c *message.Message, sent ...string) *message.Message {
	want := c.Copy()
	maps.DeleteFunc(want.Metadata, func(name, _ string) bool {
		return !slices.Contains(sent, name) && !slices.Contains([]string{"JMSMessageID", "amqp-message-id"}, name) &&
			name != wire.HeaderAttempt && name != wire.HeaderLastError && name != wire.HeaderHistory
	})

	return want
}

func copiesReachTheirQueues(h *harness) {
	work := h.subscribe(broker.SubscriberConfig{})
	deadQueue := h.broker.DeadLetterQueues(h.queue)[0]
	dead := h.subscribeOn(h.broker, deadQueue, broker.SubscriberConfig{Queues: true})

	confirmed := h.event("1")
	got := work.expect("1", "the message")
	for _, step := range []struct {
		attempt, what, queue string
		sub                  *subscription
	}{
		{"1", "the retry", h.queue, work},
		{"1", "the same retry again", h.queue, work},
		{"2", "the dead letter", deadQueue, dead},
		{"0", "the redrive", h.queue, work},
	} {
		sent := copyOf(got, step.attempt)
		got.Ack()
		confirmed()

		confirmed = h.send(h.broker.ToQueues(), step.queue, sent)
		got = step.sub.expect("1", step.what+", which has the UUID of its original")
		h.sameAs(essence(sent), got)
		if d := deliveryOf(h, got); d.Queue != step.queue {
			h.Fatalf("the Delivery of %s names queue %q, want %q", step.what, d.Queue, step.queue)
		}
	}
	got.Ack()
	confirmed()
}

func topicWithoutQueueLosesNothing(h *harness) {
	ctx, cancel := context.WithTimeout(h.Context(), h.config.timeout())
	defer cancel()

	switch err := repeat(ctx, h.broker.ToTopics(), h.topic, message.NewMessage("1", nil)); broker.ResultOf(err) {
	case broker.Refused:
	case broker.Confirmed:
		h.subscribe(broker.SubscriberConfig{}).expect("1", "the message that was confirmed before its queue existed").Ack()
	default:
		h.Fatalf("a message without a queue is neither confirmed nor refused, so the outbox never gets past it: %v", err)
	}
}

func publishEndsWithItsContext(h *harness) {
	sub := h.subscribe(broker.SubscriberConfig{})
	ended, cancel := context.WithCancel(h.Context())
	cancel()

	sent, results := numbered("event", 2), make(chan []error, 1)
	go func() {
		results <- h.broker.ToTopics().PublishEach(ended, h.topic, sent...)
	}()
	errs, _ := await(h, "PublishEach to return after its context had ended", results)
	if len(errs) != 2 {
		h.Fatalf("%d results for 2 messages", len(errs))
	}

	var confirmed []*message.Message
	for i, err := range errs {
		switch broker.ResultOf(err) {
		case broker.Confirmed:
			confirmed = append(confirmed, sent[i])
		case broker.Refused:
			h.Fatalf("an ended context is a refusal, so the outbox would set a good message aside: %v", err)
		default:
		}
	}
	if len(confirmed) > 0 {
		sub.drain("the messages that were confirmed", confirmed...)
	}
}

func closedBrokerConfirmsNothing(h *harness) {
	h.subscribe(broker.SubscriberConfig{}).close()
	publishers := []broker.Publisher{h.broker.ToTopics(), h.broker.ToQueues()}
	h.must("close the broker", h.broker.Close())

	ctx, cancel := context.WithTimeout(h.Context(), h.config.timeout())
	defer cancel()
	for i, to := range []string{h.topic, h.queue} {
		err := errors.Join(publishers[i].PublishEach(ctx, to, message.NewMessage("1", nil))...)
		if result := broker.ResultOf(err); result != broker.NotSent || !errors.Is(err, broker.ErrClosed) {
			h.Fatalf("a publish after Close is %s (%v): want not sent, with ErrClosed", result, err)
		}
	}
}

func eachServiceHasItsOwnQueue(h *harness) {
	h.needsTwoConnections()
	other := h.connect("mail")
	if other.Queue(h.topic) == h.queue {
		h.Skip("the services share the queue of a topic")
	}
	stock, mail := h.subscribe(broker.SubscriberConfig{}), h.subscribeOn(other, h.topic, broker.SubscriberConfig{})

	h.send(h.broker.ToQueues(), h.queue, message.NewMessage("retry", nil))()
	stock.expect("retry", "the retry").Ack()

	h.event("event")()
	stock.expect("event", "the event").Ack()
	mail.expect("event", "the event: a service must not get the retries of another").Ack()
}
