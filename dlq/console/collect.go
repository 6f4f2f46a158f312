package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/collect"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/transport/drain"
)

// collectFor limits one collection, because a person waits for the next page.
const collectFor = 8 * time.Second

// collect moves dead letters of a queue into the table that it belongs to.
func (h *Handler) collect(r *http.Request, _ dlq.Note) (string, error) {
	f := dlq.Filter{Queue: r.PostFormValue("queue")}
	all, err := queues.Uncollected(r.Context(), h.system, f)
	if err != nil {
		return "", unchanged(err)
	}
	if f.Queue == "" || h.config.DeadLetters == nil {
		return "", cmp.Or(unchanged(h.system.Partial()), errors.New("there is nothing to collect: load the overview again"))
	}
	if len(all) == 0 { // as after the first half of a double click; the overview shows where the letters are
		return "./", unchanged(h.system.Partial())
	}
	part, err := collect.Table(r.Context(), h.system, all[0].Broker.DeadLetterQueue, "")
	if err == nil {
		err = part.Partial()
	}
	if err != nil {
		return "", unchanged(err)
	}

	ctx, cancel := context.WithTimeout(r.Context(), collectFor)
	defer cancel()
	store := letter.CollectorOf(part.Letters)(letter.Collecting{
		Unstorable: h.config.Publisher, Concurrent: true, Hurried: true,
	})
	var unstored error // the loop ends at a failure of the store, but does not return it
	c := drain.Config{BatchSize: collect.BatchSize}
	c.Store = func(batch []*message.Message) []error {
		results := store(batch)
		unstored = cmp.Or(unstored, cmp.Or(results...))
		return results
	}
	if !queues.TraitsOf(all[0]).ExactQueues {
		c.Patience = collectFor / 4
	}

	var stuck error
	for _, s := range all {
		queue := s.Broker.DeadLetterQueue
		c.Empty = h.system.Empty(queue)
		if err := drain.Run(ctx, h.config.DeadLetters, queue, c); err != nil {
			return "", err
		}
		if unstored != nil && !errors.Is(unstored, ctx.Err()) {
			return "", fmt.Errorf("not all letters were collected, and the others stay in %s: %w", queue, unstored)
		}
		if ctx.Err() != nil { // the overview shows what is left
			return "./", nil
		}
		if c.Patience > 0 {
			if empty, err := c.Empty(ctx); err == nil && !empty {
				stuck = fmt.Errorf("some messages stay in %s: %s", queue, queues.Undelivered)
			}
		}
	}

	return "./", stuck
}
