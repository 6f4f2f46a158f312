package driver

import (
	"bytes"
	"context"
	"time"
)

// Store keeps claims in a database.
//
// All methods must be safe for concurrent use. Keys arrive in their stored form
// (inbox.StoredKey) and must be compared byte by byte.
type Store interface {
	Admin

	// Begin opens a transaction and inserts the claim as its first write. A claim
	// without a key inserts nothing; everything else stays the same.
	//
	// "Nothing inserted" must mean that the key exists already, and nothing else.
	// Every other failure must be an error. If another transaction holds the claim
	// for longer than wait, the error must wrap ErrBusy. After an error nothing may
	// stay open, and the connection must not be used again: its settings may be the
	// cause.
	//
	// ctx bounds the whole transaction, not only the call. When ctx ends, the store
	// must roll the transaction back.
	Begin(ctx context.Context, c Claim, wait time.Duration) (Session, Record, error)

	// BeginBatch does the same for many claims of one consumer, whose keys differ and are in
	// rising order. It inserts those that do not exist, and returns their records in any order, with
	// Key and ProcessedAt. The others are looked at one by one later.
	//
	// If the database can do that, batches of one consumer take turns, also those of other
	// instances. It must then end the transaction of an instance that hangs for longer than wait.
	BeginBatch(ctx context.Context, cs []Claim, wait time.Duration) (Session, []Record, error)

	// Split marks the claim in a transaction of its own if it is in the table as r
	// describes it: with the same key and the same ProcessedAt. It must not touch a
	// claim that another transaction inserted later. marked reports whether the claim
	// was there.
	Split(ctx context.Context, r Record) (marked bool, err error)

	// Class returns the class of an error of this database or its driver, wrapped or
	// not. It returns Plain for errors that it does not know.
	Class(err error) Class

	// MaxOpen returns how many transactions the pool allows at once; 0 means no limit.
	MaxOpen() int
}

// Session is an open transaction that holds a claim. One goroutine uses it at a
// time. Commit or Rollback is called once, and nothing after it.
type Session interface {
	// Handle returns what the handler uses to write in the transaction: a DBTX, or a
	// type of the store's own. Commit and Rollback must make it unusable first.
	Handle() any

	// Check returns nil if the transaction is open and healthy. Otherwise it returns
	// the cause: the first error of the handle, or the answer of the server.
	Check(ctx context.Context) error

	// Commit commits the transaction synchronously. It must not commit if a statement
	// failed and no ROLLBACK TO SAVEPOINT undid that, or if the transaction that holds
	// the claim is not open any more.
	//
	// The error wraps ErrEnded if the handler ended the transaction. It wraps
	// ErrNotKnown if the handler may have ended it. Then nothing may stay of what followed.
	// It wraps ErrUnknownCommit if COMMIT was sent and the server did not say that it
	// failed.
	Commit(ctx context.Context) error

	// Rollback rolls the transaction back. Its error wraps ErrEnded or ErrNotKnown in the
	// same cases as the error of Commit. It may also return the error of the ROLLBACK itself: if
	// that has the class Down, the handler's error counts as an outage.
	Rollback(ctx context.Context) error
}

// Record is what a store knows about one claim.
type Record struct {
	// Claim that it is about.
	Claim Claim
	// New reports that this transaction inserted the claim (Begin only).
	New bool
	// Found reports that a committed claim exists. If Begin returns a record that is
	// neither New nor Found, the engine tries once more and then fails.
	Found bool
	// Fingerprint of the claim that was found; nil if it has none.
	Fingerprint []byte
	// Content of the claim that was found; nil if it has none.
	Content []byte
	// ProcessedAt is when the claim was inserted, by the clock of the database. With
	// the key it identifies one insertion.
	ProcessedAt time.Time
	// Age of the claim that was found, by the clock of the database.
	Age time.Duration
	// Horizon of the consumer (Lookup only): before this time the absence of a claim
	// proves nothing. Zero if the consumer is not registered.
	Horizon time.Time
}

// Split reports whether the claim that was found is marked as committed without
// its writes.
func (r Record) Split() bool { return r.Found && bytes.Equal(r.Fingerprint, splitMark) }
