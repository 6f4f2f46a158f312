package ledgers

// "Not made" is true only of the requests that had ended when the operator asked the other service. An ID does not name
// a request: a call that is made again can become uncertain again under the same ID. A repeated command would then
// decide about the new request, and the customer would be charged twice. Nor does a consumer's name say which of its
// calls the operator has asked about. In these cases the command must say when the other service was asked.

import (
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// ResolvedBefore returns one of the calls about which the audit log has a decision, and who made that.
func ResolvedBefore(ctx context.Context, pool *sql.DB, all []calls.Call) (call calls.Call, who string, err error) {
	ledger, err := sqldb.Open(ctx, pool, "sekali_calls")
	if err != nil {
		return call, "", err
	}
	log, err := ledger.Beside(ctx, "sekali_actions")
	if err != nil {
		return call, "", err
	}

	err = log.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var consumer, key, by string
			scan(&consumer, &key, &by)
			// An erase leaves only the hash of the key.
			i := slices.IndexFunc(all, func(c calls.Call) bool { return c.Consumer == consumer && wire.SameKey(c.Key, key) })
			if i >= 0 {
				call = all[i]
				who = by
			}
		}, "SELECT "+q.Text("consumer")+", "+q.Text("message_key")+", "+q.Text("who")+" FROM "+log.Schema+"sekali_actions "+
			"WHERE action = ? AND message_key IN ? ORDER BY id", audit.ActionCallResolve, keysOf(all))
	})

	return call, who, err
}

func keysOf(all []calls.Call) (keys []string) {
	for _, c := range all {
		keys = append(keys, c.Key, wire.HashKey(c.Key))
	}

	return keys
}

// LastDeadline returns the time after which no request of the calls can take effect.
func LastDeadline(all []calls.Call) time.Time {
	return slices.MaxFunc(all, func(a, b calls.Call) int { return a.Until.Compare(b.Until) }).Until
}
