package inbox

import (
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var (
	// ErrNoKey means that no source of the key rule returned a key.
	ErrNoKey = errors.New("message has no idempotency key: send an event_id header or a message id, or choose a business key")
	// ErrConflict means that the key was processed before with other content. If a producer changes its resends, as with a
	// timestamp, make Claim.Fingerprint from the stable part of the message, and leave Claim.Content empty.
	ErrConflict = errors.New(errortext.Conflict)
	// ErrSplit means that the claim was committed without all of its writes, because a
	// handler ended the transaction itself. In a batch, all claims are then marked as split. In a batch, and in a
	// transaction without a claim, Sekali also takes a RESET ALL inside a DO block for the end of the transaction.
	ErrSplit = errors.New(errortext.Split)
	// ErrNotRegistered means that the consumer has no row in the registry.
	ErrNotRegistered = driver.ErrNotRegistered
	// ErrPaused means that an operator paused the consumer. Do claims nothing then.
	ErrPaused = errors.New("an operator paused the consumer")

	// Skip is an instruction. If a Key returns it, the message is acknowledged without a
	// claim and without a call of the handler. If a handler returns it, its transaction
	// is rolled back and the message is acknowledged. After a lost connection, a timeout or a
	// deadlock of that transaction, the message is retried instead. On Redis and on raw
	// transactions such errors can go unnoticed, so skip only on the error that you expect.
	Skip = errors.New("skip this message") //nolint:errname,staticcheck // an instruction, not a failure

)

type permanentError struct{ err error }

func (p *permanentError) Error() string { return p.err.Error() }
func (p *permanentError) Unwrap() error { return p.err }

// Permanent marks an error of a handler that no retry can help. The message becomes
// a dead letter after this attempt. Wrapping with %w keeps the mark. Nil stays nil.
func Permanent(err error) error {
	if err == nil {
		return nil
	}
	return &permanentError{err: err}
}

type retryAfterError struct {
	err   error
	delay time.Duration
}

func (r *retryAfterError) Error() string { return r.err.Error() }
func (r *retryAfterError) Unwrap() error { return r.err }

// RetryAfter marks an error of a handler that should be retried after d. Other messages go on meanwhile. Nil stays nil.
//
// It sets the next delay, but never shortens the time before the message becomes a dead letter. If short delays have
// used up MaxAttempts early, further attempts follow with the consumer's own delays, or with d if that is longer.
//
// The retry comes early only if it cannot be stored, or if a wait in place loses its connection or has more than 5 s left at
// a shutdown.
func RetryAfter(err error, d time.Duration) error {
	if err == nil {
		return nil
	}
	return &retryAfterError{err: err, delay: max(d, 0)}
}

// RetryDelay returns the delay of RetryAfter; ok is false if err has none.
func RetryDelay(err error) (delay time.Duration, ok bool) {
	if r, ok := errors.AsType[*retryAfterError](err); ok {
		return r.delay, true
	}
	return 0, false
}

func isPermanent(err error) bool {
	_, ok := errors.AsType[*permanentError](err)
	return ok
}

// ClassOf returns the class of an error that came from Do, and Permanent for errors
// marked so. All other errors are Plain.
func ClassOf(err error) driver.Class {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Class
	}
	if isPermanent(err) {
		return driver.Permanent
	}
	return driver.Plain
}

// class returns the class of an error of this inbox's database.
func (b *Inbox) class(err error) driver.Class {
	if c := ClassOf(err); c != driver.Plain {
		return c
	}
	return b.store.Class(err)
}

// Class is for other packages that use the same database outside a claim.
func (b privateInbox) Class(err error) driver.Class { return b.class(err) }
