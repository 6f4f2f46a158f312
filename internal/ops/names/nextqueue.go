package names

import (
	"context"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// AskedQueues returns the queues with which the latest failed start of a consumer's service has tried to replace the
// consumer's queue. It returns none if the history is missing or does not show such a start.
func AskedQueues(ctx context.Context, box *inbox.Inbox, c inbox.Consumer) []string {
	report, _ := history.Read(ctx, inboxlink.Of(box).History, history.Hour)

	var latest history.Stall
	for _, in := range report.Instances {
		if in.Service == c.Service && in.Exit != nil && in.Exit.Since.After(latest.Since) {
			latest = *in.Exit
		}
	}

	return errortext.AskedQueues(latest.Text, c.Queue)
}
