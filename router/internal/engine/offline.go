package engine

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// checkWithoutBroker returns the configuration errors that a start can find during an outage of the broker. So a
// rollout stops now, and not when the broker is back.
func (e *Engine) checkWithoutBroker(ctx context.Context) error {
	for _, h := range e.all() {
		if err := e.checkHandler(ctx, h); err != nil {
			return fmt.Errorf("run: handler of %q: %w", h.Topic, err)
		}
	}

	return nil
}

func (e *Engine) checkHandler(ctx context.Context, h *consumer) error {
	c := e.stackOptions(h)
	if h.Batch != nil && c.Order != nil {
		return settle.ErrOrderedBatch
	}

	c.Logger = slog.New(slog.DiscardHandler)
	if _, err := stack.New(h.inbox, port.Queues(e.Broker), c); err != nil {
		return err
	}

	row, found, err := h.inbox.Consumer(ctx, h.Name)
	if err != nil || !found {
		return nil //nolint:nilerr // the start asks again
	}

	// The default rule has an older form, and the rule of a call has a prefix. The start compares these.
	wanted := inbox.Consumer{Name: row.Name, Queue: row.Queue}
	if c.Key != nil && c.Key.String() != inbox.DefaultKey.String() && !strings.HasSuffix(row.KeyRule, c.Key.String()) {
		wanted.KeyRule = c.Key.String()
	}
	if wanted.KeyRule == "" && row.Service == private.Of(h.inbox).Service() {
		return nil
	}

	return h.inbox.Register(ctx, wanted) // it refuses, and names the fix
}
