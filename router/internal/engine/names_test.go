package engine

import (
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
)

type namedOutbox struct{ stack.Outbox }

func (namedOutbox) String() string { return "outbox" }

func TestWatermillsGettersFindTheNamesOfASubscription(t *testing.T) {
	t.Parallel()
	e := &Engine{Broker: new(anycastBroker), Outbox: namedOutbox{}}
	c := &consumer{Topic: "orders", PublishTo: "reserved", queue: "orders_stock", subscriber: new(gochannel.GoChannel)}
	ctx := e.namesOf(c).addTo(t.Context())

	got := fmt.Sprint([]string{
		message.HandlerNameFromCtx(ctx), message.SubscriberNameFromCtx(ctx), message.SubscribeTopicFromCtx(ctx),
		message.PublisherNameFromCtx(ctx), message.PublishTopicFromCtx(ctx),
	})
	if want := "[orders_stock gochannel.GoChannel orders outbox reserved]"; got != want {
		t.Errorf("the names are %s, want %s", got, want)
	}
}
