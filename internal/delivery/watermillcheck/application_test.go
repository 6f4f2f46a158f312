package watermillcheck

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

type publisherFunc func(topic string, msgs ...*message.Message) error

func (f publisherFunc) Publish(topic string, msgs ...*message.Message) error {
	return f(topic, msgs...)
}
func (publisherFunc) Close() error { return nil }

// unlisted stands for a subscriber that this package does not know, such as Google Pub/Sub's.
type unlisted struct{}

func (unlisted) Subscribe(context.Context, string) (<-chan *message.Message, error) { return nil, nil } //nolint:nilnil // never called
func (unlisted) Close() error                                                       { return nil }

func TestTheStartWarnsOfWhatItCannotSeeInto(t *testing.T) {
	type decorator struct{ message.Subscriber }
	unordered := gochannel.NewGoChannel(gochannel.Config{}, nil)

	for name, c := range map[string]struct {
		app  Application
		want string
	}{
		"a decorator that is a func": {Application{Publishers: map[string]message.Publisher{"events": publisherFunc(unordered.Publish)}}, "after the commit"},
		"with NoLane":                {Application{Handlers: []Handler{{Subscriber: unlisted{}}}, Unordered: true}, "[]"},
		"without an order":           {Application{Handlers: []Handler{{Subscriber: decorator{unordered}}}}, "[]"},
		"a stock router":             {Application{Router: message.NewDefaultRouter(nil)}, "[]"},
	} {
		warnings, err := c.app.CheckPubSubs()
		if err != nil || len(warnings) > 1 || !strings.Contains(fmt.Sprint(warnings), c.want) {
			t.Errorf("%s: got %v and %v, want %q", name, warnings, err, c.want)
		}
	}
}

func TestAnUnlistedSubscriberNeedsAChoiceOfOrder(t *testing.T) {
	type decorator struct{ message.Subscriber }
	app := Application{Handlers: []Handler{{Subscriber: decorator{unlisted{}}}}}

	_, err := app.CheckPubSubs()
	if text := fmt.Sprint(err); !strings.Contains(text, "service.OneLane") || !strings.Contains(text, "service.NoLane") {
		t.Errorf("want a refusal with both choices, got %v", err)
	}
}

func TestAMissingFieldOfAKnownTypeIsNamed(t *testing.T) {
	const kind = "gochannel.GoChannel"
	neededFields[kind] = []peek.Field{peek.AMQPConfig, peek.ConsumerGroup} // it has only the first
	defer delete(neededFields, kind)

	var f findings
	checkFields(reporter{to: &f}, peek.Behind(reflect.ValueOf(gochannel.NewGoChannel(gochannel.Config{}, nil))))
	if len(f.warnings) != 1 || !strings.Contains(f.warnings[0].Text, "cannot check this version of "+kind) ||
		!strings.Contains(f.warnings[0].Text, "lacks config.ConsumerGroup:") {
		t.Errorf("the warnings are %v", f.warnings)
	}
}

// TestAForkOfWatermillIsRecognised runs this test on a fork.
func TestOnlyProcessorsAreRecognisedAsSuch(t *testing.T) {
	router := message.NewDefaultRouter(nil)
	processor, err := cqrs.NewCommandProcessorWithConfig(router, cqrs.CommandProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return "commands", nil },
		SubscriberConstructor: func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return unlisted{}, nil
		},
		Marshaler: cqrs.JSONMarshaler{},
	})
	if err == nil {
		err = processor.AddHandlers(cqrs.NewCommandHandler("ship", func(context.Context, *unlisted) error { return nil }))
	}
	if err != nil {
		t.Fatal(err)
	}
	router.AddConsumerHandler("plain", "orders", unlisted{}, func(*message.Message) error { return nil })

	if handlers := router.Handlers(); !IsProcessor(handlers["ship"]) || IsProcessor(handlers["plain"]) {
		t.Errorf("the processor is one: %t; the plain handler: %t", IsProcessor(handlers["ship"]), IsProcessor(handlers["plain"]))
	}
}
