package sekaliamqp_test

import (
	"errors"
	"testing"

	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/internal/outlet"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
)

func TestEachFailureReachesTheCallerAndTheRelay(t *testing.T) {
	s := newShop(t)
	s.config.Queue.Arguments = client.Table{"x-max-length": 0, "x-overflow": "reject-publish"}
	s.config.Marshaler = picky{}
	s.declare("full")
	closed := open(s, sekaliamqp.NewPublisher)
	s.must(closed.Close())
	publisher := open(s, sekaliamqp.NewPublisher)
	msgs := numbered(t.Context(), 2) // picky refuses the second one

	for name, c := range map[string]struct {
		publisher *sekaliamqp.Publisher
		topic     string
		message   int
		want      error
	}{
		"no queue":         {publisher, "unread", 0, rabbit.ErrUnroutable},
		"full queue":       {publisher, "full", 0, rabbit.ErrRefused},
		"marshaler fails":  {publisher, "unread", 1, errSchema},
		"closed publisher": {closed, "unread", 0, rabbit.ErrClosed},
	} {
		one := msgs[c.message : c.message+1]
		if err := c.publisher.Publish(c.topic, one...); !errors.Is(err, c.want) {
			t.Errorf("%s: Publish returned %v, want %v", name, err, c.want)
		}
		if err := outlet.New(c.publisher).SendAll(t.Context(), []string{c.topic}, one)[0]; !errors.Is(err, c.want) {
			t.Errorf("%s: the relay got %v, want %v", name, err, c.want)
		}
	}

	if err := publisher.Publish("unread", msgs...); !errors.Is(err, errSchema) {
		t.Errorf("an event without a queue hides the failure of the next one: %v", err)
	}
}
