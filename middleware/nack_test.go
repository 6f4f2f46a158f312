package middleware_test

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
)

func TestANackOfTheHandlerIsAFailedAttempt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	idempotent, err := stack.NewIdempotent(w.box, middleware.Config{Consumer: consumer})
	testkit.Must(t, err)

	run := func(name string, acks bool) error {
		_, err := idempotent.Middleware(func(msg *message.Message) ([]*message.Message, error) {
			defer msg.Nack() // it does nothing after an Ack
			if acks {
				msg.Ack()
			}
			return nil, effect(msg.Context(), name)
		})(message.NewMessage("k", nil))
		return err
	}

	if run("first", false) == nil {
		t.Error("the run with Nack has no error, so its message would be acknowledged")
	}
	testkit.Must(t, run("retry", true))
	if w.effects("first") != 0 || w.effects("retry") != 1 {
		t.Errorf("the run with Nack has %d effects, and its retry %d", w.effects("first"), w.effects("retry"))
	}
}
