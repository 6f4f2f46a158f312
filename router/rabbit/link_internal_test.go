package rabbit

import (
	"errors"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/internal/dropin"
)

// The client tells of a frame it cannot read in the reason of an error of the
// connection; the operator must see that a message is the cause.
func TestUnreadableMessageIsNamedAsTheCause(t *testing.T) {
	t.Parallel()
	for _, cause := range []*amqp.Error{amqp.ErrSyntax, amqp.ErrFrameTooLarge} {
		err := unreadable(&amqp.Error{Code: amqp.FrameError, Reason: cause.Error()})
		if !strings.Contains(err.Error(), "amqp091-go cannot read") {
			t.Errorf("%v: %v", cause, err)
		}
	}
	plain := &amqp.Error{Code: amqp.ConnectionForced, Reason: "shutdown"}
	if err := unreadable(plain); !errors.Is(err, plain) || strings.Contains(err.Error(), "amqp091-go") {
		t.Errorf("got %v", err)
	}
}

func TestADropInChoosesTheFirstWaitOfAReconnect(t *testing.T) {
	t.Parallel()
	conn := &Connection{config: ConnectionConfig{ReconnectMax: time.Minute}}
	conn.dialing = dropin.Dialing{ReconnectFirst: 2 * time.Millisecond}

	for range 100 { // the wait is random
		if wait := conn.reconnectWaits().Next(); wait > 3*time.Millisecond {
			t.Fatalf("the first wait is %s", wait)
		}
	}
}
