package sqlstore

import (
	"context"

	"github.com/sekali-mq/sekali/internal/core/join"
)

// useInboxRaw is the connection that Conn.Raw shows. A type assertion on it fails with this name in its message.
type useInboxRaw struct{ *joinConn }

var _ join.RawConn = useInboxRaw{}

// RawContext implements join.RawConn.
func (c useInboxRaw) RawContext(ctx context.Context, fn func(driverConn any) error) error {
	j, err := c.route(ctx)
	switch {
	case err != nil:
		return err
	case j == nil && c.plain == nil:
		if err := c.pool.AdmitOutside(ctx, ""); err != nil {
			return err
		}
		fallthrough
	case j == nil:
		return c.borrow(ctx, func() error { return c.borrowed.Raw(fn) })
	}

	return j.sendAs(ctx, c.joinConn, join.Statement{SQL: "raw"}, func(s join.Statement) error { // it may write anything
		v, err := j.handle.enter(s.SQL)
		if err != nil {
			return err
		}
		defer j.handle.calls.RUnlock()
		return j.handle.sent(v, j.handle.session.sqlConn().Raw(func(conn any) error {
			if shortcut, ok := conn.(*shortcutConn); ok {
				conn, shortcut.sc.plain = shortcut.raw, false
			}
			return fn(conn)
		}))
	})
}
