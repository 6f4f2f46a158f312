package collect

import (
	"context"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
)

// Heartbeats returns the heartbeat of each inbox that runs in this process.
func (l *Intake) Heartbeats() (all []jobs.Heartbeat) {
	for _, box := range l.Inboxes {
		all = append(all, inboxlink.Of(box).History)
	}

	return all
}

// reportJob passes the result of one try to the heartbeats.
func (l *Intake) reportJob(ctx context.Context, part history.Part, subject string, err error) {
	for _, heartbeat := range l.Heartbeats() {
		heartbeat.Job(part, subject).Report(ctx, err, history.Soon)
	}
}
