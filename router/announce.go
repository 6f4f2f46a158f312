package router

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
)

// announce says what runs, once every handler has its subscription. Package service has more to say in the same line.
func (r *Router) announce() {
	var consumers []string
	for _, h := range r.handlers {
		queue := r.broker.Queue(h.topic)
		how := fmt.Sprint("concurrency ", r.concurrency(queue))
		switch {
		case h.batch != nil:
			how = "batches"
		case h.inbox != r.inbox:
			how = "calls, " + how
		}
		if r.stackConfig(queue).Order != nil {
			how = "ordered, " + how
		}
		consumers = append(consumers, fmt.Sprintf("%s (%s)", queue, how))
	}

	r.others.mu.Lock()
	for _, queue := range slices.Sorted(maps.Keys(r.others.stacks)) {
		consumers = append(consumers, fmt.Sprintf("%s (concurrency %d)", queue, r.config.Concurrency))
	}
	r.others.mu.Unlock()

	queues := strings.Join(consumers, ", ")
	if started := r.plan.Started; started != nil {
		started(queues)
		return
	}
	r.config.Logger.Info("the service runs", "service", private.Of(r.inbox).Service(), "queues", queues, "isolation", inboxlink.Of(r.inbox).Isolation)
}
