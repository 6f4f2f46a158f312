package txn

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Tx is one open transaction. One without an Owner is a producer's own, of which we see neither begin nor end.
type Tx struct {
	// Owner is the run that began it.
	Owner Owner
	// Outer is the transaction of another inbox around this one, or nil.
	Outer *Tx
	// Handle is that of the driver.Session.
	Handle any
	// Joined is set together with Handle. It is nil unless the store is one of our SQL stores.
	Joined Joined
	// Caller is the context that began the run. For InTx inside a handler, it has that handler's claim.
	Caller context.Context
	// Service is that of the inbox, or "".
	Service string
	// Origin identifies the consumer across renames and restores, see identity.Derive. It is empty in InTx.
	Origin string
	// Batch is true if the transaction has the claims of a batch.
	Batch bool
	// Handler names the handler among those of its consumer: it is the type of the message, or "".
	Handler string
	// Trial is true if the run only finds out whether a CQRS processor ignores the message. It is always rolled back.
	Trial bool
	// Ignored is true once a CQRS processor has ignored the message because of its type.
	Ignored atomic.Bool
	// Isolation is the level to begin with. sql.LevelDefault leaves the choice to the store.
	Isolation sql.IsolationLevel
	// ClaimWait limits the wait for the claim, but not for the handler's locks. Zero leaves it to the wait of Begin.
	ClaimWait time.Duration
	// Repeatable reports that the owner can run the handler again. InTx cannot.
	Repeatable bool
	// Repeated reports that an earlier run of this attempt has called Repeat.
	Repeated bool
	// Early is true if the transaction begins while the consumer's previous one commits.
	Early bool
	// Observing is true in mode Observe.
	Observing bool
	// Original is the stored fingerprint of the message that an observed duplicate is a copy of, or nil.
	Original []byte
	// Checked has the names of the outboxes that were found in this database. The runs of an inbox share it.
	Checked *sync.Map
	// Unseen is true once the user's code has taken inbox.UncheckedTx, whose statements Sekali does not see.
	Unseen atomic.Bool
	// Internal is true if the run calls only Sekali's own code, which never takes the *sql.Tx.
	Internal atomic.Bool
	// Published belongs to the outbox.
	Published Published

	used, published, mayIdle atomic.Bool // see Usage

	closing    atomic.Bool
	repeats    atomic.Bool
	aborted    atomic.Pointer[error]
	savepoints atomic.Int64
	innermost  atomic.Pointer[savepoint]

	mu         sync.Mutex
	committed  []func()
	suspects   []Prober
	messages   []context.Context
	oneMessage [1]context.Context // the memory of messages, for one message
	bound      []any
	ended      bool
}

// ClaimWait returns how long the transaction of ctx waits for its claim, if it waits so long for other locks.
func ClaimWait(ctx context.Context, lockWait time.Duration) time.Duration {
	if tx := From(ctx); tx != nil && tx.ClaimWait != 0 {
		return tx.ClaimWait
	}
	return lockWait
}

// Owner is a run of an inbox, and the context of its handler.
type Owner interface {
	context.Context

	// Holds reports whether the transaction made the claim of a stored key.
	Holds(key string) bool
	// ClaimedAt is when the transaction made the claim of its one message, by the database's clock, or zero.
	ClaimedAt() time.Time
	// Raise says that the statements of a repository need a higher isolation level. The result, if any, aborts the run.
	Raise(level sql.IsolationLevel, reason string) error
	// Warn logs a text once for the consumer.
	Warn(text string)
}

// Published is what a transaction has published so far. Lock it first.
type Published struct {
	sync.Mutex

	// Incoming has the contexts of the handled messages, by the ids that can be inherited from them.
	Incoming map[string]context.Context
	// Derived counts the derived ids by topic.
	Derived map[string]int
	// Chosen has the writes of each id that the sender chose.
	Chosen map[Event][]Write
	// ErrorReply is the error that the handler has sent as its reply to a request, or nil.
	ErrorReply error
}

// Event is an id on a topic.
type Event struct{ Topic, ID string }

// Write is one row of an event.
type Write struct {
	Content [sha256.Size]byte
	Timer   bool
	Name    string
	Cause   string // the key of the incoming message, or ""
}

// Prober is one of our tables. Its values must be comparable.
type Prober interface {
	// Probe returns nil if the table accepts rows. It needs a connection, so it is called after the rollback.
	Probe(ctx context.Context) error
}

// Abort fails the run even if the handler drops or replaces err, which it returns. It does nothing with nil.
func (tx *Tx) Abort(err error) error {
	if err != nil {
		cause := err
		tx.aborted.CompareAndSwap(nil, &cause)
	}
	return err
}

// Aborted returns the first error of Abort.
func (tx *Tx) Aborted() error {
	if cause := tx.aborted.Load(); cause != nil {
		return *cause
	}
	return nil
}

// Repeat is Abort for a Repeatable run that is certain not to commit. The owner runs it again, whatever the handler
// returns, and that costs no attempt.
func (tx *Tx) Repeat(err error) error {
	tx.repeats.Store(true)
	return tx.Abort(err)
}

// Repeats reports whether Repeat was called.
func (tx *Tx) Repeats() bool { return tx.repeats.Load() }

// AfterCommit calls fn after the commit, and never after a rollback. fn must not block.
func (tx *Tx) AfterCommit(fn func()) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.committed = append(tx.committed, fn)
}

// Committed calls the funcs of AfterCommit.
func (tx *Tx) Committed() {
	tx.mu.Lock() // the handler may have left a goroutine
	defer tx.mu.Unlock()
	for _, fn := range tx.committed {
		fn()
	}
}

// Suspect notes a table of ours that may be the reason if the run fails.
func (tx *Tx) Suspect(table Prober) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if !slices.Contains(tx.suspects, table) {
		tx.suspects = append(tx.suspects, table)
	}
}

// Suspects returns the tables of Suspect.
func (tx *Tx) Suspects() []Prober {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.suspects
}

// Handling records the context of a message in the transaction that handles it, if there is one.
func Handling(message context.Context) {
	if tx := From(message); tx != nil {
		tx.mu.Lock()
		defer tx.mu.Unlock()

		if tx.messages == nil {
			tx.messages = tx.oneMessage[:0]
		}
		tx.messages = append(tx.messages, message)
	}
}

// Messages returns what Handling has recorded. Of two contexts of one message, the later has more values.
func (tx *Tx) Messages() []context.Context {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.messages
}

// Open reports whether the handler still runs. tx may be nil.
func (tx *Tx) Open() bool {
	if tx == nil {
		return false
	}

	tx.mu.Lock()
	defer tx.mu.Unlock()
	return !tx.ended
}
