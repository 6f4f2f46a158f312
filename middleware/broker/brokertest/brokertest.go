// Package brokertest is the conformance suite for transports. Call [Run] from a test, on a real broker:
//
//	func TestConformance(t *testing.T) {
//		brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
//			return mybroker.New(url, service)
//		}, brokertest.Config{})
//	}
//
// The suite publishes as the outbox does: it repeats a message until it is confirmed. From then on, the message must
// come until it is acknowledged. It does not stop the broker or break connections, so test those yourself.
package brokertest

import (
	"cmp"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Config of the suite. The zero value works.
type Config struct {
	// Isolated says that each Broker has queues of its own, in memory. It skips the tests with two connections.
	// Defaults to false.
	Isolated bool
	// Timeout limits each wait, such as that for a redelivery. Defaults to 30 s.
	Timeout time.Duration
}

// Run tests a transport. open returns a new connection to the same broker, as an instance of the named service would
// make it. It must create missing queues. The suite closes it.
//
// Each test uses new topics with random names, and does not delete them.
func Run(t *testing.T, open func(t *testing.T, service string) broker.Broker, c Config) {
	t.Helper()

	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			test.run(newHarness(t, func(service string) broker.Broker { return open(t, service) }, c))
		})
	}
}

var tests = []struct {
	name string
	run  func(h *harness)
}{
	{"NamesAreStable", namesAreStable},
	{"MessagesArriveWhole", messagesArriveWhole},
	{"NackedMessageComesAgain", nackedMessageComesAgain},
	{"UnsettledMessageComesAgain", unsettledMessageComesAgain},
	{"HandlerFinishesAfterStop", handlerFinishesAfterStop},
	{"ConcurrencyIsLimited", concurrencyIsLimited},
	{"LaneHasOneMessageAtATime", laneHasOneMessageAtATime},
	{"CopiesReachTheirQueues", copiesReachTheirQueues},
	{"TopicWithoutQueueLosesNothing", topicWithoutQueueLosesNothing},
	{"PublishEndsWithItsContext", publishEndsWithItsContext},
	{"ClosedBrokerConfirmsNothing", closedBrokerConfirmsNothing},
	{"EachServiceHasItsOwnQueue", eachServiceHasItsOwnQueue},
	{"QueueOutlivesItsConnection", queueOutlivesItsConnection},
	{"DelayedMessageWaits", delayedMessageWaits},
	{"CountsAreTrue", countsAreTrue},
}

func (c Config) timeout() time.Duration { return cmp.Or(c.Timeout, 30*time.Second) }
