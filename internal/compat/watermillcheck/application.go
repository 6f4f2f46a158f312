package watermillcheck

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Application is a Watermill application that is about to start as a service.
type Application struct {
	// Router may be nil.
	Router   *message.Router
	Handlers []Handler
	// Publishers has the publishers behind the outbox, by name.
	Publishers map[string]message.Publisher
	HasLane    bool
}

// Handler is a handler of an Application.
type Handler struct {
	Name, Consumer, Topic string
	// Func is the function that the application has added. Chain is Func inside its middleware.
	Func, Chain message.HandlerFunc
	// Subscriber and Publisher include the router's decorators.
	Subscriber message.Subscriber
	Publisher  message.Publisher
	// Paused says that an operator has paused the consumer.
	Paused bool
}

// Warning is a risk with its fix, and the handlers or publishers that have it.
type Warning struct {
	Text     string
	Subjects []string
}

// findings has each warning's text once.
type findings struct {
	warnings []Warning
	refusals []error
}

// reporter adds the findings about one subject. If it is unsure, its refusals become warnings.
type reporter struct {
	to      *findings
	subject string
	unsure  bool
}

func (r reporter) refuse(reason string) {
	if r.unsure {
		r.warn(reason)
		return
	}
	r.to.refusals = append(r.to.refusals, fmt.Errorf("%s: %s", r.subject, reason))
}

func (r reporter) warn(reason string) {
	for i, w := range r.to.warnings {
		if w.Text == reason {
			r.to.warnings[i].Subjects = append(w.Subjects, r.subject) //nolint:gocritic // w is a copy of this element
			return
		}
	}
	r.to.warnings = append(r.to.warnings, Warning{Text: reason, Subjects: []string{r.subject}})
}

// CheckPubSubs refuses the subscribers and publishers that provably lose or double effects, and warns of doubtful ones.
func (a Application) CheckPubSubs() ([]Warning, error) {
	var f findings

	queues := make([]queue, len(a.Handlers))
	for i, h := range a.Handlers {
		queues[i] = f.checkSubscriber(h, a.HasLane)
		for j, earlier := range a.Handlers[:i] {
			f.checkPair(earlier, h, queues[j].relationTo(queues[i]))
		}
	}

	for _, name := range slices.Sorted(maps.Keys(a.Publishers)) {
		for _, l := range layersOf(a.Publishers[name]) {
			checkPublisher(reporter{to: &f, subject: fmt.Sprintf("publisher %q", name), unsure: l.optional}, l.value)
		}
	}

	return f.warnings, errors.Join(f.refusals...)
}

// checkPair checks that two handlers share their claims if and only if they share their work.
func (f *findings) checkPair(a, b Handler, queues relation) {
	const (
		join     = "give each its own queue or group; only if both do the same job, give them one Consumer in Config.Handlers"
		separate = "give each its own Consumer in Config.Handlers"
	)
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
	case sourceOf(reflect.ValueOf(a.Func)).inWatermill(): // AddConsumerHandler and the CQRS processors hide the function
		r.warn("two handlers share a Consumer and a queue or group, so only one handles each message: " +
			"if both must, give each its own queue or group, and its own Consumer")
	}
}

func checkPublisher(r reporter, v reflect.Value) {
	checkConfirms(r, v)

	switch stockType(v) {
	case "nats.Publisher":
		jetStream := at(v, "config", "JetStream")
		if isTrue(at(jetStream, "TrackMsgId")) && !isTrue(at(jetStream, "Disabled")) {
			r.refuse("JetStream would confirm and drop a resent event, or another event with the same UUID: " +
				"remove JetStream.TrackMsgId, the consumers deduplicate")
		}
	case "gochannel.GoChannel":
		r.warn("a GoChannel loses its messages when the process ends: outside of tests, publish to a durable Pub/Sub")
	case deduplicatingPublisher:
		r.refuse(dropsRepeatedPublish)
	}
}
