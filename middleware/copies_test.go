package middleware_test

import (
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestCopyOnABrokerHasTheFingerprintOfItsOriginal(t *testing.T) {
	w := newWorld(t)
	idempotent, err := stack.NewIdempotent(w.box, middleware.Config{Fingerprint: func(msg *message.Message) []byte {
		return inbox.Fingerprint(fmt.Append(nil, msg.UUID, msg.Metadata))
	}})
	testkit.Must(t, err)
	handle := idempotent.Middleware(func(*message.Message) ([]*message.Message, error) { return nil, nil })

	original, retry := message.NewMessage("1", nil), message.NewMessage("1", nil)
	wire.Facts{Attempts: 1, Queue: topic}.Write(retry.Metadata)
	copyid.Mark(retry)
	copyid.Renew(retry)

	for _, msg := range []*message.Message{original, retry} {
		broker.SetDelivery(msg, broker.Delivery{Queue: topic, Stopping: t.Context()})
		_, err = handle(msg)
		testkit.Must(t, err)
	}
}
