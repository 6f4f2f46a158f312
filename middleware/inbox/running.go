package inbox

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

const (
	// silentAfter is how long after its last heartbeat a process counts as gone.
	silentAfter = history.SilentAfter
	// heartbeatDue is when the next heartbeat of a healthy process has arrived, and heartbeatPoll how often to look.
	heartbeatDue, heartbeatPoll = ReportEvery + 2*time.Second, 100 * time.Millisecond
)

func processNames(all []Process) string {
	names := make([]string, len(all))
	for i, p := range all {
		names[i] = p.Name
	}
	return strings.Join(names, ", ")
}

// running returns the processes that may still handle messages of a consumer.
func (b *Inbox) running(ctx context.Context, consumer string) ([]Process, error) {
	all, err := b.store.Processes(ctx)
	return slices.DeleteFunc(all, func(p Process) bool { return p.Consumer != consumer || !history.Running(p) }), err
}

// othersRunning is running without this process.
func (b *Inbox) othersRunning(ctx context.Context, consumer string) ([]Process, error) {
	all, err := b.running(ctx, consumer)
	own := func(p Process) bool { return registryrow.ParseProcess(p.Name).Name == history.ProcessName() }
	return slices.DeleteFunc(all, own), err
}

// checkStopped refuses the claim that all processes of a consumer are stopped if another one sends a heartbeat. A
// process that was killed a moment ago looks alive, so it waits until that one's next heartbeat is overdue.
func (b *Inbox) checkStopped(ctx context.Context, consumer string) error {
	row, _, err := b.store.Consumer(ctx, consumer)
	if err != nil {
		return err
	}
	if now, err := b.store.Clock(ctx); err != nil || b.pausedLongEnough(row, now) == nil {
		return err
	}

	seen := make(map[string]time.Time)
	for {
		others, err := b.othersRunning(ctx, consumer)
		if err != nil {
			return err
		}

		for _, p := range others {
			if before, ok := seen[p.Name]; ok && p.Seen.After(before) {
				return refuse("process %s still runs the consumer, and could commit a claim under the old name: "+
					"stop it, or pause the consumer and wait %s", p.Name, b.renamePause())
			}
			seen[p.Name] = p.Seen
		}
		if !slices.ContainsFunc(others, func(p Process) bool { return p.Silent < heartbeatDue }) {
			return nil
		}
		if err := pause(ctx, heartbeatPoll); err != nil {
			return err
		}
	}
}
