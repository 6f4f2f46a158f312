package mill

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
)

// ReadsAlone reports whether the broker gives the messages of one of the handlers to only one instance at a time.
func (c *Consumer) ReadsAlone() bool {
	return slices.ContainsFunc(c.Handlers, func(h *Handler) bool { return watermillcheck.ReadsAlone(h.subscriber) })
}
