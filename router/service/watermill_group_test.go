package service_test

import (
	"cmp"
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// addGroup adds an event group that has no AckOnUnknownEvent.
func (a *application) addGroup(handlers ...cqrs.GroupEventHandler) {
	group, err := cqrs.NewEventGroupProcessorWithConfig(a.router, cqrs.EventGroupProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) { return "orders", nil },
		SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return a.pubSub, nil
		},
		Marshaler: oneName,
	})
	testkit.Must(a.t, err)
	testkit.Must(a.t, group.AddHandlersGroup("billing", handlers...))
	service.DeclareTypes(a.App, "billing", oneName, handlers...)
}

func TestNoHandlerOfAnEventGroupMissesAnEventSilently(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		results []error // of the group's handlers
		effects int
		letters int
	}{
		"all succeed":        {results: []error{nil, nil}, effects: 2},
		"the second fails":   {results: []error{nil, service.Permanent(errNoStock)}, letters: 1},
		"the first skips":    {results: []error{inbox.Skip, nil}, letters: 1},
		"the second skips":   {results: []error{nil, inbox.Skip}, letters: 1},
		"the only one skips": {results: []error{inbox.Skip}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newApplication(t, sqlite(t), service.Config{})
			a.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
			var handlers []cqrs.GroupEventHandler
			for _, result := range c.results {
				handlers = append(handlers, cqrs.NewGroupEventHandler(func(ctx context.Context, _ *orderEvent) error {
					_, err := a.DB().ExecContext(ctx, "INSERT INTO effects VALUES ('billing', '')")
					return cmp.Or(err, result)
				}))
			}
			a.addGroup(handlers...)
			start(t, a.App)

			a.sendOrder(`{"n": 1}`)
			a.sendOrder(`{"n": 1}`)
			until(t, "the letters are collected", func() bool { return count(t, a.pool, "sekali_dead_letters") == c.letters })
			if n := a.effects("billing"); n != c.effects {
				t.Errorf("there are %d effects, want %d", n, c.effects)
			}
		})
	}
}

func TestAnEventThatNoHandlerOfAGroupTakesHoldsNoLane(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{Lane: func(*message.Message) string { return "order 1" }})
	a.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
	a.addGroup(cqrs.NewGroupEventHandler(func(ctx context.Context, _ *orderEvent) error {
		_, err := a.DB().ExecContext(ctx, "INSERT INTO effects VALUES ('billing', '')")
		return err
	}))
	start(t, a.App)

	viewed := message.NewMessage("viewed", []byte("{}"))
	viewed.Metadata.Set("name", "viewed")
	testkit.Must(t, a.pubSub.Publish("orders", viewed))
	a.sendOrder(`{"n": 1}`)

	until(t, "the later event has run, and the first is a letter after one attempt", func() bool {
		return a.effects("billing") == 1 && count(t, a.pool, "sekali_dead_letters WHERE attempts = 1") == 1
	})
}

func TestAConflictOfCQRSTypesNamesTheRuleThatJoinsThem(t *testing.T) {
	t.Parallel()
	byOrder := service.HandlerConfig{Options: service.Options{Key: "json:/order"}}
	a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"billing": byOrder}})
	a.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
	a.addGroup(cqrs.NewGroupEventHandler(func(context.Context, *orderEvent) error { return nil }))
	start(t, a.App)

	a.sendOrder(`{"order": "a"}`)
	paid := message.NewMessage("paid", []byte(`{"order": "a"}`))
	paid.Metadata.Set("name", "paid")
	testkit.Must(t, a.pubSub.Publish("orders", paid))

	var cause string
	until(t, "the second event is a letter", func() bool {
		return a.pool.QueryRow("SELECT error_text FROM sekali_dead_letters").Scan(&cause) == nil
	})
	testkit.Says(t, cause, `name "paid", and the first one had "order"`, `"join(json:/order, header:name)"`)
}
