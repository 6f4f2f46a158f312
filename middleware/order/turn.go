package order

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// timing compares a number with the position of its group.
type timing uint8

const (
	unchecked timing = iota
	early
	next
	late
	foreign    // the number is of another counter than the group's
	halted     // the group is stopped
	belowFirst // the number is 0, and the consumer counts from 1
	unread     // the run is SERIALIZABLE, and the group was not read ahead
)

// turn is one message of a group on its way.
type turn struct {
	*consumer

	message settle.Holdable
	key     string // the group, in stored form
	n       int64
	counter counter
	invalid error // why group or number cannot be used
	zero    bool  // invalid only because the consumer counts from 1
	row     int64 // the id, if it is a held message
	settled chan struct{}

	// Guarded by mu.
	before    *turn // the predecessor, if both were in this process at once
	overtaken bool  // such a successor was held

	ahead    *place // see readAhead
	timing   timing
	was      counter // of the group, when timing was set
	checked  time.Time
	waited   bool // for the predecessor
	noted    bool // its failure, for operators
	stored   bool // as a held message
	advanced bool // the position is committed
	follow   bool // a held message may be next
}

// Run implements settle.Turn.
func (t *turn) Run(ctx context.Context, attempt settle.Attempt, handle settle.Handler) (inbox.Outcome, error) {
	returned := false
	defer func() {
		if !returned && t.timing == next { // the handler panicked or called runtime.Goexit
			t.noteFailure(ctx)
		}
	}()

	t.awaitPredecessor()
	claim, out, err := t.try(ctx, attempt, handle)
	if err == nil && t.timing == early && t.awaitPredecessor() {
		claim, out, err = t.try(ctx, attempt, handle)
	}
	returned = true

	if out == inbox.Unclaimed && t.timing == next { // the handler skipped it; without a claim, its copies would be late
		claim, out, err = t.try(ctx, attempt, func(ctx context.Context) error {
			inbox.NoWrites(ctx)
			return nil
		})
	}
	duplicate := err == nil && t.timing == unchecked && t.invalid == nil // or skipped by the key rule
	if duplicate {
		err = t.useUp(ctx)
	}

	t.advanced = err == nil && t.timing == next
	// Another instance may have held a successor during a long run. Looking after each run would slow a busy database.
	t.follow = t.advanced && (t.follow || time.Since(t.checked) >= jobs.HeldMessages.Every)
	switch {
	case err == nil && t.timing == early:
		err = t.hold(ctx, claim, out == inbox.Duplicate)
	case err == nil || duplicate:
	case t.timing == next:
		if class := inbox.ClassOf(err); class == driver.Plain || class == driver.Permanent {
			t.noteFailure(ctx)
		}
	case t.timing == late:
		err = t.stopIfReused(ctx, err)
	case t.timing == foreign:
		err = cmp.Or(t.alone(ctx, t.stop), err)
	case t.timing == belowFirst:
		err = t.awaitZero(ctx, err)
	}
	if err != nil && out != inbox.Conflict {
		out = inbox.Failed
	}
	return out, err
}

// try claims the message, and calls handle if its number is the next one.
func (t *turn) try(ctx context.Context, attempt settle.Attempt, handle settle.Handler) (inbox.Claim, inbox.Outcome, error) {
	t.timing = unchecked
	known := t.serializable.Load()
	t.readAhead(ctx)

	claim, out, err := attempt(func(ctx context.Context) error {
		if t.zero {
			t.timing = belowFirst
		}
		if t.invalid != nil {
			return inbox.Permanent(t.invalid)
		}
		if private.Of(t.Inbox).Observes(t.Consumer) {
			return driver.ConfigErrorf("order", "%w", errObserve)
		}

		q := t.inside(ctx)
		if q.serializable && !known {
			t.timing = unread
			return inbox.Skip
		}
		switch t.advance(q); {
		case q.Err != nil:
			return fmt.Errorf("advance group %q: %w", t.key, q.Err)
		case t.timing == early:
			return inbox.Skip
		case t.timing != next:
			return inbox.Permanent(t.refusal())
		}
		return handle(ctx)
	})
	if err == nil && t.timing == unread {
		return t.try(ctx, attempt, handle)
	}
	return claim, out, err
}

// errRollBack ends a transaction that must change nothing.
var errRollBack = errors.New("roll back")

// useUp advances the group without a claim, for a message that has no effect.
func (t *turn) useUp(ctx context.Context) error {
	t.ahead = nil
	err := t.alone(ctx, func(q *inboxTx) {
		if t.advance(q); q.Err == nil && (t.timing == foreign || t.timing == halted) {
			q.Err = errRollBack
		}
	})
	if errors.Is(err, errRollBack) {
		return nil
	}
	return err
}

// noteFailure records that the awaited message has come, so that no operator takes it for lost while it is retried.
func (t *turn) noteFailure(ctx context.Context) {
	if t.noted {
		return
	}

	name, key := sqldb.UTF8(t.Consumer), sqldb.UTF8(numbering.FailedKey(t.key))
	err := t.alone(ctx, func(q *inboxTx) {
		if q.Affected(t.insertNew(groupsTable, "?, ?, ?, now()"), name, key, t.n) == 0 {
			q.Exec("UPDATE "+t.groups+" SET done = ?"+whereGroup, t.n, name, key)
		}
	})
	if t.noted = err == nil; !t.noted {
		t.Logger.DebugContext(ctx, "the failure of an ordered message was not recorded", "consumer", t.Consumer, "err", err)
	}
}

// alone runs statements in a transaction without a claim. They need no more than READ COMMITTED.
func (t *turn) alone(ctx context.Context, fn func(q *inboxTx)) error {
	level := sql.LevelDefault // a store that is not ours accepts no other
	if t.serializable.Load() {
		level = sql.LevelReadCommitted
	}

	return t.Inbox.InTxAt(ctx, level, func(ctx context.Context) error {
		q := t.inside(ctx)
		if fn(q); q.Err != nil {
			return &inbox.Error{Op: "order", Class: private.Of(t.Inbox).Class(q.Err), Claimed: true, Err: q.Err}
		}
		return nil
	})
}

// hold stores an early message, and then returns settle.ErrHeld. Copies share a row.
func (t *turn) hold(ctx context.Context, claim inbox.Claim, duplicate bool) error {
	held := t.message.Held()
	held.Duplicate = duplicate
	raw, err := encode(held)
	if err != nil {
		return fmt.Errorf("hold the message: %w", err)
	}

	if t.count.Add(1) > int64(t.config.MaxHeld) {
		t.count.Add(-1)
		return fmt.Errorf("%w (%d): release the waiting groups, or raise MaxHeld", settle.ErrHeldLimit, t.config.MaxHeld)
	}

	name, key := sqldb.UTF8(t.Consumer), sqldb.UTF8(t.key)
	digest := sha256.Sum256(fmt.Appendf(nil, "%x %x %x", claim.Key, claim.Fingerprint, claim.Content))
	done := int64(-1)
	err = t.alone(ctx, func(q *inboxTx) {
		q.Exec(t.insertNew(heldTable, "?, ?, ?, ?, ?, ?, now()"),
			name, key, t.n, digest[:], sqldb.UTF8(inbox.StoredKey(claim.Key)), raw)
		q.One([]any{&done}, "SELECT done FROM "+t.groups+whereGroup, name, key)
	})
	if err != nil {
		t.count.Add(-1)
		return err
	}

	t.lastHeld.Store(time.Now().UnixNano())
	t.stored, t.follow = true, done == t.n-1 // its turn came meanwhile
	return settle.ErrHeld
}

// Describe implements settle.Turn.
func (t *turn) Describe(reason error) error {
	if t.invalid != nil || errors.Is(reason, settle.ErrUnordered) {
		return reason
	}
	return placedError{reason, wire.PlaceSuffix(t.key, t.n)}
}

// placedError ends with the place of its message, also if a dead letter has no room for the whole cause.
type placedError struct {
	cause error
	place string
}

func (e placedError) Unwrap() error { return e.cause }

func (e placedError) Error() string {
	text := wire.Reason(e.cause)
	room := max(0, wire.MaxReason-len(e.place))
	return strings.ToValidUTF8(text[:min(len(text), room)], "") + e.place
}
