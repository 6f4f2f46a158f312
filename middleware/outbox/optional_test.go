package outbox_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// answering is a broker that has one result for all messages.
type answering struct{ err error }

func (a answering) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	return slices.Repeat([]error{a.err}, len(msgs))
}

// withOptional returns an outbox whose relay sets events without a queue aside at once.
func (r *rig) withOptional(c outbox.Config, topics ...string) *rig {
	c.OptionalTopics = topics
	c.UnroutableWait = -1
	other, _ := r.configured(c)

	return other
}

// keptAfter relays to a broker that answers with err, and returns the topics of the events that are set aside.
func (r *rig) keptAfter(err error) (topics []string) {
	r.Helper()
	stop := r.relay(answering{err})
	r.empty()
	stop()

	aside, err := r.outbox.Aside(r.Context(), 0, 100)
	testkit.Must(r, err)
	for _, a := range aside {
		topics = append(topics, a.Topic)
	}
	slices.Sort(topics)

	return topics
}

func TestOnlyTheEventsOfOptionalTopicsAreDropped(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		r := withoutBroker(t, database).withOptional(outbox.Config{}, "page views", "clicks.*")
		for _, topic := range []string{"page views", "page views.eu", "clicks.7", "clicks", "orders"} {
			r.write(topic, "a")
		}

		same(t, "kept", r.keptAfter(broker.ErrNoRoute), []string{"clicks", "orders", "page views.eu"})
	})
}

func TestAnOptionalEventIsDroppedOnlyIfItHasNoReader(t *testing.T) {
	t.Parallel()
	for _, err := range []error{broker.Refused.Errorf("too large"), fmt.Errorf("%w: no permission", letter.ErrRouteUnknown)} {
		r := withoutBroker(t, "sqlite").withOptional(outbox.Config{}, "clicks")
		r.write("clicks", "a")

		same(t, "kept after "+err.Error(), r.keptAfter(err), []string{"clicks"})
	}
}

func TestTheWriterOfAnEventDecidesWhetherItIsOptional(t *testing.T) {
	t.Parallel()
	shared := withoutBroker(t, "sqlite")
	shared.withOptional(outbox.Config{Service: "blog"}, "likes").write("likes", "a")
	shared.withOptional(outbox.Config{Service: "billing"}).write("clicks", "b")
	shared.withOptional(outbox.Config{Service: "shop"}).write("views", "before the topic was named")

	shop := shared.withOptional(outbox.Config{Service: "shop"}, "clicks", "views")
	same(t, "kept", shop.keptAfter(broker.ErrNoRoute), []string{"clicks"})
}

// "sekali outbox relay" knows only the owner.
func TestARelayWithoutTheListDropsTheOptionalEventsOfItsOwner(t *testing.T) {
	t.Parallel()
	shared := withoutBroker(t, "sqlite")
	shop := shared.withOptional(outbox.Config{Owner: "shop"}, "clicks")
	shop.write("clicks", "a")
	shop.write("orders", "b")

	same(t, "kept", shared.withOptional(outbox.Config{Owner: "shop"}).keptAfter(broker.ErrNoRoute), []string{"orders"})
}

// An older release marked all rows of a service so, even those that its own relay would have kept.
func TestARowThatAnOlderReleaseMarkedForDroppingIsKept(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "sqlite").withOptional(outbox.Config{})
	r.write("orders", "a")
	testkit.Exec(t, r.db, "UPDATE sekali_outbox SET metadata = metadata || '&sekali-unroutable=drop'")

	same(t, "kept", r.keptAfter(broker.ErrNoRoute), []string{"orders"})
}

func TestOptionalTopicsRefusesAPatternThatItCannotMatch(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "sqlite")
	for _, name := range []string{"", "clicks.#", "*.viewed"} {
		_, err := outbox.Open(t.Context(), r.db, outbox.Config{OptionalTopics: []string{name}})
		if err == nil || !strings.Contains(err.Error(), "OptionalTopics") {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestNoFailureLosesAnEventWithoutAQueue(t *testing.T) {
	t.Parallel()
	eachFault(t, outbox.Config{UnroutableWait: -1, OptionalTopics: []string{"clicks"}}, func(t *testing.T, r *faultyRig) {
		r.write("orders", "needed")
		r.write("clicks", "optional")
		r.fault.Arm()
		stop := r.relay(answering{broker.ErrNoRoute})
		time.Sleep(300 * time.Millisecond) // the event is parked, and tried again
		r.fault.Disarm()
		time.Sleep(10 * time.Second)
		stop()

		aside, err := r.outbox.Aside(t.Context(), 0, 10)
		testkit.Must(t, err)
		if len(aside) != 1 || aside[0].Topic != "orders" {
			t.Errorf("set aside: %+v, want the order", aside)
		}
	})
}
