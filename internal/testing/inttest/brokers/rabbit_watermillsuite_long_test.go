//go:build long

package brokers

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/pubsub/tests"
)

// These are the tests that ForceShort makes smaller, except TestContinueAfterErrors: its 300 nacks in a row would each wait
// for the backoff of up to 5 s.
func TestSekaliAMQPPassesWatermillsSuiteAtFullSize(t *testing.T) {
	for _, name := range []string{"pubsub", "queue"} {
		setup := suiteSetups[name]
		constructor, _ := setup.constructors(t)

		for test, run := range map[string]func(*testing.T, tests.TestContext, tests.PubSubConstructor){
			"ConcurrentSubscribe":               tests.TestConcurrentSubscribe,
			"ConcurrentSubscribeMultipleTopics": tests.TestConcurrentSubscribeMultipleTopics,
			"ContinueAfterSubscribeClose":       tests.TestContinueAfterSubscribeClose,
			"PublishSubscribeInOrder":           tests.TestPublishSubscribeInOrder,
			"PublisherClose":                    tests.TestPublisherClose,
		} {
			t.Run(name+"/"+test, func(t *testing.T) {
				run(t, tests.TestContext{TestID: tests.NewTestID(), Features: setup.features()}, constructor)
			})
		}
	}
}
