package inbox

import (
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
)

// idleLimit is how many messages a handler of package service can process without any effect in its transaction, before
// that is a warning. A correct one may ignore most of its messages.
const idleLimit = 1000

// unused is what is known about a consumer's use of its transactions.
type unused struct {
	ran, acted, warned bool
	idle               int // runs before the first write or publish
}

// reportUnused logs that a consumer's handler does not use the transaction, so it may write past it.
func (r *run) reportUnused(out Outcome) {
	if out != Processed {
		return
	}

	log := r.inbox.config.Logger
	switch hint, warn := r.inbox.registry.noteUsage(r.claim.Consumer, r.tx.TakeUsage()); {
	case warn:
		log.WarnContext(r.caller, "the handler wrote nothing through the claim's transaction: what it writes elsewhere "+
			"can be lost or doubled by a crash; give repositories App.DB or Inbox.DB, use inbox.Tx(ctx) "+
			"(pgxinbox.Tx with pgx), or call inbox.NoWrites(ctx) if it only publishes", identity.LogAttrs(r.claim)...)
	case hint:
		log.InfoContext(r.caller, "the handler has not used App.DB for its first message: "+
			"if it has repositories, build them on that pool, and pass its context", "consumer", r.claim.Consumer)
	}
}

// noteUsage counts a run. Each result is true at most once for a consumer.
func (g *registry) noteUsage(consumer string, usage txn.Usage) (hint, warn bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	e := g.m[consumer]
	if e == nil {
		return false, false
	}

	u := &e.unused
	if u.acted = u.acted || usage.Used || usage.Published; !u.acted {
		u.idle++
	}
	hint = !usage.Used && !u.ran
	warn = !usage.Used && !u.warned && (!usage.MayIdle || u.idle == idleLimit)
	u.ran, u.warned = true, u.warned || warn

	return hint, warn
}
