package engine

import (
	"context"
	"fmt"
	"strings"
)

// announce tells the service what runs.
func (e *Engine) announce(ctx context.Context) {
	var consumers []string
	for _, c := range e.all() {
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

	e.options.Started(ctx, strings.Join(consumers, ", "))
}
