package driver

import (
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
)

// Class groups errors by what can be done about them. Stores derive it from
// SQLSTATE or error number, never from text.
type Class uint8

const (
	// Plain is any other error of a handler, foreign keys and unique violations
	// included. The message is tried again a limited number of times.
	Plain Class = iota
	// Transient means that the database undid the transaction (serialization failure,
	// deadlock, lock wait). The whole transaction is run again, which does not count
	// as an attempt.
	Transient
	// Unknown is a commit without an answer. A new claim finds out what happened.
	Unknown
	// Down means that the database cannot be reached, accepts no work, or lacks a
	// resource such as disk space. The consumer pauses.
	Down
	// Cancelled means that the caller's context ended. The delivery goes back.
	Cancelled
	// Permanent means that no retry can help, as with invalid data. The message
	// becomes a dead letter.
	Permanent
	// Config is a configuration error: a missing table, a missing privilege, the wrong
	// store. Before the claim, the consumer pauses and nothing becomes a dead letter.
	Config
)

// String returns the word used in logs.
func (c Class) String() string {
	return [...]string{"plain", "transient", "unknown", "down", "cancelled", "permanent", "config"}[c%7]
}

// Errors that stores return.
var (
	// ErrBusy means that another transaction holds the claim.
	ErrBusy = errors.New("another transaction holds the claim")
	// ErrEnded means that the transaction which holds the claim is not the open one.
	ErrEnded = errors.New("the handler ended the claim's transaction: use no COMMIT, ROLLBACK or BEGIN inside a handler")
	// ErrNotKnown means that the handler may have ended the claim's transaction. The
	// server could not be asked, or may have undone the transaction itself.
	ErrNotKnown = errors.New("it is not known whether the handler ended the claim's transaction")
	// ErrUnknownCommit means that COMMIT was sent and its answer was lost.
	ErrUnknownCommit = errors.New("commit was sent, its answer was lost")
	// ErrNotRegistered means that the consumer has no row in the registry.
	ErrNotRegistered = errors.New("consumer is not registered: call Inbox.Register before the first message")
)

// Error is what the inbox and its stores return: the operation, the claim, the
// class and the cause.
type Error struct {
	// Op is what failed, such as "claim" or "commit".
	Op string
	// Claim that it was about. Empty if there is none.
	Claim Claim
	// Class says what can be done about it.
	Class Class
	// Claimed reports that the error came after the claim was inserted. What the
	// handler did is then undone, and the cause may be this message alone.
	Claimed bool
	// ClaimedAt is when the failed run inserted the claim, by the clock of the
	// database. It proves that the key was not processed before. Zero if it inserted
	// none.
	ClaimedAt time.Time
	// Err is the cause.
	Err error
}

// Error names the operation and the claim before the cause, in which secrets are masked.
func (e *Error) Error() string {
	cause := secret.Mask(e.Err.Error())
	if e.Claim.Consumer == "" && e.Claim.Key == "" {
		return e.Op + ": " + cause
	}
	return e.Op + " " + e.Claim.String() + ": " + cause
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// ConfigErrorf returns an error of class Config; %w works. The text must say what
// to do.
func ConfigErrorf(op, format string, args ...any) error {
	return &Error{Op: op, Class: Config, Err: fmt.Errorf(format, args...)}
}
