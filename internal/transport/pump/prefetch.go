package pump

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/memory"
)

// Prefetch passes the items of one connection to a Feed, as far as their payloads fit into memory.Limit. The others wait
// in a memory.Spool. It is for a broker that limits only the number of the messages that it sends ahead.
type Prefetch struct {
	stopping context.Context
	arrivals chan Item
}

// NewPrefetch returns a Prefetch that works until stopping ends. It calls stop, which must end that context, if it has
// lost a payload. Items that have not reached the feed by then are done without an ack.
func (f *Feed) NewPrefetch(stopping context.Context, stop func()) *Prefetch {
	p := &Prefetch{stopping: stopping, arrivals: make(chan Item)}
	spool := memory.Spool[Item]{
		Body:   func(it *Item) *[]byte { return (*[]byte)(&it.Message.Payload) },
		Drop:   func(it Item) { it.Done(false) },
		Logger: f.logger,
	}

	go func() {
		defer stop()

		var payloads memory.Account
		for it := range spool.Start(stopping, p.arrivals) {
			size := len(it.Message.Payload)
			done := it.Done
			if !payloads.Take(stopping, size) {
				done(false)
				continue
			}

			it.Done = func(acked bool) {
				payloads.Release(size)
				done(acked)
			}
			f.Push(it)
		}
	}()

	return p
}

// Push is Feed.Push, but it may wait for the disk. Nothing but the item's message may refer to the payload.
func (p *Prefetch) Push(it Item) {
	select {
	case p.arrivals <- it:
	case <-p.stopping.Done():
		it.Done(false)
	}
}
