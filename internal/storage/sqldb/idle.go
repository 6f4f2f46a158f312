package sqldb

import (
	"context"
	"errors"
	"time"
)

// IdleCheck is how one poller asks whether it has nothing to do. Its zero value is ready. It is not safe for
// concurrent use.
//
// After most errors the result is false, and the poller's transaction meets the cause. But on a frozen server that
// transaction would wait minutes for a connection, so the first timeout is returned. Further timeouts in a row are
// not: a server that is only slow needs the longer limits of the transaction.
type IdleCheck struct {
	reported bool // a timeout, since the last answer

	condition string          // of the last question
	shareOn   *questionBoard  // nil unless the last question is worth sharing
	sharedAt  time.Time       // when another poller's statement answered it, or zero
	shared    *sharedQuestion // see Rest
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
	isRepeated := condition == c.condition
	c.condition = condition
	c.shareOn = nil

	var err error
	answer := c.takeAnswer(db, isRepeated)
	c.sharedAt = answer.began
	holds := !answer.began.IsZero()
	if !holds {
		began := time.Now()
		holds, err = db.confirmsWithOthers(ctx, condition)
		answer.took = time.Since(began)
	}
	if holds && isRepeated && db.networked && answer.took < cheapAnswer {
		c.shareOn = db.questionBoard()
	}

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

// Rest returns how long the poller may rest, so that its questions are answered at least once in each period. If the last
// one was confirmed, another poller may ask it again meanwhile, see idle_shared.go.
func (c *IdleCheck) Rest(period time.Duration) time.Duration {
	board := c.shareOn
	if board == nil {
		return period
	}
	c.shareOn = nil

	rest := period
	if !c.sharedAt.IsZero() {
		rest = max(time.Nanosecond, period-time.Since(c.sharedAt))
	}
	c.shared = &sharedQuestion{condition: c.condition, dueAt: time.Now().Add(rest), answered: make(chan struct{})}
	board.add(c.shared)

	return rest
}

// takeAnswer returns the answer that another poller has got during the last Rest, if it is still of use.
func (c *IdleCheck) takeAnswer(db *DB, isRepeated bool) sharedAnswer {
	q := c.shared
	if q == nil {
		return sharedAnswer{}
	}
	c.shared = nil

	answer := db.questionBoard().await(q)
	isStale := time.Since(answer.began) > 2*shareAhead // the poller has rested longer than it said
	if !isRepeated || isStale {
		return sharedAnswer{}
	}

	return answer
}
