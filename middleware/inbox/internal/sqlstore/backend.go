package sqlstore

import (
	"context"
	"database/sql"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Backend is what a store supplies: how claims are made and read in its database. All fields are required, except
// where they say otherwise. Times are microseconds since 1970, UTC.
type Backend struct {
	*sqldb.Dialect

	// Words says which statements of a handler may end the transaction.
	Words join.Words
	// Bind starts the arguments of one statement.
	Bind func() *sqldb.Binder

	// Claim inserts a claim as the first write of tx. A claim without a key inserts nothing.
	Claim func(ctx context.Context, tx *sql.Tx, t Table, c driver.Claim, wait time.Duration) (Inserted, error)
	// ClaimAll inserts the claims of a batch that do not exist yet, also as the first write of tx. It
	// returns records with their keys and processed_at.
	ClaimAll func(ctx context.Context, tx *sql.Tx, t Table, cs []driver.Claim, wait time.Duration) ([]driver.Record, error)
	// Prove returns nil if tx is healthy and still the transaction of Claim, and an error
	// that wraps driver.ErrEnded if it is another one.
	Prove func(ctx context.Context, tx *sql.Tx, i Inserted) error
	// ProvesAlways: a handler can miss an error that ends the transaction, and COMMIT would not report it. So every
	// commit needs the proof, not only after statements that Words does not know. Shortcuts.ProvesApart has an exception.
	ProvesAlways bool
	// Recovers: ROLLBACK TO SAVEPOINT makes the transaction healthy again after any error. Otherwise it does so only
	// after an error for which AbortsTx is false.
	Recovers bool
	// AbortsTx reports whether this error of a statement may have ended the whole transaction, or must end it.
	AbortsTx func(err error) bool
	// MayIgnore reports whether this error of a statement can be a business answer, such as a duplicate key, so that the
	// run may go on and commit. After any other error, only ROLLBACK TO SAVEPOINT is sent. Defaults to nil: the database
	// itself refuses to commit after any error.
	MayIgnore func(err error) bool
	// OneResult: a statement must not be sent while a result is open.
	OneResult bool
	// WatchesTx: the driver cancels a running statement when the context of its transaction ends.
	WatchesTx bool
	// Isolation is the level that BEGIN gives without naming one, after Pin. Defaults to unknown.
	Isolation sql.IsolationLevel
	// State is that of join.Rules. Only PostgreSQL has it.
	State func(err error) string

	// Shortcuts saves round trips. Defaults to nil: the driver begins and ends all transactions.
	Shortcuts *Shortcuts
	// MarkShortcut saves round trips of the marks that count crashes. Defaults to nil: they take a transaction.
	MarkShortcut *MarkShortcut
	// LoneRead returns a SELECT, whose values come from Bind, as a text for sqldb.Dialect.TryAlone. Defaults to nil: each
	// read takes a transaction.
	LoneRead func(statement string) string

	// Enter waits until a transaction may begin. Defaults to nil: any number at once.
	Enter func(ctx context.Context, wait time.Duration) (leave func(), err error)
	// Pin prepares a connection so that nothing stays which is sent after the database has
	// ended the transaction. restore undoes that, and reports whether the connection can be used
	// again. broken: something is wrong with it, or the transaction may still be open. Defaults to
	// nil.
	Pin func(ctx context.Context, c *sql.Conn) (restore func(broken bool) (usable bool), err error)

	// Lookup makes a statement that returns a row for each claim: its index in cs, 1 if it
	// exists, Table.Prints, processed_at, its age, and the consumer's horizon. Times and
	// ages are microseconds.
	Lookup func(b *sqldb.Binder, t Table, cs []driver.Claim) string
	// Register makes an INSERT of the consumer. It does nothing if the name exists, or fails
	// with an error for which Duplicate is true.
	Register func(b *sqldb.Binder, t Table, c driver.Consumer, formerNames string) string
	// Duplicate defaults to nil: Register does not fail.
	Duplicate func(err error) bool

	// ProcessedAt reads a claim's time.
	ProcessedAt func(column string) string
	// Renewed is the value of processed_at for a claim that is made now.
	Renewed string
	// Latest reads the latest time at which a claim may have been inserted, if an existing
	// table does not know it exactly. Defaults to ProcessedAt.
	Latest func(column string) string
	// Among is the condition that a column is one of keys, at most keyStep of them.
	Among func(b *sqldb.Binder, column string, keys []string) string
	// Pages lets a purge read the table in the order of its storage. Defaults to nil: it follows the key.
	Pages PageReader

	// Await makes an INSERT of a claim that waits, within the limit that AwaitLimit sets, for an open
	// transaction that has inserted it. It is undone. Defaults to nil: an UPDATE waits for that, too.
	Await      func(b *sqldb.Binder, t Table, c driver.Claim) string
	AwaitLimit string
	// Touch makes the first statement of a write. It takes the database's write lock, or sets limits.
	// Defaults to nil: none is needed.
	Touch func(t Table) string
	// WaitTimeout is the wait_timeout of MySQL's sessions, in seconds. Transactions without a Touch shorten it.
	WaitTimeout int

	// Class is the store's Class.
	Class func(err error) driver.Class
	// Uncommitted reports whether an error of COMMIT says that nothing was committed.
	Uncommitted func(err error) bool
}

// Inserted is the result of a claim. It is empty if the key existed already.
type Inserted struct {
	// At is processed_at. Zero if nothing was inserted.
	At time.Time
	// Transaction is its number, if the database has one for Prove.
	Transaction string
}
