package pubsub

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"time"
)

// publishFailureLasts ends the report of a failure after which nothing was published. The relay tries sooner.
const publishFailureLasts = time.Minute

// health is what Ready reports.
type health struct {
	mu          sync.Mutex
	publish     error
	publishedAt time.Time
	dead        map[*reader]error
}

func (h *health) published(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.publish, h.publishedAt = err, time.Now()
}

// subscribed notes why a reader has no subscription, or with nil that it has or needs none.
func (h *health) subscribed(r *reader, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()

	switch {
	case err == nil:
		delete(h.dead, r)
	case h.dead == nil:
		h.dead = map[*reader]error{r: err}
	default:
		h.dead[r] = err
	}
}

func (h *health) err() error {
	h.mu.Lock()
	defer h.mu.Unlock()

	var errs []error
	for _, err := range h.dead {
		errs = append(errs, err)
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	if time.Since(h.publishedAt) < publishFailureLasts {
		errs = append(errs, h.publish)
	}

	return errors.Join(errs...)
}
