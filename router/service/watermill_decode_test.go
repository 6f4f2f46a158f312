package service_test

import (
	"context"
	"encoding/json"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// oneName gives all types one name, as two releases do whose Go types differ.
var oneName = cqrs.JSONMarshaler{GenerateName: func(any) string { return "order" }}

// addProcessor adds a CQRS handler with the name "billing", and returns that handler.
func addProcessor[T any](a *application, kind string, fn func(context.Context, *T) error) any {
	switch kind {
	case "command":
		p, err := cqrs.NewCommandProcessorWithConfig(a.router, cqrs.CommandProcessorConfig{
			GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return "orders", nil },
			SubscriberConstructor: func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
				return a.pubSub, nil
			},
			Marshaler: oneName,
		})
		testkit.Must(a.t, err)
		h := cqrs.NewCommandHandler("billing", fn)
		testkit.Must(a.t, p.AddHandlers(h))
		return h
	case "event":
		p, err := cqrs.NewEventProcessorWithConfig(a.router, cqrs.EventProcessorConfig{
			GenerateSubscribeTopic: func(cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return "orders", nil },
			SubscriberConstructor:  func(cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) { return a.pubSub, nil },
			Marshaler:              oneName,
		})
		testkit.Must(a.t, err)
		h := cqrs.NewEventHandler("billing", fn)
		testkit.Must(a.t, p.AddHandlers(h))
		return h
	default:
		p, err := cqrs.NewEventGroupProcessorWithConfig(a.router, cqrs.EventGroupProcessorConfig{
			GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) { return "orders", nil },
			SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
				return a.pubSub, nil
			},
			Marshaler: oneName,
		})
		testkit.Must(a.t, err)
		h := cqrs.NewGroupEventHandler(fn)
		testkit.Must(a.t, p.AddHandlersGroup("billing", h))
		return h
	}
}

type processorCase struct {
	kind     string
	declared bool
}

var processorCases = map[string]processorCase{
	"command": {"command", false}, "declared command": {"command", true},
	"event": {"event", false}, "declared event": {"event", true},
	"group": {"group", true},
}

func startProcessor[T any](a *application, c processorCase, fn func(context.Context, *T) error) {
	h := addProcessor(a, c.kind, fn)
	if c.declared {
		service.DeclareTypes(a.App, "billing", oneName, h)
	}
	start(a.t, a.App)
}

func (a *application) sendOrder(body string) {
	msg := message.NewMessage(body, []byte(body))
	msg.Metadata.Set("name", "order")
	testkit.Must(a.t, a.pubSub.Publish("orders", msg))
}

func TestACQRSBodyThatCannotBeDecodedIsALetterAfterOneRun(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, c := range processorCases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newApplication(t, sqlite(t), service.Config{})
			var runs, handled atomic.Int32
			a.router.AddMiddleware(ownMiddleware(func(_ *message.Message, next func() error) error {
				runs.Add(1)
				return next()
			}))
			startProcessor(a, c, func(ctx context.Context, _ *numberedOrder) error {
				_, err := a.DB().ExecContext(ctx, "INSERT INTO effects VALUES ('billing', '')")
				if handled.Add(1) == 1 { // as for another service's response
					return json.Unmarshal([]byte(`{"id":"busy"}`), new(numberedOrder))
				}
				return err
			})

			a.sendOrder(`{"id":"o-1"}`)
			a.sendOrder(`<order>`)
			until(t, "two letters", func() bool { return count(t, a.pool, "sekali_dead_letters") == 2 })
			if runs.Load() != 2 {
				t.Errorf("%d runs for two messages", runs.Load())
			}

			a.sendOrder(`{"id":1}`)
			until(t, "the handler's own error is retried", func() bool { return a.effects("billing") == 1 })
		})
	}
}

// It is not parallel, because it changes the build of the process. So all cases wait at the same time.
func TestACQRSBodyWaitsForTheReleaseThatDecodesIt(t *testing.T) {
	deploys := map[string]*deploy{}
	olds := map[string]*application{}
	for name, c := range processorCases {
		d := &deploy{t: t, db: sqlite(t)}
		deploys[name] = d
		olds[name] = newApplication(t, d.db, service.Config{Hooks: d.config().Hooks})
		startProcessor(olds[name], c, func(context.Context, *numberedOrder) error { return nil })
	}

	service.PretendOtherBuild(t)
	for name, d := range deploys {
		startProcessor(newApplication(t, d.db, service.Config{}), processorCases[name], func(context.Context, *Order) error {
			d.handled.Add(1)
			return nil
		})
		olds[name].sendOrder(`{"id":"o-1"}`)
	}

	for name, d := range deploys {
		until(t, name+": the new release has handled it", func() bool { return d.handled.Load() == 1 })
		const mostWaits = 20 // an old release that takes its own retries again waits hundreds of times
		if n := d.waits.Load(); n == 0 || n > mostWaits || count(t, d.db.Pool, "sekali_dead_letters") != 0 {
			t.Errorf("%s: want a few waits and no letter, got %d waits", name, n)
		}
	}
}
