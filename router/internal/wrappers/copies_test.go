package wrappers

import (
	"context"
	"errors"
	"maps"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// failsTwice fails the first delivery, and its retry for good.
func failsTwice(repaired *atomic.Bool) func(context.Context, string) error {
	return func(ctx context.Context, _ string) error {
		switch metadata := service.Metadata(ctx); {
		case repaired.Load() && metadata["CC"] != "ops":
			return inbox.Permanent(errors.New("the copy has lost a header"))
		case repaired.Load():
			return nil
		case metadata[wire.HeaderAttempt] == "":
			return errors.New("not yet")
		}
		return inbox.Permanent(errors.New("no such item"))
	}
}

func TestCopiesArriveWithTheirFirstIdentity(t *testing.T) {
	const uuid = "ID:a/b 1"
	r, repaired := newRig(t), new(atomic.Bool)
	service.Handle(r.App, orders, failsTwice(repaired), service.Options{})
	r.start()

	original := event(uuid, "apple", "CC", "ops", wire.MetadataCorrelation, "order-7")
	r.publish(original)
	l := r.letter()
	if l.Key != uuid || l.Message.UUID != uuid || l.Attempts != 2 || l.Message.Properties.CorrelationID != "order-7" {
		t.Fatalf("the letter has the key %q and %d attempts: %+v", l.Key, l.Attempts, l.Message)
	}

	// The redrive gets the transport's own publisher, and meets an outage.
	repaired.Store(true)
	r.server.Stop()
	run, err := r.Letters().Redrive(t.Context(), startsAfterFailure{r.broker.ToQueues(), r.server.Start},
		dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
	if err != nil || run.Sent != 1 {
		t.Fatalf("redrive: %+v, %v", run, err)
	}
	r.settled(uuid, inbox.Processed)

	r.publish(original)
	r.settled(uuid, inbox.Duplicate)
}

type startsAfterFailure struct {
	broker.Publisher

	start func()
}

func (p startsAfterFailure) PublishEach(ctx context.Context, queue string, msgs ...*message.Message) []error {
	errs := p.Publisher.PublishEach(ctx, queue, msgs...)
	if errs[0] != nil {
		p.start()
	}

	return errs
}

// One that took over the key would be skipped as a duplicate.
func TestNewMessageWithTheMetadataOfACopyIsNew(t *testing.T) {
	r, seen := newRig(t), make(chan message.Metadata, 9)
	var repaired atomic.Bool
	service.Handle(r.App, orders, func(ctx context.Context, _ string) error {
		if service.Metadata(ctx)[wire.HeaderAttempt] == "" {
			return errors.New("not yet")
		}
		seen <- maps.Clone(service.Metadata(ctx))
		if !repaired.Load() {
			return inbox.Permanent(errors.New("no such item"))
		}
		return nil
	}, service.Options{})
	r.start()

	r.publish(event("1", "apple", "JMSMessageID", "1", wire.HeaderKey, wire.GivenKey(queue, "given")))
	r.letter()
	repaired.Store(true)
	_, err := r.Letters().Redrive(t.Context(), r.broker.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
	testkit.Must(t, err)
	r.settled("given", inbox.Processed)

	for uuid, metadata := range map[string]message.Metadata{
		"from a handler": receive(t, seen), "from the wire": r.server.Stored(queue)[1].Metadata,
	} {
		forwarded := event(uuid, "apple")
		forwarded.Metadata = metadata
		r.publish(forwarded)
		r.settled(uuid, inbox.Processed)
	}
}

func TestCopiesOfAKeylessMessageStayKeyless(t *testing.T) {
	r := newRig(t)
	service.Handle(r.App, orders, func(context.Context, string) error { return nil }, service.Options{})
	r.start()

	r.publish(event("", "apple"))
	if l := r.letter(); l.Key != "" || l.Message.UUID != "" {
		t.Errorf("the letter has the key %q and the UUID %q", l.Key, l.Message.UUID)
	}
}

func TestHeldMessagesKeepIdentityAndRoute(t *testing.T) {
	r, routes := newRig(t), make(chan string, 9)
	service.Handle(r.App, orders, func(ctx context.Context, _ string) error {
		d, _ := broker.DeliveryOf(ctx)
		routes <- d.Route
		return nil
	}, service.Options{Order: &order.Config{}, Concurrency: 1})
	r.start()

	for _, n := range []string{"3", "2"} {
		r.publish(event(n, "apple", order.GroupHeader, "a", order.NumberHeader, n))
	}
	testkit.Until(t, "both are held", func() bool {
		return testkit.Count(t, r.db, "SELECT count(*) FROM sekali_order_held") == 2
	})
	testkit.Must(t, private.Of(r.Order()).Skip(t.Context(), queue, "a", 1, inbox.Note{Who: "test", Why: "lost"}))

	for _, n := range []string{"2", "3"} { // through the queue, and in the delivery of its predecessor
		if route := receive(t, routes); route != orders.Name {
			t.Errorf("message %s has the route %q", n, route)
		}
		testkit.Until(t, "message "+n+" is claimed", func() bool {
			found, err := r.Inbox().Lookup(t.Context(), inbox.Claim{Consumer: queue, Key: n})
			return err == nil && found[0].Found
		})
	}
}

// The broker has moved it, so it has no header of ours.
func TestLetterOfTheBrokerHasTheKeyOfItsConsumer(t *testing.T) {
	r := newRig(t)
	service.Handle(r.App, orders, func(context.Context, string) error { return nil }, service.Options{})
	r.start()

	testkit.Must(t, r.broker.ToQueues().PublishEach(t.Context(), queue+".dlq", event("1", "apple", "JMSMessageID", "copied"))[0])
	if l := r.letter(); l.Key != "1" {
		t.Errorf("the letter has the key %q", l.Key)
	}

	_, err := r.Letters().Redrive(t.Context(), r.broker.ToQueues(), dlq.RedriveConfig{
		Filter: dlq.Filter{All: true}, AcceptUnknown: true, Note: dlq.Note{Who: "test", Why: "it never ran"},
	})
	testkit.Must(t, err)
	r.settled("1", inbox.Processed)
}

func TestUnstorableLetterIsPutAside(t *testing.T) {
	r := newRig(t)
	service.Handle(r.App, orders, func(context.Context, string) error { return nil }, service.Options{})
	r.start()

	letter := event("1", "apple", wire.HeaderQueue, "no\x00name", wire.HeaderReason, "broken")
	testkit.Must(t, r.broker.ToQueues().PublishEach(t.Context(), queue+".dlq", letter)[0])

	testkit.Until(t, "it is aside", func() bool {
		const isCopyOfLetter = "instr(metadata, 'sekali-first-id=' || uuid || '%2F1&') > 0" // on this broker, it has a new UUID
		return testkit.Count(t, r.db, "SELECT count(*) FROM sekali_queued WHERE topic LIKE '%.dlq.unstorable' AND "+isCopyOfLetter) == 1
	})
}
