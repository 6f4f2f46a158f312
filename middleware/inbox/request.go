package inbox

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// A consumer with identity.RequestRule serves HTTP requests. Its client waits, and its handler returns no errors.

// requestWait is how long a request waits for a copy that is in flight.
const requestWait = 250 * time.Millisecond

func (g *registry) servesRequests(consumer string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	e := g.m[consumer]
	return e != nil && e.row.KeyRule == identity.RequestRule
}

// claimWait limits the wait for a copy whose handler may be running.
func (r *run) claimWait() time.Duration {
	if r.request {
		return min(requestWait, r.inbox.config.LockWait)
	}
	return r.inbox.config.LockWait
}

var errBesideRequest = fmt.Errorf("InTx in the handler of an idempotent request would commit by itself, and again with each "+
	"retry: pass the request's r.Context(), or pass inbox.OnPool(ctx) if that is meant: %w",
	ErrNoTransaction)

// refuseBesideRequest fails the request whose handler calls InTx with another context, such as that of a framework.
func (b *Inbox) refuseBesideRequest(ctx context.Context) error {
	if txn.ScopeOf(ctx).OnPool {
		return nil
	}
	if r := b.runIn(txn.OwnRequest()); r != nil {
		return r.tx.Abort(errBesideRequest)
	}
	return nil
}

// deleteResponses follows the claims. A response is younger than its claim, so it is never deleted before that is due.
func (p *purge) deleteResponses(ctx context.Context) error {
	store, ok := p.b.store.(sqldb.ResponsePurger)
	if !ok || p.o.DryRun {
		return nil
	}

	row, _, err := p.b.store.Consumer(ctx, p.step.Consumer)
	for more := row.KeyRule == identity.RequestRule; more && err == nil; {
		began := time.Now()
		if more, err = store.PurgeResponses(ctx, row.Name, p.step.Cutoff); more && err == nil {
			err = pause(ctx, p.o.pauseAfter(time.Since(began)))
		}
	}
	return err
}
