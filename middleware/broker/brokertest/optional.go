package brokertest

import (
	"errors"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func delayedMessageWaits(h *harness) {
	delayer, ok := broker.As[broker.Delayer](h.broker)
	if !ok {
		h.Skip("the transport is no broker.Delayer")
	}
	sub := h.subscribe(broker.SubscriberConfig{})

	const delay = 2 * time.Second
	sent := message.NewMessage("1", []byte("body"))
	sent.Metadata["sekali-attempt"] = "1"
	began := time.Now()
	h.must("delay", delayer.Delay(h.Context(), h.queue, sent, delay))

	got := sub.expect("1", "the delayed message")
	if took := time.Since(began); took < delay*9/10 { // the broker has a clock of its own
		h.Fatalf("a message that was delayed by %s came after %s", delay, took)
	}
	h.sameAs(sent, got)
	got.Ack()
}

func countsAreTrue(h *harness) {
	counter, ok := broker.As[broker.Counter](h.broker)
	if !ok {
		h.Skip("the transport is no broker.Counter")
	}
	expect := func(want broker.Count) {
		h.Helper()
		for deadline := time.Now().Add(h.config.timeout()); ; time.Sleep(pause) {
			got, err := counter.Count(h.Context(), h.queue)
			if err == nil && got == want {
				return
			}
			if errors.Is(err, errors.ErrUnsupported) {
				h.Skip("this broker cannot count")
			}
			if time.Now().After(deadline) {
				h.Fatalf("the count is %+v (%v), want %+v", got, err, want)
			}
		}
	}

	expect(broker.Count{Missing: true})
	expect(broker.Count{Missing: true}) // counting has not created it

	sub := h.subscribe(broker.SubscriberConfig{})
	expect(broker.Count{Consumers: 1})
	sub.close()

	h.event("1")()
	h.event("2")()
	expect(broker.Count{Waiting: 2})
}

func onlyEventsExpire(h *harness) {
	if c, ok := broker.As[broker.Capable](h.broker); !ok || !c.Capabilities().Expiration {
		h.Skip("the transport has no Capabilities.Expiration")
	}
	h.needsTwoConnections()
	h.subscribe(broker.SubscriberConfig{}).close()

	expired, retry, fresh := message.NewMessage("expired", nil), message.NewMessage("retry", nil), message.NewMessage("fresh", nil)
	expired.Metadata[wire.HeaderSendExpiration], retry.Metadata[wire.HeaderSendExpiration] = "50", "50"
	fresh.Metadata[wire.HeaderSendExpiration] = "3600000"
	h.send(h.broker.ToTopics(), h.topic, expired, fresh)()
	h.send(h.broker.ToQueues(), h.queue, retry)()
	time.Sleep(linger)

	if slices.Contains(h.subscribe(broker.SubscriberConfig{}).drain("the messages that must not expire", retry, fresh), expired.UUID) {
		h.Fatalf("an event was delivered %s after its expiration", linger)
	}
}

func selectorsShareAQueue(h *harness) {
	if c, ok := broker.As[broker.Capable](h.broker); !ok || !c.Capabilities().Selectors {
		h.Skip("the transport has no Capabilities.Selectors")
	}
	h.needsTwoConnections()
	neighbour := h.connect("mail")
	if neighbour.Queue(h.topic) != h.queue {
		h.Skip("each service has its own queue")
	}

	ours := h.subscribe(broker.SubscriberConfig{Selector: "kind = 'paid'"})
	refund, paid := message.NewMessage("refund", nil), message.NewMessage("paid", nil)
	refund.Metadata["kind"], paid.Metadata["kind"] = "refund", "paid"
	h.send(h.broker.ToTopics(), h.topic, refund, paid)()
	got := ours.expect("paid", "the selected message")
	edited := got.Copy()
	got.Ack()

	theirs := h.subscribeOn(neighbour, h.topic, broker.SubscriberConfig{Selector: "kind IS NULL OR kind <> 'paid'"})
	theirs.expect("refund", "the message that the first selector has left").Ack()

	edited.UUID, edited.Metadata["kind"] = "edited", "refund"
	confirmed := h.send(h.broker.ToQueues(), h.queue, edited)
	ours.expect("edited", "a copy that no longer matches the selector").Ack()
	confirmed()

	invalid, err := h.broker.Subscriber(broker.SubscriberConfig{Selector: "kind = = 'paid'"})
	if err == nil {
		_, err = invalid.Subscribe(h.Context(), h.topic)
		h.must("close the subscriber", invalid.Close())
	}
	if err == nil {
		h.Fatalf("an invalid selector was accepted")
	}
}
