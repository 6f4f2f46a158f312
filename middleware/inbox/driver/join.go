package driver

import (
	"database/sql"
	"log/slog"
	"time"
)

// DBConfig configures the pool that Inbox.DB returns. It must have either Strict or Lenient.
type DBConfig struct {
	// Strict refuses a statement unless its context comes from a handler, Inbox.InTx, inbox.AllowPool or inbox.OnPool.
	// This catches a handler that drops its context, as db.Exec does. Defaults to false.
	Strict bool
	// Lenient runs such a statement on the plain pool, so that routes and jobs need no inbox.AllowPool. If a handler drops
	// its context, its write commits apart from the claim, and again with each retry. Defaults to false.
	Lenient bool
	// StatementSavepoints lets code go on after a failed write outside of BeginTx, such as a duplicate key. Only
	// PostgreSQL needs it, and it costs two round trips per write there. Defaults to false: the run fails.
	StatementSavepoints bool
	// MaxBuffer is how many bytes of a result are read ahead, so that other statements can run inside of a rows
	// loop. The rest of a larger result is streamed, and other statements are refused meanwhile. Defaults to 16 MiB.
	MaxBuffer int
}

// Joiner is a Store that supports Inbox.DB.
type Joiner interface {
	// DB must return a new pool whose statements use the Session of this store's database in their context. wait
	// limits how long a write or a BeginTx waits for the transaction of another goroutine.
	DB(c DBConfig, wait time.Duration, log *slog.Logger) *sql.DB
}
