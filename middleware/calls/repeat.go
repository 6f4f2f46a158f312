package calls

import (
	"context"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// renew moves the deadline of a call with MayRepeat while its handler runs. Clients such as net/smtp ignore the context,
// and a copy of the message would otherwise repeat the call beside them.
func (m *caller) renew(ctx context.Context, r row) (stop func()) {
	if !m.config.MayRepeat {
		return func() {}
	}

	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for wait := time.Until(r.began.Add(m.config.Timeout / 2)); backoff.Sleep(ctx, max(0, wait)) == nil; {
			// If this fails for a whole Timeout, the process counts as dead.
			_ = m.ledger.writeIn(ctx, m.ledger.urgent, func(q *sqldb.Tx) error {
				q.Exec("UPDATE sekali_calls SET until_at = ? WHERE "+unchanged, m.config.Timeout, r.id, r.key, r.requests)
				return nil
			})
			wait = m.config.Timeout / 3
		}
	})
	return func() { cancel(); renewing.Wait() }
}

// repeatUnfound makes a call with MayRepeat again, although Find has not proven that it had no effect.
func (r *run) repeatUnfound(ctx context.Context, findErr error) (inbox.Outcome, error) {
	if findErr != nil {
		r.config.Logger.WarnContext(ctx, "Find failed, so the call is repeated, as MayRepeat allows",
			identity.LogAttrs(r.claim, "err", findErr)...)
	}

	r.row.journal.Unfound = true
	r.repeat(ctx, r.claim, func(ctx context.Context) error {
		return r.ledger.write(ctx, func(q *sqldb.Tx) error {
			q.Exec("UPDATE sekali_calls SET "+journalColumns+", until_at = now() WHERE "+unchanged,
				append(r.journalValues(r.row), r.row.id, r.row.key, r.row.requests)...)
			return nil
		})
	})
	return r.advance(ctx)
}
