package pump

import (
	"context"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/base/memory"
)

// Prefetch passes the items of one connection to a Feed, as far as their payloads fit into memory.Limit. The others wait
// in a memory.Spool. It is for a broker that limits only the number of the messages that it sends ahead.
type Prefetch struct {
	feed     *Feed
	stopping context.Context
	arrivals chan Item
	spooled  atomic.Int64 // the items of arrivals that have not reached the feed
}

// NewPrefetch returns a Prefetch that works until stopping ends. It calls stop, which must end that context, if it has
// lost a payload. Items that have not reached the feed by then are done without an ack.
func (f *Feed) NewPrefetch(stopping context.Context, stop func()) *Prefetch {
	p := &Prefetch{feed: f, stopping: stopping, arrivals: make(chan Item)}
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
			p.spooled.Add(-1)
		}
	}()

	return p
}

// Push is Feed.Push, but it may wait for the disk. Nothing but the item's message may refer to the payload.
func (p *Prefetch) Push(it Item) {
	overtakesNone := p.spooled.Load() == 0
	if overtakesNone && len(it.Message.Payload) <= memory.Small && p.stopping.Err() == nil {
		p.feed.Push(it)
		return
	}

	p.spooled.Add(1)
	select {
	case p.arrivals <- it:
	case <-p.stopping.Done():
		it.Done(false)
	}
}
