package watermillcheck

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// namedAMQP has the name that a router gives watermill-amqp's subscriber.
type namedAMQP struct{ message.Subscriber }

func (namedAMQP) String() string { return "amqp.Subscriber" }

func TestAStackOnWatermillAMQPWarnsWithoutAMarshalerOfSekali(t *testing.T) {
	pubSub := gochannel.NewGoChannel(gochannel.Config{Persistent: true}, nil)
	if err := pubSub.Publish("orders", message.NewMessage("1", nil)); err != nil {
		t.Fatal(err)
	}
	arrived := make(chan *message.Message)
	router := message.NewDefaultRouter(nil)
	router.AddConsumerHandler("stock", "orders", namedAMQP{pubSub}, func(msg *message.Message) error {
		arrived <- msg.CopyWithContext()
		return nil
	})
	go router.Run(t.Context())
	msg := <-arrived

	warns := func() bool {
		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, nil))
		New(logger, history.New(nil, "shop", "process", logger)).Arrive(msg, nil)
		return strings.Contains(log.String(), "loses")
	}
	if !warns() {
		t.Error("no warning with a stock marshaler")
	}

	NoteTextHeaders()
	if warns() {
		t.Error("a warning with rabbit.TextHeaders")
	}
	usesTextHeaders.Store(false)

	msg.Metadata.Set(wire.MetadataRoutingKey, "orders")
	if warns() {
		t.Error("a warning with rabbit.DefaultMarshaler")
	}
}
