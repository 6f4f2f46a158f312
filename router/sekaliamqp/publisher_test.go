package sekaliamqp_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/outlet"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/pubsub"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

type decorator struct{ message.Publisher }

// fussy is a decorator that takes each failure for an outage.
type fussy struct{ message.Publisher }

func (f fussy) Publish(topic string, msgs ...*message.Message) error {
	if err := f.Publisher.Publish(topic, msgs...); err != nil {
		return errors.New("the broker is down")
	}

	return nil
}

func TestAnEventWaitsForTheFirstQueueOfItsTopic(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ decorated, mandatory bool }{
		"default": {}, "decorated": {decorated: true}, "mandatory": {mandatory: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.config.Publish.Mandatory = c.mandatory
			s.declare("read")
			var target message.Publisher = open(s, sekaliamqp.NewPublisher)
			if c.decorated {
				target = decorator{target}
			}
			app := s.service(service.Config{})
			events := app.Publisher("events", target)
			s.must(app.Start(t.Context()))

			for _, topic := range []string{"late", "read"} {
				s.must(app.InTx(t.Context(), func(ctx context.Context) error { return events.Publish(topic, numbered(ctx, 10)...) }))
			}
			s.awaitDepth("read", 10)
			s.declare("late")
			s.awaitDepth("late", 10)
			s.must(app.Ready())
		})
	}
}

func TestTheOutboxKeepsEventsThatNoQueueTakes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		decorate  func(message.Publisher) message.Publisher
		mandatory bool
		problems  int64
	}{
		"default":   {problems: 20},
		"decorated": {decorate: func(p message.Publisher) message.Publisher { return fussy{p} }, problems: 20},
		"mandatory": {mandatory: true, problems: 30},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.config.Publish.Mandatory = c.mandatory
			s.declare("read")
			var target message.Publisher = open(s, sekaliamqp.NewPublisher)
			if c.decorate != nil {
				target = c.decorate(target)
			}
			app := s.service(service.Config{Outbox: outbox.Config{UnroutableWait: time.Millisecond}})
			events := app.Publisher("events", target)
			s.must(app.Start(t.Context()))
			send := func(topic string, n int) {
				s.must(app.InTx(t.Context(), func(ctx context.Context) error { return events.Publish(topic, numbered(ctx, n)...) }))
				testkit.Until(t, "the outbox is empty", func() bool { return testkit.Count(t, s.db, "SELECT count(*) FROM sekali_outbox") == 0 })
			}

			send("read", 1)
			_, err := s.raw.QueueDelete("read_my_shop", false, false, false)
			s.must(err)
			send("read", 20)
			send("unread", 10)

			problems, err := app.Outbox().CountAside(t.Context())
			s.must(errors.Join(err, app.Ready()))
			if kept := testkit.Count(t, s.db, "SELECT count(*) FROM sekali_outbox_aside"); kept != 30 || problems != c.problems {
				t.Errorf("%d events are kept, and %d need an operator; want 30 and %d", kept, problems, c.problems)
			}
		})
	}
}

func TestOnlyADirectPublishWithoutMandatoryDropsAReturnedMessage(t *testing.T) {
	s := newShop(t)
	lenient := open(s, sekaliamqp.NewPublisher)
	s.config.Publish.Mandatory = true
	mandatory := open(s, sekaliamqp.NewPublisher)
	msg := message.NewMessage("1", nil)

	s.must(lenient.Publish("unread", msg))
	s.log.Line(t, "events are dropped", "unread")

	adapted, err := pubsub.New(decorator{lenient}, func(pubsub.Subscription) (message.Subscriber, error) { return nil, errors.ErrUnsupported },
		pubsub.Config{Name: "amqp", Service: "shop", Logger: s.log.Logger()})
	s.must(err)
	defer adapted.Close()

	for name, err := range map[string]error{
		"Mandatory":          mandatory.Publish("unread", msg),
		"Trust":              middleware.Trust(lenient).PublishEach(t.Context(), "unread", msg)[0],
		"Trust, decorated":   middleware.Trust(decorator{lenient}).PublishEach(t.Context(), "unread", msg)[0],
		"Trust of Mandatory": middleware.Trust(mandatory).PublishEach(t.Context(), "unread", msg)[0],
		"package pubsub":     adapted.ToTopics().PublishEach(t.Context(), "unread", msg)[0],
	} {
		if !errors.Is(err, broker.ErrNoRoute) {
			t.Errorf("%s: the result is %v, want ErrNoRoute", name, err)
		}
	}
}

type picky struct{ amqp.DefaultMarshaler }

var errSchema = errors.New("no schema")

func (m picky) Marshal(msg *message.Message) (client.Publishing, error) {
	if msg.UUID == "1" {
		return client.Publishing{}, errSchema
	}

	return m.DefaultMarshaler.Marshal(msg)
}

func TestAMarshalersErrorIsNoOutageAndIsNotOvertaken(t *testing.T) {
	s := newShop(t)
	s.config.Marshaler = picky{}
	s.declare("a", "b")

	errs := outlet.New(open(s, sekaliamqp.NewPublisher)).SendAll(t.Context(), []string{"a", "a", "a", "b"}, numbered(t.Context(), 4))
	s.must(errors.Join(errs[0], errs[3]))
	if !errors.Is(errs[1], errSchema) || broker.ResultOf(errs[1]) == broker.NotSent || broker.ResultOf(errs[2]) != broker.NotSent {
		t.Errorf("the results are %v", errs)
	}
}
