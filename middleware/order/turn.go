package order

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/internal/database"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/internal/settle"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// slowRun is the time after which a successor may well have been held during a run.
const slowRun = 50 * time.Millisecond

// timing compares a number with the position of its group.
type timing uint8

const (
	unchecked timing = iota
	early
	next
	late
)

// turn is one message of a group on its way.
type turn struct {
	*consumer

	message settle.Holdable
	key     string // the group, in stored form
	n       int64
	invalid error // why group or number cannot be used
	row     int64 // the id, if it is a held message
	settled chan struct{}
	before  *turn // the predecessor, if both were in this process at once; guarded by mu

	timing   timing
	checked  time.Time
	waited   bool // for the predecessor
	stored   bool // as a held message
	advanced bool // the position is committed
	follow   bool // a held message may be next
}

// Run implements settle.Turn.
func (t *turn) Run(ctx context.Context, attempt settle.Attempt, handle settle.Handler) (inbox.Outcome, error) {
	t.awaitPredecessor()
	claim, out, err := t.try(attempt, handle)
	if err == nil && t.timing == early && t.awaitPredecessor() {
		claim, out, err = t.try(attempt, handle)
	}

	if out == inbox.Unclaimed && t.timing == next { // the handler skipped it; without a claim, its copies would be late
		claim, out, err = t.try(attempt, func(ctx context.Context) error {
			inbox.NoWrites(ctx)
			return nil
		})
	}
	if err == nil && t.timing == unchecked && t.invalid == nil { // a duplicate, or skipped by the key rule
		err = t.alone(ctx, t.advance)
	}

	t.advanced = err == nil && t.timing == next
	t.follow = t.advanced && (t.follow || t.overtaken())
	if err == nil && t.timing == early {
		err = t.hold(ctx, claim)
	}
	if err != nil && out != inbox.Conflict {
		out = inbox.Failed
	}
	return out, err
}

// overtaken guesses whether a successor was held during the run. Looking after each run would slow a busy database.
func (t *turn) overtaken() bool {
	took := time.Since(t.checked)
	return took >= sweepEvery || took >= slowRun && t.lastHeld.Load() >= t.checked.UnixNano()
}

// try claims the message, and calls handle if its number is the next one.
func (t *turn) try(attempt settle.Attempt, handle settle.Handler) (inbox.Claim, inbox.Outcome, error) {
	t.timing = unchecked
	return attempt(func(ctx context.Context) error {
		if t.invalid != nil {
			return inbox.Permanent(t.invalid)
		}
		if t.Inbox.Observes(t.Consumer) {
			return driver.ConfigErrorf("order", "%w", errObserve)
		}

		q := t.inside(ctx)
		if run, ok := ctxkey.RunOf(ctx); ok {
			run.DiscountUse()
		}

		switch t.advance(q); {
		case q.err != nil:
			return fmt.Errorf("advance group %q: %w", t.key, q.err)
		case t.timing == early:
			return inbox.Skip
		case t.timing == late:
			return inbox.Permanent(fmt.Errorf("%w: number %d of group %q was used or skipped already: "+
				"discard it, or publish it with a new number (topics that share a queue need one %s)",
				settle.ErrUnordered, t.n, t.key, StreamHeader))
		}
		return handle(ctx)
	})
}

// advance sets t.timing, and moves the position if the number is the next one. An early message waits for no lock.
func (t *turn) advance(q *inboxTx) {
	name, key := database.UTF8(t.Consumer), database.UTF8(t.key)
	successor := "EXISTS (SELECT 1 FROM " + t.held + whereGroup + " AND number = ?)"

	step := "UPDATE " + t.groups + " SET done = ?, sweep_at = ?" + whereGroup + " AND done = ?"
	args := []any{t.n, followGrace, name, key, t.n - 1}
	if t.n == 1 {
		step, args = t.insertNew(groupsTable, "?, ?, 1, ?"), []any{name, key, followGrace}
	}

	// MySQL reads first: it has no RETURNING, and its UPDATE waits for a row that does not match.
	t.timing, t.checked = next, time.Now()
	if t.db.MySQL() || !q.one([]any{&t.follow}, step+" RETURNING "+successor, append(args, name, key, t.n+1)...) {
		var done int64
		q.one([]any{&done, &t.follow}, "SELECT coalesce((SELECT done FROM "+t.groups+whereGroup+"), 0), "+successor,
			name, key, name, key, t.n+1)

		if done < t.n-1 {
			t.timing = early
		} else if done >= t.n || !q.exec(step, args...) { // positions only move forward
			t.timing = late
		}
	}

	if t.timing == next && t.row != 0 {
		q.exec(t.db.DeleteByID(t.held)+"id = ?", t.row)
	}
}

// alone runs statements in a transaction without a claim.
func (t *turn) alone(ctx context.Context, fn func(q *inboxTx)) error {
	return t.Inbox.InTx(ctx, func(ctx context.Context) error {
		q := t.inside(ctx)
		if fn(q); q.err != nil {
			return &inbox.Error{Op: "order", Class: t.Inbox.Class(q.err), Claimed: true, Err: q.err}
		}
		return nil
	})
}

// hold stores an early message, and then returns settle.ErrHeld. Copies share a row.
func (t *turn) hold(ctx context.Context, claim inbox.Claim) error {
	raw, err := encode(t.message.Held())
	if err != nil {
		return fmt.Errorf("hold the message: %w", err)
	}

	if t.count.Add(1) > int64(t.config.MaxHeld) {
		t.count.Add(-1)
		return fmt.Errorf("%w (%d): release the waiting groups, or raise MaxHeld", settle.ErrHeldLimit, t.config.MaxHeld)
	}

	name, key := database.UTF8(t.Consumer), database.UTF8(t.key)
	digest := sha256.Sum256(fmt.Appendf(nil, "%x %x %x", claim.Key, claim.Fingerprint, claim.Content))
	var done int64
	err = t.alone(ctx, func(q *inboxTx) {
		q.exec(t.insertNew(heldTable, "?, ?, ?, ?, ?, ?, now()"),
			name, key, t.n, digest[:], database.UTF8(inbox.StoredKey(claim.Key)), raw)
		q.one([]any{&done}, "SELECT done FROM "+t.groups+whereGroup, name, key)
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
	return placedError{reason, fmt.Sprintf(" (number %d of group %q)", t.n, t.key)}
}

// placedError ends with the place of its message, also if a dead letter has no room for the whole cause.
type placedError struct {
	cause error
	place string
}

func (e placedError) Unwrap() error { return e.cause }

func (e placedError) Error() string {
	text := letter.Reason(e.cause)
	room := max(0, letter.MaxReason-len(e.place))
	return strings.ToValidUTF8(text[:min(len(text), room)], "") + e.place
}

var described = regexp.MustCompile(`\(number (\d+) of group ("(?:[^"\\]|\\.)*")\)$`)

// Position reads from the reason of a dead letter which number its group lacks. ok is false if the reason does not say.
func Position(reason string) (group string, number int64, ok bool) {
	m := described.FindStringSubmatch(reason)
	if m == nil {
		return "", 0, false
	}

	number, numberErr := strconv.ParseInt(m[1], 10, 64)
	group, groupErr := strconv.Unquote(m[2])
	return group, number, numberErr == nil && groupErr == nil
}
