package middleware_test

import (
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestDeprecatedPluginAndSetDeduplicate(t *testing.T) {
	w := newWorld(t)
	stack := w.stack(middleware.StackConfig{})
	w.router.AddPlugin(stack.Plugin)
	w.handle(stack, middleware.Set(func(ctx context.Context, msgs []*message.Message) error {
		return effect(ctx, msgs[0].Metadata.Get("event_id"))
	}))
	w.run()

	w.publish("a")
	w.publish("a")
	w.until("the copy is skipped", func() bool { return w.count(inbox.Duplicate) == 1 })

	if n := w.effects("a"); n != 1 {
		t.Errorf("%d effects", n)
	}
}

func TestDeprecatedPluginNeedsAConsumerName(t *testing.T) {
	w := newWorld(t)
	idempotent, err := middleware.NewIdempotent(w.box, middleware.Config{})
	testkit.Must(t, err)

	if idempotent.Plugin(w.router) == nil {
		t.Error("the router may start without a consumer name")
	}
}
