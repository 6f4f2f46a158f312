package redrive

// A ramp learns of failures by collecting the dead letter queues in which its letters can come back. Usually those are
// the queues from which they were collected. But after an edit has moved letters, they come back in the dead letter
// queue of their new queue, and the old one may have been deleted.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// watch begins to collect the dead letter queues of the run's queues. It leaves out those that do not exist, as long as
// each queue has another one.
func (r *Runner) watch(ctx context.Context, running *sync.WaitGroup) error {
	consumers, err := r.l.Consumers(ctx)
	if err != nil {
		return err
	}

	exists := make(map[string]bool) // queues can share a dead letter queue
	for _, queue := range r.Run.Queues {
		names, err := r.deadLetterQueues(ctx, queue, consumers)
		if err != nil {
			return err
		}

		for _, name := range names {
			if _, tried := exists[name]; tried {
				continue
			}
			err := r.collectFrom(ctx, name, running)
			if err != nil && !errors.Is(err, broker.ErrNoRoute) {
				return err
			}
			exists[name] = err == nil
		}

		if len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return exists[name] }) {
			return fmt.Errorf("dead letter queue %q does not exist, so no failure in queue %q would show: restart its "+
				"service and resume this run, or cancel it and redrive without a ramp", names[0], queue)
		}
	}

	return nil
}

// deadLetterQueues returns where letters that are sent to a queue may come back.
func (r *Runner) deadLetterQueues(ctx context.Context, queue string, consumers []dead.Registered) ([]string, error) {
	var names []string
	var hasMovedLetters bool
	err := r.l.Read(ctx, func(q *store.Tx) {
		names = sqldb.Column[string](q.Tx, "SELECT DISTINCT source FROM sekali_dead_letters WHERE queue = ?", queue)
		hasMovedLetters = q.One([]any{new(int64)}, "SELECT l.id FROM sekali_letter_originals o "+
			"JOIN sekali_dead_letters l ON l.id = o.letter_id WHERE l.queue = ? AND o.queue <> l.queue LIMIT 1", queue)
	})
	if err != nil {
		return nil, err
	}

	var current string
	if d, ok := r.pub.(settle.Describer); ok { // a letter that the broker gave up comes back in another queue
		_, own := d.Describe(queue)
		current = cmp.Or(own...)
	} else if current, err = r.recordedDeadLetterQueue(ctx, queue, consumers); err != nil {
		return nil, err
	}
	if current == "" && hasMovedLetters {
		current = queue + ".dlq" // a consumer records only another name than this default
	}
	if current != "" {
		names = append(names, current)
	}

	slices.Sort(names)

	// Someone may have collected from a retry queue, or by mistake from a work queue.
	return slices.DeleteFunc(slices.Compact(names), r.live), nil
}

// recordedDeadLetterQueue returns the dead letter queue that the consumer of a queue has recorded in its inbox, or "".
func (r *Runner) recordedDeadLetterQueue(ctx context.Context, queue string, consumers []dead.Registered) (string, error) {
	if host := r.Config.Filter.VirtualHost; host != "" {
		queue = wire.QueueName(host, queue)
	}
	i := slices.IndexFunc(consumers, func(c dead.Registered) bool { return c.Queue == queue })
	if i < 0 {
		return "", nil
	}

	c := consumers[i]
	topologies, err := private.Of(c.Inbox).Topologies(ctx)
	if err != nil && inbox.ClassOf(err) != driver.Config { // the table or the permission may be missing
		return "", fmt.Errorf("inbox %q: %w", c.InboxName, err)
	}

	return cmp.Or(topologies[c.Name].DeadLetterQueues...), nil
}

// live reports whether the messages in a queue are still on their way to the consumers of this run.
func (r *Runner) live(queue string) bool {
	return strings.Contains(queue, dead.RetryQueue) || slices.Contains(r.Run.Queues, queue)
}
