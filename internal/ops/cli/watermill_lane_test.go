package cli

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

type recordKey struct{}

func TestRetriesAndRedrivesHaveTheContextValuesOfTheirLane(t *testing.T) {
	t.Parallel()
	keyOf := func(msg *message.Message) string {
		key, _ := msg.Context().Value(recordKey{}).([]byte)
		return string(key)
	}
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock", Lane: keyOf})
	pubSub := newGoChannel()
	events := a.Publisher("events", pubSub)

	var fixed atomic.Bool
	a.handle("stock", "orders", pubSub, func(msg *message.Message) error {
		if string(msg.Payload) == "c" && !fixed.Load() {
			return inbox.Permanent(errors.New("no such item"))
		}
		if stored := msg.Metadata["sekali-lane-values"]; stored != "" {
			t.Errorf("the handler could pass %q on", stored)
		}
		msg.Payload = []byte(keyOf(msg) + ":" + string(msg.Payload))
		return a.write(msg)
	})
	a.router.AddSubscriberDecorators(message.MessageTransformSubscriberDecorator(func(msg *message.Message) {
		msg.SetContext(context.WithValue(msg.Context(), recordKey{}, []byte("ada")))
	}))
	a.start()

	a.send(events, "orders", "z a! b c")
	a.awaitRows("sekali_dead_letters", 1)
	fixed.Store(true)
	c := caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + a.dsn, "SEKALI_WHO=ada"}}
	c.call("dlq", "redrive", "--consumer", "stock", "--why", "fixed", "--yes").wants(exitDone)

	a.awaitRows("effects", 4)
	a.wantEffects("ada:z ada:a! ada:b ada:c")
}
