package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
)

// consent asks the operator before collectors take messages that show no sign of death.
type consent struct {
	app          *app
	hideProgress func()
	stop         context.CancelFunc // ends all collectors, so that no message is returned again and again

	mu      sync.Mutex // one question at a time
	refusal error
}

// given reports whether the operator wants such messages of a queue to be collected.
func (c *consent) given(ctx context.Context, queue string) bool {
	if c.app.flags.yes || strings.Contains(queue, ".retry.") { // collectable has asked about retry queues
		return true
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.refusal != nil {
		return false
	}

	c.hideProgress()
	c.refusal = c.app.confirm(ctx, fmt.Sprintf("Queue %q has messages without a sign of death, so it may be a work queue. "+
		"This takes them from its consumers", queue))
	if c.refusal != nil {
		c.stop()
	}

	return c.refusal == nil
}
