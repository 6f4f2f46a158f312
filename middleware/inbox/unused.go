package inbox

import "log/slog"

// unusedLimit is how many messages a handler can process without ever using its transaction, before that is a warning.
// A correct one may ignore most of its messages.
const unusedLimit = 1000

// reportUnused logs that a consumer's handler does not use the transaction, so it may write past it.
func (r *run) reportUnused(out Outcome) {
	if out != Processed {
		return
	}

	n := r.inbox.registry.countUnused(r.claim.Consumer, r.tx.TakeUsed())
	if n != 1 && n != unusedLimit {
		return
	}

	level := slog.LevelInfo
	if n == unusedLimit {
		level = slog.LevelWarn
	}
	r.inbox.config.Logger.Log(r.caller, level, "the handler wrote nothing through the claim's transaction so far, and "+
		"what it writes elsewhere can be lost or doubled: give repositories App.DB or Inbox.DB, use inbox.Tx(ctx) "+
		"(pgxinbox.Tx with pgx), or call inbox.NoWrites(ctx) if it needs none",
		"consumer", r.claim.Consumer, "key", r.claim.Key, "messages", n)
}

// countUnused returns how many runs a consumer has had, or -1 if one of them has used its transaction.
func (g *registry) countUnused(consumer string, used bool) int {
	g.mu.Lock()
	defer g.mu.Unlock()

	e := g.m[consumer]
	switch {
	case e == nil:
		return -1
	case used:
		e.unused = -1
	case e.unused >= 0:
		e.unused++
	}
	return e.unused
}
