package brokertest

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func (h *harness) needsServer() {
	if h.config.Stop == nil || h.config.Start == nil {
		h.Skip("set Config.Stop and Config.Start to have the server restarted")
	}
}

// stopServer stops the server until start is called or the test ends.
func (h *harness) stopServer() (start func()) {
	start = sync.OnceFunc(h.config.Start)
	h.config.Stop()
	h.Cleanup(start)

	return start
}

// attempts records what the transport has said of messages that were published once each.
type attempts struct {
	h       *harness
	count   int
	refusal error
	results map[broker.Result][]*message.Message
}

// try publishes a letter as a redrive does, and an event. It reports whether both were confirmed.
func (a *attempts) try(limit time.Duration) bool {
	a.count++
	letter := message.NewMessage("letter-"+strconv.Itoa(a.count), nil)
	copyid.Mark(letter)
	event := message.NewMessage("event-"+strconv.Itoa(a.count), nil)

	redriven := a.publish(a.h.broker.ToQueues(), a.h.queue, letter, limit)

	return a.publish(a.h.broker.ToTopics(), a.h.topic, event, limit) && redriven
}

func (a *attempts) publish(p broker.Publisher, to string, msg *message.Message, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(a.h.Context(), limit)
	defer cancel()

	out := msg.Copy()
	copyid.Renew(out)
	err := p.PublishEach(ctx, to, out)[0]
	result := broker.ResultOf(err)
	if a.results[result] = append(a.results[result], msg); result == broker.Refused {
		a.refusal = err
	}

	return err == nil
}

// until tries until done. what is the failure if the time runs out first.
func (a *attempts) until(what string, limit time.Duration, done func(confirmed bool) bool) {
	a.h.Helper()
	for deadline := time.Now().Add(a.h.config.timeout()); ; time.Sleep(5 * pause) {
		result := make(chan bool, 1)
		go func() { result <- a.try(limit) }()
		confirmed, _ := await(a.h, "PublishEach to return after its context had ended", result)

		switch {
		case a.refusal != nil:
			a.h.Fatalf("an outage is a refusal, so the outbox would set good messages aside: %v", a.refusal)
		case done(confirmed):
			return
		case time.Now().After(deadline):
			a.h.Fatalf("%s within %s (Ready: %v)", what, a.h.config.timeout(), a.h.broker.Ready())
		}
	}
}

func redriveSurvivesAnOutage(h *harness) {
	const answer = time.Second

	h.needsServer()
	sub := h.subscribe(broker.SubscriberConfig{Concurrency: concurrency})
	a := &attempts{h: h, results: make(map[broker.Result][]*message.Message)}
	a.until("nothing was confirmed", 10*answer, func(confirmed bool) bool { return confirmed })

	// The server goes away between two publishes, or during one.
	stopping, stopped := context.WithCancel(h.Context())
	defer stopped()
	sending := make(chan struct{})
	go func() {
		defer close(sending)
		for ; stopping.Err() == nil && a.count < 100; time.Sleep(pause) {
			a.try(answer)
		}
	}()
	start := h.stopServer()
	stopped()
	await(h, "PublishEach to return after its context had ended", sending)

	a.until("Ready did not report the outage", answer, func(bool) bool { return h.broker.Ready() != nil })
	start()
	a.until("the publishers did not recover", 10*answer, func(confirmed bool) bool { return confirmed })

	arrived := sub.drain("what was confirmed around the outage, on the subscription from before it", a.results[broker.Confirmed]...)
	for _, msg := range a.results[broker.NotSent] {
		if slices.Contains(arrived, msg.UUID) {
			h.Fatalf("message %q was not sent, and has arrived: its result must be Unknown", msg.UUID)
		}
	}

	a.until("Ready did not report the recovery", 10*answer, func(bool) bool { return h.broker.Ready() == nil })
}
