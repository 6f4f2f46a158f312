package format9

import (
	"testing"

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

// OpenSuccessor returns a service that replaces the hand-wired consumers. It finds their queues as they left them.
func OpenSuccessor(t testing.TB, base *shop.Shop) *Service {
	t.Helper()
	s := open(t, base, service.Config{})
	for _, queue := range HandWired {
		base.DeclareQueues(queue)
		service.Handle(s.App, service.Topic[Job]{Name: queue}, s.apply, service.Options{})
	}

	return s
}
