package inbox

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/outage"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

func TestAnIdleConsumerWorksOnlyAfterItWasReadyForAWhile(t *testing.T) {
	t.Parallel()
	for name, between := range map[string]struct {
		process Process
		paused  bool
		seen    history.Activity
		want    outage.State
	}{
		"ready":        {want: outage.Working},
		"paused":       {paused: true, want: outage.Unproven},
		"open breaker": {process: Process{Stopped: "no such table"}, want: outage.Unproven},
		"no broker":    {seen: history.Activity{Stalled: true}, want: outage.Unproven},
		"ended":        {process: Process{Ended: true}, want: outage.Unproven},
	} {
		var u uptime
		start := time.Now()
		if got := u.observe(Process{}, false, history.Activity{}, start); got != outage.Unproven {
			t.Errorf("%s: state %d at the start", name, got)
		}

		u.observe(between.process, between.paused, between.seen, start.Add(outage.RecordEvery/2))
		if got := u.observe(Process{}, false, history.Activity{}, start.Add(outage.RecordEvery)); got != between.want {
			t.Errorf("%s: state %d, want %d", name, got, between.want)
		}
	}
}
