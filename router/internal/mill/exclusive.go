package mill

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

var _ port.SoleReaderFinder = (*Broker)(nil)

// HasSoleReader implements port.SoleReaderFinder.
func (b *Broker) HasSoleReader(consumer string) bool { return b.soleReaders.HasSoleReader(consumer) }

// readsAlone reports whether the broker gives the messages of one of the handlers to only one instance at a time.
func readsAlone(handlers []*Handler) bool {
	return slices.ContainsFunc(handlers, func(h *Handler) bool { return watermillcheck.ReadsAlone(h.subscriber) })
}
