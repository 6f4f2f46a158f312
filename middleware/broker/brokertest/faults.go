package brokertest

import (
	"slices"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// backlog is the number of messages in the queue of a consumer that fails.
	backlog = 20
	// concurrency of that consumer.
	concurrency = 4
	// linger lets a client send the acks that it collects. Kafka's do so once a second.
	linger = 1200 * time.Millisecond
)

func killedConsumerLosesNothing(h *harness) {
	h.needsProcesses()
	killAfter(h, linger)
}

func pausedConsumerIsKilled(h *harness) {
	pause := h.longPause()
	h.needsProcesses()
	killAfter(h, pause)
}

func killAfter(h *harness, d time.Duration) {
	h.subscribe(broker.SubscriberConfig{}).close()
	sent := numbered("event", backlog)
	h.send(h.broker.ToTopics(), h.topic, sent...)()

	held, acked := h.killConsumer(d)
	left := slices.DeleteFunc(sent, func(msg *message.Message) bool { return slices.Contains(acked, msg.UUID) })
	sub := h.subscribe(broker.SubscriberConfig{Concurrency: concurrency})
	sub.drain("what the killed consumer had not acked", left...)

	if c, ok := broker.As[broker.Capable](h.broker); ok && c.Capabilities().Redeliveries && !slices.Contains(sub.flagged, held) {
		h.Fatalf("a message of the killed consumer lacks Delivery.Redelivered: " +
			"set it, or remove Capabilities.Redeliveries")
	}
}

// longPause returns a time in which the broker gives up waiting for an ack.
func (h *harness) longPause() time.Duration {
	if h.config.AckTimeout <= 0 {
		h.Skip("set Config.AckTimeout to have a consumer hold its messages for longer than that")
	}

	return 2*h.config.AckTimeout + quiet
}

func pausedConsumerNacks(h *harness) {
	pauseAnd(h, func(sub *subscription, held []*message.Message) *subscription {
		for _, msg := range held {
			msg.Nack()
		}
		return sub
	})
}

func pausedConsumerIsClosed(h *harness) {
	pauseAnd(h, func(sub *subscription, _ []*message.Message) *subscription {
		sub.close()
		return h.subscribe(broker.SubscriberConfig{Concurrency: concurrency})
	})
}

// pauseAnd holds messages as an open circuit breaker does. end returns the subscription that must then get them all.
func pauseAnd(h *harness, end func(sub *subscription, held []*message.Message) *subscription) {
	pause := h.longPause()
	sub, sent := h.subscribe(broker.SubscriberConfig{Concurrency: concurrency}), numbered("event", backlog)
	confirmed := h.send(h.broker.ToTopics(), h.topic, sent...)

	end(sub, sub.hold(pause)).drain("what the paused consumer had not acked", sent...)
	confirmed()
}

func restartedConsumerKeepsItsPlace(h *harness) {
	keepsThePlace(h, func(first broker.Broker, sub *subscription) {
		sub.close()
		h.must("close the broker", first.Close())
	})
}

func restartedServerKeepsThePlace(h *harness) {
	h.needsServer()
	keepsThePlace(h, func(first broker.Broker, sub *subscription) {
		h.stopServer()()
		_, _ = sub.subscriber.Close(), first.Close() // they have lost their connection
	})
}

// keepsThePlace restarts something while a consumer has acked some messages and holds others. restart ends the consumer.
func keepsThePlace(h *harness, restart func(first broker.Broker, sub *subscription)) {
	const old, mayRepeat = 30, 15

	h.needsTwoConnections()
	send := func(name string, n int) []*message.Message {
		events, retries := numbered(name+"-event", n), numbered(name+"-retry", n)
		h.send(h.broker.ToTopics(), h.topic, events...)()
		h.send(h.broker.ToQueues(), h.queue, retries...)()
		return append(events, retries...)
	}

	first, c := h.connect("stock"), broker.SubscriberConfig{Concurrency: concurrency}
	sub := h.subscribeOn(first, h.topic, c)
	sub.drain("the first messages", send("acked", old)...)
	due := send("unacked", concurrency)
	sub.hold(linger)

	restart(first, sub)
	due = append(due, send("meanwhile", 2)...)

	again := h.subscribeOn(h.connect("stock"), h.topic, c).drain("what was unacked at the restart, or published after it", due...)
	if again = slices.DeleteFunc(again, func(id string) bool { return !strings.HasPrefix(id, "acked") }); len(again) > mayRepeat {
		h.Fatalf("%d of %d acked messages came again after the restart: the consumer has lost its place", len(again), 2*old)
	}
}
