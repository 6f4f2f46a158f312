package broker_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// A redrive repeats a publish only if the message is not in the queue. So an unknown result must stay unknown.
func TestResultOfAPublish(t *testing.T) {
	unknown, unsent := broker.Unknown.Errorf("unknown"), broker.NotSent.Errorf("not sent")
	refused := broker.Refused.Errorf("refused")

	for want, errs := range map[broker.Result][]error{
		broker.Confirmed: {nil},
		broker.Unknown: {
			errors.New("anything"), unknown, fmt.Errorf("a: %w: %w", unknown, broker.ErrClosed), broker.ErrClosed,
			fmt.Errorf("%w: %w", unsent, unknown), broker.NotSent.Errorf("b: %w", unknown), broker.Confirmed.Errorf("c"),
		},
		broker.NotSent: {
			unsent, fmt.Errorf("d: %w", fmt.Errorf("%w: %w", unsent, errors.New("dial"))), errors.Join(refused, unsent),
			broker.NotSent.Errorf("publisher: %w", broker.ErrClosed),
		},
		broker.Refused: {refused, fmt.Errorf("e: %w", refused), broker.ErrFull, broker.ErrNoRoute},
	} {
		for _, err := range errs {
			if got := broker.ResultOf(err); got != want {
				t.Errorf("%v: %s, want %s", err, got, want)
			}
		}
	}

	if errors.Is(refused, broker.ErrFull) {
		t.Error("errors of one result match each other")
	}
}

// A producer may copy our headers from a message that it consumed. They then name another queue.
func TestOnlyARetryGetsItsFirstRouteBack(t *testing.T) {
	for queue, want := range map[string]string{"stock": "orders.placed", "mail": "this one"} {
		msg := message.NewMessage("1", nil)
		wire.Facts{Queue: "stock", RoutingKey: "orders.placed"}.Write(msg.Metadata)
		broker.SetDelivery(msg, broker.Delivery{Queue: queue, Route: "this one"})

		if d, ok := broker.DeliveryOf(msg.Context()); !ok || d.Route != want {
			t.Errorf("in %q the route is %q, want %q", queue, d.Route, want)
		}
	}
}
