package sekaliamqp_test

import (
	"context"
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// commit publishes n events in one transaction, and waits until they have left the outbox.
func (s *shop) commit(app *service.App, events message.Publisher, topic string, n int) {
	s.Helper()
	s.must(app.InTx(s.Context(), func(ctx context.Context) error { return events.Publish(topic, numbered(ctx, n)...) }))
	testkit.Until(s, "the outbox is empty", func() bool { return s.rows("sekali_outbox") == 0 })
}

func TestALateReaderGetsEveryEvent(t *testing.T) {
	testkit.FullOnly(t)
	const sent = 13_000
	s := newShop(t)
	app := s.service(service.Config{Outbox: outbox.Config{UnroutableWait: -1}}) // the reader is later than any wait
	events := app.Publisher("events", open(s, sekaliamqp.NewPublisher))
	s.must(app.Start(t.Context()))

	s.commit(app, events, "late", sent)
	if n := s.rows("sekali_outbox_aside"); n != sent {
		t.Fatalf("%d of %d events are kept", n, sent)
	}

	s.declare("late")
	s.awaitDepth("late", sent)
}

func TestOptionalTopicsLeaveNoRowsAndNoProblem(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		decorated bool
		events    int
	}{"plain": {events: 13_000}, "decorated": {decorated: true, events: 30}} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.declare("clicks.read")
			var target message.Publisher = open(s, sekaliamqp.NewPublisher)
			if c.decorated {
				target = fussy{target}
			}
			app := s.service(service.Config{Outbox: outbox.Config{OptionalTopics: []string{"clicks.*"}}})
			events := app.Publisher("events", target)
			s.must(app.Start(t.Context()))

			s.commit(app, events, "clicks.unread", c.events)
			s.commit(app, events, "clicks.read", 3)

			s.awaitDepth("clicks.read", 3)
			s.must(app.Ready())
			if n := s.rows("sekali_outbox_aside") + s.rows("sekali_outbox_topics"); n != 0 {
				t.Errorf("%d rows are left", n)
			}
			if n := s.log.Count("level=WARN") + s.log.Count("level=ERROR"); n != 0 && !c.decorated { // a decorator has its own
				t.Errorf("the log has %d warnings and errors", n)
			}
		})
	}
}

func TestADirectPublishFailsWithoutAQueueUnlessItsTopicIsOptional(t *testing.T) {
	s := newShop(t)
	publisher := open(s, sekaliamqp.NewPublisher)
	app := s.service(service.Config{Outbox: outbox.Config{OptionalTopics: []string{"clicks"}}})
	events := app.Publisher("events", publisher)
	msgs := numbered(service.AllowPool(t.Context()), 2)

	for name, err := range map[string]error{
		"Publish":        publisher.Publish("unread", msgs...),
		"App.Publisher":  events.Publish("unread", msgs...),
		"Trust":          middleware.Trust(publisher).PublishEach(t.Context(), "unread", msgs...)[0],
		"package pubsub": s.adapted(publisher).PublishEach(t.Context(), "unread", msgs...)[0],
	} {
		if !errors.Is(err, broker.ErrNoRoute) {
			t.Errorf("%s: the result is %v, want ErrNoRoute", name, err)
		}
	}
	s.must(events.Publish("clicks", msgs...))
}
