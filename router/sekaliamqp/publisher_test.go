package sekaliamqp_test

import (
	"context"
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/outlet"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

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
	for name, decorated := range map[string]bool{"plain": false, "decorated": true} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.declare("read")
			var target message.Publisher = open(s, sekaliamqp.NewPublisher)
			if decorated {
				target = fussy{target}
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
