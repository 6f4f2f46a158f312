package console

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/drain"
)

// collectFor limits one collection, because a person waits for the next page.
const collectFor = 8 * time.Second

// collect moves dead letters of a queue into the table.
func (h *Handler) collect(r *http.Request, _ dlq.Note) (string, error) {
	f := dlq.Filter{Queue: r.PostFormValue("queue")}
	all, err := h.system.Uncollected(r.Context(), f)
	if err != nil {
		return "", err
	}
	if len(all) == 0 || f.Queue == "" || h.config.DeadLetters == nil {
		return "", errors.New("there is nothing to collect")
	}

	ctx, cancel := context.WithTimeout(r.Context(), collectFor)
	defer cancel()
	queue := all[0].Broker.DeadLetterQueue
	store := h.letters.Collector(dlq.CollectorConfig{Unstorable: h.config.Publisher})

	return "./", drain.Run(ctx, h.config.DeadLetters, queue, drain.Config{Store: store, Workers: 4, Empty: h.system.Empty(queue)})
}
