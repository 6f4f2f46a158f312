package brokertest

import (
	"cmp"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Config of the suite. The zero value works, but skips the tests with faults.
type Config struct {
	// Address is any text with which another process can reach the broker, see ParentAddress. Defaults to "": no
	// consumer is killed.
	Address string
	// AckTimeout is how long the broker or its client waits for an ack. Configure a short one, such as 1 s. If there is
	// no such limit, set any short time. Defaults to 0: no consumer pauses.
	AckTimeout time.Duration
	// Stop returns when the server is unavailable. Start returns when it accepts connections again, at the same address
	// and with its data. Nothing else may use that server. Defaults to nil: it is never stopped.
	Stop, Start func()
	// Isolated says that each Broker has queues of its own, in memory. It skips the tests with two connections.
	// Defaults to false.
	Isolated bool
	// Timeout limits each wait, such as that for a redelivery after a kill. Defaults to 30 s.
	Timeout time.Duration
}

// Run tests a transport. open returns a new connection to the same broker, as an instance of the named service would
// make it. It must create missing queues. The suite closes it. Wrap a transport that has
// broker.Capabilities.DatabaseQueues with sqlqueue.Open, on one database for all connections.
//
// The tests that stop the server run first, one at a time. The others run in parallel after your test function has
// returned, so end the server with t.Cleanup. Each test uses new topics with random names, and does not delete them.
func Run(t *testing.T, open func(t *testing.T, service string) broker.Broker, c Config) {
	t.Helper()

	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if !test.alone {
				t.Parallel()
			}
			test.run(newHarness(t, func(service string) broker.Broker { return open(t, service) }, c))
		})
	}
}

var tests = []struct {
	name  string
	run   func(h *harness)
	alone bool // it stops the server
}{
	{name: "NamesAreStable", run: namesAreStable},
	{name: "SimilarNamesStayApart", run: similarNamesStayApart},
	{name: "MessagesArriveWhole", run: messagesArriveWhole},
	{name: "HostileMetadataArrivesOrIsRefused", run: hostileMetadataArrivesOrIsRefused},
	{name: "NackedMessageComesAgain", run: nackedMessageComesAgain},
	{name: "UnsettledMessageComesAgain", run: unsettledMessageComesAgain},
	{name: "HandlerFinishesAfterStop", run: handlerFinishesAfterStop},
	{name: "ConcurrencyIsLimited", run: concurrencyIsLimited},
	{name: "LaneHasOneMessageAtATime", run: laneHasOneMessageAtATime},
	{name: "GroupsKeepTheirOrder", run: groupsKeepTheirOrder},
	{name: "GroupWaitsBehindItsRetry", run: groupWaitsBehindItsRetry},
	{name: "CopiesReachTheirQueues", run: copiesReachTheirQueues},
	{name: "EventsMayShareAUUID", run: eventsMayShareAUUID},
	{name: "EmptyUUIDIsNotInvented", run: emptyUUIDIsNotInvented},
	{name: "TopicWithoutQueueLosesNothing", run: topicWithoutQueueLosesNothing},
	{name: "PublishEndsWithItsContext", run: publishEndsWithItsContext},
	{name: "ClosedBrokerConfirmsNothing", run: closedBrokerConfirmsNothing},
	{name: "EachServiceHasItsOwnQueue", run: eachServiceHasItsOwnQueue},
	{name: "QueueOutlivesItsConnection", run: queueOutlivesItsConnection},
	{name: "DelayedMessageWaits", run: delayedMessageWaits},
	{name: "OnlyEventsExpire", run: onlyEventsExpire},
	{name: "SelectorsShareAQueue", run: selectorsShareAQueue},
	{name: "CountsAreTrue", run: countsAreTrue},
	{name: "KilledConsumerLosesNothing", run: killedConsumerLosesNothing},
	{name: "PausedConsumerNacks", run: pausedConsumerNacks},
	{name: "PausedConsumerIsClosed", run: pausedConsumerIsClosed},
	{name: "PausedConsumerIsKilled", run: pausedConsumerIsKilled},
	{name: "RestartedConsumerKeepsItsPlace", run: restartedConsumerKeepsItsPlace},
	{name: "RestartedServerKeepsThePlace", run: restartedServerKeepsThePlace, alone: true},
	{name: "RedriveSurvivesAnOutage", run: redriveSurvivesAnOutage, alone: true},
}

func (c Config) timeout() time.Duration { return cmp.Or(c.Timeout, 30*time.Second) }
