package source

import (
	"fmt"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// If a server closes the connection during the handshake, the reader or the next send finds out first.
func TestABrokerThatHangsUpIsSaidSo(t *testing.T) {
	for _, err := range []error{
		fmt.Errorf("dial: %w", amqp.ErrClosed),
		&amqp.Error{Code: amqp.FrameError, Reason: "EOF"},
	} {
		if got := ExplainBroker("RabbitMQ at host", err).Error(); !strings.HasPrefix(got, "RabbitMQ at host: the server closed the connection: check") {
			t.Errorf("%v: %q", err, got)
		}
	}
}
