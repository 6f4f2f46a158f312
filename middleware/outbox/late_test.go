package outbox_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
)

// picky is a publisher such as that of Kafka, whose errors do not say that a message is too large forever.
type picky chan string

var errTooLarge = errors.New("message was too large")

func (p picky) Publish(_ string, msgs ...*message.Message) error {
	for _, msg := range msgs {
		if string(msg.Payload) == "large" {
			return errTooLarge
		}
		p <- string(msg.Payload)
	}
	return nil
}

func (p picky) Close() error { return nil }

// TestMessageThatIsNeverTaken checks that such a message does not stop the others of its topic. It stays in the outbox.
func TestMessageThatIsNeverTaken(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		got := make(picky, 100)
		testkit.Must(t, r.outbox.In(r.db).Publish("events", message.NewMessage("", []byte("large")), message.NewMessage("", []byte("first"))))
		r.relay(middleware.Trust(got))
		<-got
		for n := range 25 {
			want := fmt.Sprint(n)
			testkit.Must(t, r.outbox.In(r.db).Publish("events", message.NewMessage("", []byte(want))))
			r.outbox.Wake() // it polls a slow database rarely
			if body := <-got; body != want {
				t.Fatalf("got %q, want %q", body, want)
			}
		}
		r.eventually("one message that is left", func() bool {
			n, _, err := r.outbox.Waiting(t.Context())
			testkit.Must(t, err)
			return n == 1
		})
	})
}
