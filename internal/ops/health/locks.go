package health

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// selectBlocker finds a transaction of more than 10 s that locks a table against writes, or for which another waits.
// PostgreSQL hides its age from an unprivileged user.
const selectBlocker = `SELECT a.pid, coalesce((SELECT min(l.relation::regclass::text) FROM pg_locks l WHERE l.pid = a.pid
	AND l.granted AND l.locktype = 'relation' AND l.mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')),
	CASE WHEN a.pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_locks WHERE NOT granted) THEN 'rows' END, '') AS locked
	FROM pg_stat_activity a WHERE a.datname = current_database() AND coalesce(a.xact_start < now() - interval '10 s', true)
	ORDER BY locked DESC, a.xact_start LIMIT 1`

// noteBlocker names a session that may cause the problems of a PostgreSQL database's consumers.
func (h *Health) noteBlocker(ctx context.Context, d system.Database) {
	all := h.Problems()
	i := slices.IndexFunc(all, func(p problem.Problem) bool {
		return p.Database == d.Name && p.Area == problem.InConsumer && p.Kind != problem.KindAbsent && p.Kind != problem.KindPaused
	})
	if i < 0 || d.Link == nil || d.Link.Outbox.Dialect != sqldb.Postgres {
		return
	}

	var session int
	var locked string
	if d.Link.Outbox.Read(ctx, func(q *sqldb.Tx) { q.One([]any{&session, &locked}, selectBlocker) }) == nil && locked != "" {
		h.Notices = append(h.Notices, Notice{Database: d.Name, Service: all[i].Service, Text: fmt.Sprintf(
			"session %d holds a lock on %s. See it with SELECT usename, query FROM pg_stat_activity WHERE pid = %[1]d; and, if it may be "+
				"rolled back, end it with SELECT pg_terminate_backend(%[1]d)", session, locked)})
	}
}
