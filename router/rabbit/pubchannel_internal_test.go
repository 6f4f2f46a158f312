package rabbit

import (
	"errors"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestAMessageWithoutAConfirmIsUnknownAfterClose(t *testing.T) {
	t.Parallel()
	conn, err := amqp.Dial(testkit.RabbitMQ(t))
	testkit.Must(t, err)
	defer conn.Close()
	channel, err := newPubChannel(conn, 1)
	testkit.Must(t, err)

	channel.slots <- struct{}{}
	unconfirmed := &request{out: &outgoing{}, confirm: &amqp.DeferredConfirmation{}}
	channel.close()
	<-channel.idle

	if err := channel.outcome(unconfirmed); broker.ResultOf(err) != broker.Unknown || !errors.Is(err, ErrClosed) {
		t.Errorf("the message is %s (%v), want unknown, with ErrClosed", broker.ResultOf(err), err)
	}
}
