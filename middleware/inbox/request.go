package inbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// A consumer with identity.RequestRule serves HTTP requests. Its client waits. An HTTP handler returns no error,
// so package endpoint makes one from a status that must roll back.

// requestWait is how long a request waits for a copy that is in flight.
const requestWait = 250 * time.Millisecond

// serveRequests completes the plan of such a consumer. A slow request holds up no queue, so it is not watched for stalls.
func (p *plan) serveRequests(c Config) {
	p.do = doRequest
	p.realCause = (*run).checkStatus
	p.claimWait = min(requestWait, c.LockWait)
	p.expectsReusedKeys = true
}

// doRequest notes the goroutine of the handler, for refuseBesideRequest.
func doRequest(a *attempt, fn handler) (Outcome, error) {
	return doMessage(a, func(ctx context.Context) error {
		leave := txn.EnterRequest(txn.From(ctx))
		defer leave()

		return fn(ctx)
	})
}

// checkStatus replaces the error of a request by the failure of its transaction, if there is one. The error stands for
// an HTTP status, which hides the cause.
func (r *run) checkStatus(err error) error {
	namesCause := r.tx.Aborted() != nil && !errors.Is(err, Skip)
	if namesCause {
		return err
	}
	if cause := r.hiddenFailure(); cause != nil {
		return fmt.Errorf("the transaction of the request failed: %w", cause)
	}
	return err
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
	store, ok := p.b.store.(sqldb.InboxStore)
	if !ok || p.o.DryRun {
		return nil
	}

	row, _, err := p.b.store.Consumer(ctx, p.step.Consumer)
	isEndpoint := row.KeyRule == identity.RequestRule
	mayHaveEvents := p.done.Deleted > 0 // the middleware of 44de440e has stored them there
	for more := isEndpoint || mayHaveEvents; more && err == nil; {
		began := time.Now()
		if more, err = store.PurgeResponses(ctx, row.Name, p.step.Cutoff); more && err == nil {
			err = pause(ctx, p.o.pauseAfter(time.Since(began)))
		}
	}
	if !isEndpoint && sqldb.IsDenied(err) { // other consumers need no privilege on that table
		return nil
	}

	return err
}
