package engine

import (
	"context"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
)

// announce says what runs. An owner has more to say in the same line.
func (e *Engine) announce(ctx context.Context) {
	var consumers []string
	for _, c := range e.consumers {
		how := fmt.Sprint("concurrency ", e.concurrency(c))
		switch {
		case c.Batch != nil:
			how = "batches"
		case c.Call != nil:
			how = "calls, " + how
		}
		if e.isOrdered(c) {
			how = "ordered, " + how
		}
		consumers = append(consumers, fmt.Sprintf("%s (%s)", c.queue, how))
	}
	for _, queue := range e.attachedQueues() {
		consumers = append(consumers, fmt.Sprintf("%s (concurrency %d)", queue, e.config.Concurrency))
	}

	queues := strings.Join(consumers, ", ")
	if started := e.options.Started; started != nil {
		started(ctx, queues)
		return
	}
	e.config.Logger.InfoContext(ctx, "the service runs",
		"service", private.Of(e.inbox).Service(), "queues", queues, "isolation", inboxlink.Of(e.inbox).Isolation)
}
