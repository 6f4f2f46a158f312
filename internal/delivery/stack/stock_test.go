package stack_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/components/fanin"
	"github.com/ThreeDotsLabs/watermill/components/forwarder"
	"github.com/ThreeDotsLabs/watermill/components/requeuer"
	"github.com/ThreeDotsLabs/watermill/message"
	mill "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	"github.com/sony/gobreaker"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// oneKey is a Deduplicator's memory without the goroutine of Watermill's.
type oneKey struct{ seen atomic.Bool }

func (k *oneKey) IsDuplicate(context.Context, string) (bool, error) { return k.seen.Swap(true), nil }

// The handler writes, and fails in its first run.
func TestStockMiddlewareIsCorrectOrNamed(t *testing.T) {
	type result struct {
		says    string
		effects int
		letters int
	}
	correct := result{effects: 1}
	broken := inbox.RetryAfter(errors.New("broken"), 0) // so short that the retry runs in place
	poison, err := mill.PoisonQueue(discard{}, "poisoned")
	testkit.Must(t, err)
	deduplicator := func(h message.HandlerFunc) message.HandlerFunc {
		return (&mill.Deduplicator{Repository: new(oneKey)}).Middleware(h)
	}
	timedRetry := func(h message.HandlerFunc) message.HandlerFunc {
		return mill.Timeout(time.Minute)(mill.Retry{MaxRetries: 2}.Middleware(h))
	}

	for name, c := range map[string]struct {
		middleware     message.HandlerMiddleware
		around, inside result
	}{
		"CircuitBreaker": {mill.NewCircuitBreaker(gobreaker.Settings{}).Middleware, correct, correct},
		"CorrelationID":  {mill.CorrelationID, correct, correct},
		"Deduplicator":   {deduplicator, result{"Deduplicator", 1, 0}, result{"Deduplicator", 0, 1}},
		"DelayOnError":   {new(mill.DelayOnError).Middleware, correct, correct},
		"Duplicator":     {mill.Duplicator, correct, result{"Duplicator", 0, 0}},
		"IgnoreErrors":   {mill.NewIgnoreErrors([]error{broken}).Middleware, correct, result{"IgnoreErrors", 0, 0}},
		"InstantAck":     {mill.InstantAck, result{"InstantAck", 1, 0}, correct},
		"PoisonQueue":    {poison, correct, result{"poison queue", 1, 0}},
		"RandomFail":     {mill.RandomFail(0.01), correct, correct},
		"RandomPanic":    {mill.RandomPanic(1e-9), correct, correct},
		"Recoverer":      {mill.Recoverer, correct, correct},
		"Retry":          {mill.Retry{MaxRetries: 2}.Middleware, correct, result{"Watermill's Retry", 1, 0}},
		"Retry in time":  {timedRetry, correct, result{"could repeat writes", 0, 0}},
		"Throttle":       {mill.NewThrottle(100, time.Second).Middleware, correct, correct},
		"Timeout":        {mill.Timeout(time.Minute), correct, correct},
	} {
		for place, want := range map[string]result{"around": c.around, "inside": c.inside} {
			t.Run(name+" "+place, func(t *testing.T) {
				t.Parallel()
				w := newWorld(t)
				s := w.stack(stack.Options{InPlace: time.Minute})
				if place == "around" {
					w.router.AddMiddleware(c.middleware, s.Middleware)
				} else {
					w.router.AddMiddleware(s.Middleware, mill.CorrelationID, c.middleware)
				}

				var ran atomic.Bool
				w.router.AddConsumerHandler("handler", topic, w.broker, func(msg *message.Message) error {
					if err := effect(msg.Context(), "e"); err != nil || ran.Swap(true) {
						return err
					}
					return broken
				})
				w.run()
				w.publish("k")

				w.untilLogged(want.says)
				w.until("the outcome", func() bool {
					return w.count(inbox.Processed) == want.effects && len(w.letters) == want.letters
				})
				if w.effects("e") != want.effects || w.claims() != want.effects {
					t.Errorf("%d effects and %d claims, want %d", w.effects("e"), w.claims(), want.effects)
				}
				if want == correct && strings.Contains(w.log.String(), "Watermill's") {
					t.Errorf("false alarm:\n%s", w.log)
				}
			})
		}
	}
}

// Two copies pass Forwarder, Requeuer, FanIn and FanOut in a row.
func TestStockComponentsKeepTheKeyAndFanOutIsNamed(t *testing.T) {
	w, quiet := newWorld(t), watermill.NopLogger{}
	_, err := forwarder.NewForwarder(w.broker, w.broker, quiet, forwarder.Config{Router: w.router})
	testkit.Must(t, err)
	_, err = requeuer.NewRequeuer(requeuer.Config{
		Subscriber: w.broker, SubscribeTopic: "forwarded", Publisher: w.broker, Router: w.router,
		GeneratePublishTopic: func(requeuer.GeneratePublishTopicParams) (string, error) { return "requeued", nil },
	}, quiet)
	testkit.Must(t, err)
	in, err := fanin.NewFanIn(w.broker, w.broker, fanin.Config{SourceTopics: []string{"requeued"}, TargetTopic: topic}, quiet)
	testkit.Must(t, err)
	out, err := gochannel.NewFanOut(w.broker, quiet)
	testkit.Must(t, err)
	out.AddSubscription(topic)

	w.router.AddConsumerHandler("handler", topic, out, func(msg *message.Message) error {
		return effect(msg.Context(), "e")
	}).AddMiddleware(w.stack(stack.Options{}).Middleware)
	w.run()
	go in.Run(t.Context())
	go out.Run(t.Context())
	<-in.Running()
	<-out.Running()

	publisher := forwarder.NewPublisher(w.broker, forwarder.PublisherConfig{})
	testkit.Must(t, publisher.Publish("forwarded", message.NewMessage("k", nil), message.NewMessage("k", nil)))

	w.until("both copies", func() bool { return w.count(inbox.Processed) == 1 && w.count(inbox.Duplicate) == 1 })
	w.untilLogged("Watermill's FanOut")
}

func TestReplacedContextIsNamed(t *testing.T) {
	w := newWorld(t)
	w.router.AddMiddleware(func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) { return h(msg.Copy()) }
	})
	w.handle(w.stack(stack.Options{}), func(msg *message.Message) error { return effect(msg.Context(), "e") })
	w.run()
	w.publish("k")

	w.untilLogged("replaced the context")
}
