package stack_test

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAStackWarnsOfSharedOrAbandonedClaims(t *testing.T) {
	byHandler := stack.Config{ConsumerIsHandler: true}

	for name, tt := range map[string]struct {
		config          stack.Config
		registered      []string
		shared, renamed int
	}{
		"one consumer":    {config: stack.Config{Consumer: "shop", Queue: topic}, shared: 1},
		"first start":     {config: byHandler},
		"removed handler": {config: byHandler, registered: []string{"reserve", "invoice", "bill"}},
		"renamed handler": {config: byHandler, registered: []string{"reserve", "bill"}, renamed: 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			for _, former := range tt.registered {
				earlier := w.stack(stack.Options{Config: stack.Config{Consumer: former}})
				testkit.Must(t, earlier.Register(t.Context(), topic))
			}

			w.router.AddMiddleware(w.stack(stack.Options{Config: tt.config}).Middleware)
			for _, handler := range []string{"reserve", "invoice"} {
				w.router.AddConsumerHandler(handler, topic, w.broker, func(msg *message.Message) error {
					return effect(msg.Context(), handler)
				})
			}
			w.run()
			w.publish("k")
			w.until("both deliveries", func() bool { return w.count(inbox.Processed)+w.count(inbox.Duplicate) == 2 })

			if w.log.Count("share their claims") != tt.shared || w.log.Count("if it was renamed") != tt.renamed {
				t.Errorf("want %d warnings of shared claims, and %d of a rename:\n%s", tt.shared, tt.renamed, w.log)
			}
		})
	}
}
