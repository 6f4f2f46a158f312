package inbox

import (
	"context"
	"database/sql"
)

// Database is a SQL store that is not open yet, for service.Open. Get it from the function Connect of pginbox, mysqlinbox
// or sqliteinbox. For a pool of your own, these packages and pgxinbox have the function Database.
type Database struct {
	// Pool is where the outbox, the calls and the dead letters are kept.
	Pool *sql.DB
	// OwnsPool reports that Pool was made for this value, so the receiver must close it.
	OwnsPool bool
	// SizesPool reports that the receiver must also choose how many idle connections Pool keeps.
	SizesPool bool
	// Err is why there is no Pool. The receiver returns it.
	Err error
	// Config is what the user has set. The receiver completes it, and passes it to Open.
	Config Config
	// Table is the user's name for the table of claims, or empty.
	Table string
	// AllowLossOnCrash reports that the store accepts a database that can lose commits. The receiver then accepts it
	// for its other tables, too.
	AllowLossOnCrash bool
	// Migrate creates or upgrades the tables of the inbox.
	Migrate func(ctx context.Context) error
	// Open opens the inbox.
	Open func(ctx context.Context, c Config) (*Inbox, error)
}
