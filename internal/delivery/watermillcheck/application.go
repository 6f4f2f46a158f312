package watermillcheck

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// Application is a Watermill application that is about to start as a service.
type Application struct {
	// Router may be nil.
	Router   *message.Router
	Handlers []Handler
	// Publishers has the publishers behind the outbox, by name.
	Publishers map[string]message.Publisher
	// HasLane says that messages have lanes. Unordered says that the application has declared service.NoLane.
	HasLane, Unordered bool
	// SendLanes is how many events the relay sends at once with Config.SendLane. It is 0 without that.
	SendLanes int
	// Allowed is service.Config.AllowLoss.
	Allowed Loss
	// NewPoisonQueue may be nil.
	NewPoisonQueue PoisonQueueMaker
}

// Handler is a handler of an Application.
type Handler struct {
	Name, Consumer, Topic string
	// Func is the function that the application has added. Chain is Func inside its middleware.
	Func, Chain message.HandlerFunc
	Layout      Layout
	// Subscriber and Publisher include the router's decorators.
	Subscriber message.Subscriber
	Publisher  message.Publisher
	// Paused says that an operator has paused the consumer.
	Paused bool
	// Concurrency is 0 unless the application has set it.
	Concurrency int
	// KeyLanes says that the consumer has service.Options.Lane, with which one instance at a time reads its queue.
	KeyLanes bool
	// HasKeyRule says that the application has chosen the consumer's key rule.
	HasKeyRule bool
}

// CheckPubSubs refuses the subscribers and publishers that provably lose or double effects, and warns of doubtful ones.
func (a Application) CheckPubSubs() ([]Warning, error) {
	f := findings{inService: true, allowed: a.Allowed}
	checkFields(reporter{to: &f, subject: "the router"}, peek.Behind(reflect.ValueOf(a.Router)))

	queues := make([]queue, len(a.Handlers))
	for i, h := range a.Handlers {
		queues[i] = a.checkSubscriber(reporter{to: &f, subject: fmt.Sprintf("handler %q", h.Name)}, h)
		for j, earlier := range a.Handlers[:i] {
			f.checkPair(earlier, h, queues[j].relationTo(queues[i]), queues[i].kind)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(a.Publishers)) {
		for _, l := range layersOf(a.Publishers[name]) {
			r := reporter{to: &f, subject: fmt.Sprintf("publisher %q", name), unsure: l.optional}
			checkFields(r, l.value)
			checkPublisher(r, l.value)
			checkDecorator(r, l)
			checkChannelPool(r, l.value, a.SendLanes)
		}
	}

	return f.result()
}

// checkPair checks that two handlers share their claims if and only if they share their work.
func (f *findings) checkPair(a, b Handler, queues relation, kind string) {
	const separate = "give each its own Consumer in Config.Handlers"
	join := "give each its own queue or group; only if both do the same job, give them one Consumer in Config.Handlers; " +
		newGroupStart(kind)
	r := reporter{to: f, subject: fmt.Sprintf("handlers %q and %q", a.Name, b.Name)}
	shareClaims := a.Consumer == b.Consumer

	switch {
	case !shareClaims && queues == competing:
		r.refuse("they compete for one queue or group, so a duplicate can take effect in both: " + join)
	case !shareClaims && queues == maybeCompeting:
		r.warn("two handlers may compete for one queue or group, so a duplicate could take effect in both: if so, " + join)
	case !shareClaims || a.Topic != b.Topic:
	case queues == copied:
		r.refuse("each gets its own copy of a message, but they share a Consumer, so only one would handle it: " + separate)
	case sourceOf(reflect.ValueOf(a.Func)).differs(sourceOf(reflect.ValueOf(b.Func))):
		r.refuse("they share a Consumer and a topic, so only one of their different functions would run: " + separate)
	case queues != competing:
		r.warn("two handlers share a Consumer and a topic, so only one handles each message: if both must, " + separate)
	case sourceOf(reflect.ValueOf(a.Func)).inWatermill("message"): // AddConsumerHandler and the CQRS processors hide the function
		r.warn("two handlers share a Consumer and a queue or group, so only one handles each message: " +
			"if both must, give each its own queue or group, and its own Consumer; " + newGroupStart(kind))
	}
}

func checkPublisher(r reporter, v reflect.Value) {
	checkConfirms(r, v)

	switch stockType(v) {
	case "nats.Publisher":
		if tracksIDs(v) {
			r.refuse("JetStream would confirm and drop a resent event, or another event with the same UUID: " +
				"remove JetStream.TrackMsgId, the consumers deduplicate")
		}
	case "gochannel.GoChannel":
		r.refuseLoss(LossOnRestart, "a GoChannel loses committed events when the process ends: publish to a durable Pub/Sub")
	}
}

// checkDecorator warns of a decorator that runs the application's code in the relay.
func checkDecorator(r reporter, l layer) {
	kind := stockType(l.value)
	runsApplication := kind == "" && !isSekali(l.value) || kind == "message.messageTransformPublisherDecorator"
	mayDecorate := l.decorates || l.value.Kind() == reflect.Func // a closure hides its target

	if mayDecorate && runsApplication {
		r.warn(l.value.Type().String() + " is a decorator inside the outbox, so it runs after the commit, without the " +
			"handler's context values: for a bus, move it around the result of Publisher, and for AddHandler, to " +
			"router.AddPublisherDecorators")
	}
}
