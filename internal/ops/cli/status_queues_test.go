package cli

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestStatusSaysThatAPausedConsumerMayHoldMessages(t *testing.T) {
	t.Parallel()
	s := situationMaker(t)(t, places[0])
	s.run("pause $Q --why x").wants(exitDone)

	s.run("status").wants(exitLeft, "0+", "Its instances may hold prefetched messages", "is paused; its instances may hold")
	s.run("status --json").wants(exitLeft, `"holds_prefetched":true`)

	s.disconnect()
	testkit.Until(t, "status no longer speaks of prefetched messages", func() bool {
		shown := s.run("status").wants(exitLeft, "the consumer is paused")
		return !strings.Contains(shown.out+shown.errText, "prefetched")
	})
}
