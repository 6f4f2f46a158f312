package format9

import (
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/router/service"
)

// The queues of the hand-wired consumers. Each is named after the way in which the release consumed it.
const (
	ByRouter = "by-router" // router.New
	ByStack  = "by-stack"  // middleware.NewStack
	ByLoop   = "by-loop"   // rabbit.Handle
	// ByTimers had a middleware.NewStack whose retries waited as timers in the outbox, and not in a retry queue.
	ByTimers = "by-timers"
)

// HandWired lists those queues.
var HandWired = []string{ByRouter, ByStack, ByLoop, ByTimers}

// RetryQueue is where the retries of a hand-wired consumer wait.
func RetryQueue(queue string) string { return queue + ".retry.1h" }

// DeadLetterQueue is where its dead letters wait for a collector.
func DeadLetterQueue(queue string) string { return queue + ".dlq" }

// OpenSuccessor returns a service that replaces the hand-wired consumers. It finds their queues as they left them.
func OpenSuccessor(t testing.TB, base *shop.Shop) *Service {
	t.Helper()
	s := open(t, base, service.Config{})
	for _, queue := range HandWired {
		declareHandWired(t, base, queue)
		service.Handle(s.App, service.Topic[Job]{Name: queue}, s.apply, service.Options{})
	}

	return s
}

// declareHandWired creates the queues of a consumer with the arguments that format 9 gave them.
func declareHandWired(t testing.TB, s *shop.Shop, queue string) {
	t.Helper()
	for name, args := range map[string]amqp.Table{
		queue:                  {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": DeadLetterQueue(queue)},
		DeadLetterQueue(queue): {},
		RetryQueue(queue): {
			"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue, "x-message-ttl": time.Hour.Milliseconds(),
		},
	} {
		args["x-queue-type"] = "classic"
		_, err := s.Channel.QueueDeclare(name, true, false, false, false, args)
		shop.Must(t, err)
	}
}
