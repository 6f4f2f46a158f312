package stack_test

import (
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestANackOfTheHandlerIsAFailedAttempt(t *testing.T) {
	for name, add := range map[string]func(w *world, fn message.NoPublishHandlerFunc){
		"Stack": func(w *world, fn message.NoPublishHandlerFunc) { w.handle(w.stack(stack.Options{}), fn) },
		"Batch": func(w *world, fn message.NoPublishHandlerFunc) {
			batch := w.stack(stack.Options{}).Batch(func(_ context.Context, msgs []*message.Message) error {
				return inbox.Failures{0: fn(msgs[0])}
			})
			w.router.AddConsumerHandler("handler", topic, w.broker, batch)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			var runs counter
			add(w, func(msg *message.Message) error {
				defer msg.Nack() // it does nothing after an Ack
				run := runs.next()
				if run != "1" {
					msg.Ack()
				}
				return effect(msg.Context(), run)
			})
			w.run()

			w.publish("k")
			w.until("the commit", func() bool { return w.count(inbox.Processed) == 1 })
			if w.effects("1") != 0 || w.effects("2") != 1 {
				t.Errorf("the run with Nack has %d effects, and its retry %d", w.effects("1"), w.effects("2"))
			}
		})
	}
}
