package stack_test

import (
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Several handlers can use the same func for batches. Each of them has claims of its own.
func TestBatchHandlerOfSeveralQueues(t *testing.T) {
	w := newWorld(t)
	running, finish := make(chan struct{}, 3), make(chan struct{})
	handler := w.stack(stack.Options{Config: stack.Config{ConsumerIsHandler: true}}).Batch(func(ctx context.Context, _ []*message.Message) error {
		running <- struct{}{}
		<-finish
		return effect(ctx, "e")
	})
	for _, name := range []string{"a", "b", "c"} {
		w.router.AddConsumerHandler(name, name, w.broker, handler)
	}
	w.run()
	for i, name := range []string{"a", "b", "c"} {
		msg := message.NewMessage(name, nil)
		testkit.Must(t, w.broker.Publish(name, msg))
		if i == 0 {
			<-running // the others come while this one is at work
		}
	}
	close(finish)
	w.until("three messages", func() bool { return w.count(inbox.Processed) == 3 })
	if n := w.rows("SELECT count(DISTINCT consumer_name) FROM processed_messages"); n != 3 {
		t.Errorf("the claims of three consumers have %d names", n)
	}
}
