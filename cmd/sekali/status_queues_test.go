package main

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestStatusShowsNoSampledBacklogOfAnUnreachableBroker(t *testing.T) {
	var q queues.Queue
	q.Backlog.Current, q.Backlog.Waiting = true, 7

	for want, h := range map[string]health.Health{"7": {}, "?": {Unknown: []system.Unknown{{Kind: system.TheBroker}}}} {
		if got := cellsOf(h, q)[2]; got != want {
			t.Errorf("WAITING is %v, want %s", got, want)
		}
	}
}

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
