package rabbit

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// RabbitMQ also confirms the messages that it returns. The test acts as a plug-in that changes a returned message, so
// that the publisher cannot tell which one it was.
func TestAnAmbiguousReturnConfirmsNoMessage(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*amqp.Return){
		"it resembles both messages": func(ret *amqp.Return) { ret.Headers = amqp.Table{"plugin": "1"} },
		"it resembles neither":       func(ret *amqp.Return) { ret.MessageId = "of the plug-in" },
	} {
		t.Run(name, func(t *testing.T) {
			channel, err := newPubChannel(testkit.Dial(t, testkit.RabbitMQ(t)), 2)
			testkit.Must(t, err)
			defer channel.close()

			missingQueue := testkit.Name(t)
			changed := make(chan amqp.Return, 2)
			var requests []*request
			for _, region := range []string{"east", "west"} {
				r := &request{out: &outgoing{key: missingQueue}, written: make(chan struct{})}
				r.out.Headers = amqp.Table{"region": region}
				requests = append(requests, r)

				channel.slots <- struct{}{}
				channel.requests <- r
				<-r.written
				testkit.Must(t, r.err)
				if !r.confirm.Wait() {
					t.Fatal("the broker did not confirm the message")
				}

				select { // a return comes before its confirm
				case ret := <-channel.returns:
					change(&ret)
					changed <- ret
				default:
					t.Fatal("the broker did not return the message")
				}
			}
			channel.returns = changed

			for _, r := range requests {
				if err := channel.outcome(r); broker.ResultOf(err) != broker.Unknown {
					t.Errorf("the message is %s (%v), want unknown", broker.ResultOf(err), err)
				}
			}
		})
	}
}
