package inbox

import (
	"strings"
	"testing"
	"time"
)

func TestAHandlerThatHangsBesideWorkingOnesIsReported(t *testing.T) {
	t.Parallel()
	b := &Inbox{config: Config{Deadline: time.Minute}}
	for consumer, age := range map[string]time.Duration{"hangs": 3 * time.Minute, "slow": 90 * time.Second} {
		meter := b.stalls.meter(consumer)
		meter.Start("order-1", time.Now().Add(-age))
		meter.Start("order-2", time.Now()).End(nil)
	}

	all := b.stalled()
	if len(all) != 1 || all[0].Consumer != "hangs" || !strings.Contains(all[0].Text, `"order-1" has run for 3m`) {
		t.Errorf("the stalls are %+v", all)
	}
	if err := b.Ready(); err != nil {
		t.Errorf("a process that handles messages is not ready: %v", err)
	}
}
