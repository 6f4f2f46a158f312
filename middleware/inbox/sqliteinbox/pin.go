package sqliteinbox

import (
	"database/sql"
	"sync/atomic"

	"modernc.org/sqlite"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// pin keeps the handler's writes from being committed after SQLite has undone the claim's
// transaction. SQLite does that after a cancelled statement, OR ROLLBACK, RAISE(ROLLBACK) or a
// full disk, and then commits each further statement by itself. A rollback hook notes the end,
// and from then on a commit hook turns every COMMIT into a ROLLBACK.
//
// A broken connection is used again only if the database is in memory, because it would be lost.
func pin(c *sql.Conn, inMemory bool) (restore func(broken bool) bool, err error) {
	var undone atomic.Bool
	err = withHooks(c, func(h sqlite.HookRegisterer) {
		h.RegisterRollbackHook(func() { undone.Store(true) })
		h.RegisterCommitHook(func() int32 {
			if undone.Load() {
				return 1
			}
			return 0
		})
	})
	return func(broken bool) bool {
		return withHooks(c, func(h sqlite.HookRegisterer) {
			h.RegisterCommitHook(nil)
			h.RegisterRollbackHook(nil)
		}) == nil && (inMemory || !broken)
	}, err
}

// withHooks finds the driver's connection, also inside of a driver that adds tracing.
func withHooks(c *sql.Conn, fn func(h sqlite.HookRegisterer)) error {
	return c.Raw(func(conn any) error {
		for range 4 {
			if h, ok := conn.(sqlite.HookRegisterer); ok {
				fn(h)
				return nil
			}
			outer, ok := conn.(sqlstore.WrappedConn)
			if !ok {
				break
			}
			conn = outer.Raw()
		}
		return driver.ConfigErrorf(opOpen, "a %T hides the connection of modernc.org/sqlite, which the inbox needs: use a driver wrapper whose connections have the method Raw", conn)
	})
}
