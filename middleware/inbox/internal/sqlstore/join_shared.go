package sqlstore

import (
	"errors"
	"strings"
)

// The joining pool of pgxinbox applies the same rules through these functions.

// MayWrite reports whether a statement can do more than read.
func MayWrite(query string) bool { return effectOf(query) != readsOnly }

// MovesSavepoint reports whether a statement is SAVEPOINT, RELEASE or ROLLBACK.
func MovesSavepoint(query string) bool { return effectOf(query) == movesSavepoint }

// LocalSettings returns the settings that a statement changes until the end of its transaction.
func LocalSettings(query string, args []any) ([]string, error) { return localNames(query, args) }

// Goroutine identifies the calling goroutine.
func Goroutine() string { return goroutineID() }

// OfOutbox reports whether a statement is on the outbox. It must not wait for its turn: the outbox holds a lock
// meanwhile, which the open transaction needs to publish.
func OfOutbox(query string) bool { return strings.Contains(query, "sekali_outbox") }

// ErrDirtyRead fails a run that may have acted on rows that were never committed.
var ErrDirtyRead = errors.New("another goroutine of this handler may have read what a Rollback undoes: " +
	"they share one connection, so read in a transaction, or call the repositories one after another")
