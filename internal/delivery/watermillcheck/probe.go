package watermillcheck

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// maxProbes limits the probed runs of a handler that never asks for its transaction.
const maxProbes = 100

// probeContext is a handler's context that notes who uses it. That reveals the middleware inside the claim.
type probeContext struct {
	context.Context

	seen     atomic.Uint32 // a stock
	used     atomic.Bool   // the transaction was asked for
	tried    atomic.Bool   // Retry has begun a try
	dirty    atomic.Bool   // a try asked for the transaction
	repeated atomic.Bool   // and another try followed

	poisonUsedTx atomic.Bool // the publisher of a PoisonQueue asked for the transaction
}

// Deadline implements context.Context. The Deduplicator calls it.
func (p *probeContext) Deadline() (time.Time, bool) {
	all, _ := callers()
	p.seen.Or(uint32(all))
	return p.Context.Deadline()
}

// Done implements context.Context. Retry calls it before each try.
func (p *probeContext) Done() <-chan struct{} {
	all, direct := callers()
	p.seen.Or(uint32(all))
	if direct == stockRetry {
		p.tried.Store(true)
		p.repeated.Store(p.dirty.Load())
	}
	return p.Context.Done()
}

// Value implements context.Context.
func (p *probeContext) Value(key any) any {
	all, _ := callers()
	p.seen.Or(uint32(all & (stockPoisonQueue | stockPoisoning)))

	switch key.(type) {
	case driver.HandleKey, txn.Key:
		p.seen.Or(uint32(all))
		p.used.Store(true)
		p.dirty.Store(p.tried.Load())
		if all.has(stockPoisoning) {
			p.poisonUsedTx.Store(true)
		}
	}
	return p.Context.Value(key)
}

// hidesTries reports whether the transaction was used inside Retry, but its tries could not be counted. That happens if
// middleware before Retry, such as Timeout, gives it another context.
func (p *probeContext) hidesTries() bool {
	return stock(p.seen.Load()).has(stockRetry) && p.used.Load() && !p.tried.Load()
}

// IsInPoisonQueue reports whether a PoisonQueue inside the claim has published the message in a way that survives a
// rollback. err is the result of the run. A publisher that has asked for the transaction may have written to it.
func (r Run) IsInPoisonQueue(err error) bool {
	if err != nil || r.probe == nil {
		return false
	}

	return stock(r.probe.seen.Load()).has(stockPoisoning) && !r.probe.poisonUsedTx.Load()
}

// StopProbing leaves the middleware inside the claim unwatched. Call it before the first message.
func (g *Guard) StopProbing() { g.probes.Store(maxProbes) }

// probesNextRun is true for the first runs, and for all if these have found unsafe middleware.
func (g *Guard) probesNextRun() bool {
	const watched = stockRetry | stockDeduplicator | stockDuplicator | stockIgnoreErrors | stockRequestReply | stockPoisonQueue
	return g.probes.Load() < maxProbes || stock(g.inside.Load()).has(watched)
}

// checkProbe is End for what the probe has seen.
func (r Run) checkProbe(produced []*message.Message, err error) error {
	g, p, ctx := r.guard, r.probe, r.ctx

	g.inside.Or(p.seen.Load())
	if g.probes.Add(1) > maxProbes || err == nil && p.used.Load() {
		g.probes.Store(maxProbes)
	}

	inside := stock(g.inside.Load())
	g.warnInside(ctx, inside, err)
	again := r.again || inbox.Attempt(ctx) > 1 || inbound.From(ctx).Arrived().Redelivered

	switch {
	case err != nil:
		return err
	case inside.has(stockDuplicator):
		return driver.ConfigErrorf("handle",
			"Watermill's Duplicator runs the handler twice in one transaction: add it before the stack")
	case inside.has(stockIgnoreErrors):
		return driver.ConfigErrorf("handle", "Watermill's IgnoreErrors would commit the writes of a failed handler: "+
			"remove it, and return nil to commit or inbox.Skip to roll back")
	case p.hidesTries():
		return driver.ConfigErrorf("handle", "Watermill's Retry could repeat writes inside one transaction: "+
			"remove it, or add it before Sekali's middleware")
	case p.repeated.Load():
		return errors.New("rolled back, because Watermill's Retry kept the writes of a failed try: remove it")
	case inside.has(stockDeduplicator) && again && !p.used.Load() && len(produced) == 0:
		return inbox.Permanent(errors.New("Watermill's Deduplicator may have dropped this retry: remove the Deduplicator, and redrive the message"))
	}
	return nil
}

func (g *Guard) warnInside(ctx context.Context, inside stock, err error) {
	if inside.has(stockRetry) {
		g.warn(ctx, "Watermill's Retry repeats writes inside one transaction: remove it, or add it before Sekali's "+
			"middleware")
	}
	if inside.has(stockDeduplicator) {
		g.warn(ctx, "Watermill's Deduplicator remembers work that was rolled back: remove it, the claim deduplicates")
	}
	if inside.has(stockRequestReply) && !inside.has(stockSavepoint) {
		g.warn(ctx, "Watermill's requestreply commits the writes of a refused request, or never replies: "+
			"use inbox.Savepoint in the handler, and set AckCommandErrors")
	}
	if inside.has(stockRequestReply) && err != nil {
		g.warn(ctx, "a requestreply handler failed, which rolls back a reply in the outbox: "+
			"to reply with errors, set AckCommandErrors")
	}
}
