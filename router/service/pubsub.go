package service

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/shell"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// checkPubSub refuses to leave a topic's claims behind, in the consumer that it had without PubSub.
func (a *App) checkPubSub(ctx context.Context) error {
	if !a.config.PubSub || a.config.Router.Stack.Consumer != "" {
		return nil
	}

	consumers, err := a.inbox.Consumers(ctx)
	if err != nil {
		if ctx.Err() != nil {
			return nil //nolint:nilerr // Run ends without an error then
		}
		return fmt.Errorf("run: %w", err)
	}
	has := func(name string) bool {
		return slices.ContainsFunc(consumers, func(c inbox.Consumer) bool { return c.Name == name && c.Service == a.config.Name })
	}

	for _, r := range a.routes {
		if queue := a.broker.Queue(r.topic); has(r.topic) && !has(queue) {
			return fmt.Errorf("run: with PubSub, topic %q has the new queue %q, whose consumer would not recognise duplicates "+
				"of earlier messages: drain the old queue, pause its consumer, and run: %s", r.topic, queue,
				shell.Command("sekali inbox rename", `--why "PubSub"`, shell.Quote(r.topic), shell.Quote(queue)))
		}
	}

	return nil
}
