package driver

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
)

// Limits of what a store has to hold.
const (
	// MaxConsumerBytes is the longest consumer name, in bytes.
	MaxConsumerBytes = 100
	// MaxKeyBytes is the longest stored key, in bytes.
	MaxKeyBytes = 200
)

// Claim names one business intent for one consumer. Two deliveries with the same
// Consumer and Key are copies of each other: their effect is committed at most
// once.
type Claim struct {
	// Consumer is the name under which a handler remembers keys, by default the
	// queue. At most 100 bytes.
	Consumer string
	// Key is the idempotency key. It may hold any bytes, but not only blanks.
	Key string
	// Fingerprint identifies the content, see inbox.Fingerprint. Nil is not compared.
	Fingerprint []byte
	// Content identifies the decoded body and the message type, see inbox.Fingerprints. It is opaque, and has at most
	// 255 bytes. If it is nil, or the store does not keep it, Fingerprint decides alone.
	Content []byte
	// Lane is the ordering key of the message, such as an order number, and Type says which event it is, such as its
	// routing key. Logs and traces show both. If there is a Lane, the SQL stores keep both, so that sekali explain finds
	// the claim. Neither is compared. A store gets the hash of a text that it could not take as a key.
	Lane, Type string
}

// String quotes the key, because it may hold any bytes.
func (c Claim) String() string { return fmt.Sprintf("%s/%q", c.Consumer, c.Key) }

// splitMark is the fingerprint of a claim that was committed without its writes.
// Real fingerprints begin with their version, and no version is 0.
var splitMark = []byte{0}

// SplitMark returns what Store.Split writes into the fingerprint column.
func SplitMark() []byte { return bytes.Clone(splitMark) }

// DBTX is a handle on the claim's transaction, as database/sql, sqlc, GORM and bun
// know it. It refuses statements that would end the transaction.
type DBTX interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
	PrepareContext(ctx context.Context, query string) (*sql.Stmt, error)
}

// Stmt is a prepared statement in the claim's transaction. Its methods are those of a *sql.Stmt.
type Stmt interface {
	ExecContext(ctx context.Context, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, args ...any) *sql.Row
}

// SQLHandle is the Handle of the stores on database/sql, for inbox.Tx, Stmt, SQLTx and UncheckedTx.
type SQLHandle interface {
	DBTX
	Stmt(ctx context.Context, stmt *sql.Stmt) (Stmt, error)
	SQLTx() (*sql.Tx, error)
	UncheckedTx() (*sql.Tx, error)
}

// HandleKey is the context key under which a handler's context has the Handle of
// its Session.
type HandleKey struct{}
