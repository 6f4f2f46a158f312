package sqldb

import (
	"context"
	"errors"
)

// IdleCheck is how one poller asks whether it has nothing to do. Its zero value is ready. It is not safe for
// concurrent use.
//
// After most errors the result is false, and the poller's transaction meets the cause. But on a frozen server that
// transaction would wait minutes for a connection, so the first timeout is returned. Further timeouts in a row are
// not: a server that is only slow needs the longer limits of the transaction.
type IdleCheck struct {
	reported bool // a timeout, since the last answer
}

// idleTimeout lets Acquire try an idle connection and a new one.
const idleTimeout = 2 * ReplyTimeout

// Confirms is DB.Confirms. Its error wraps ErrUnresponsive.
func (c *IdleCheck) Confirms(ctx context.Context, db *DB, condition string) (bool, error) {
	if db.networked && !c.reported {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, idleTimeout, errNoConnection)
		defer cancel()
	}
	return c.ConfirmsPatiently(ctx, db, condition)
}

// ConfirmsPatiently is Confirms for a poller whose error holds up messages, and which must therefore wait for a busy
// pool as long as a transaction does.
func (c *IdleCheck) ConfirmsPatiently(ctx context.Context, db *DB, condition string) (bool, error) {
	holds, err := db.confirms(ctx, condition)
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}

	if errors.Is(err, ErrUnresponsive) && !c.reported {
		c.reported = true
		return false, err
	}
	c.reported = c.reported && err != nil
	return holds, nil
}
