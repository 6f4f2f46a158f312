package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"log/slog"
	"sync"
	"time"
)

const (
	// migrationSilence is how long the server waits for the next statement of a migration. It is short, because an
	// ALTER TABLE holds up every handler until its transaction ends. A statement itself may take any time.
	migrationSilence = 15 * time.Second
	// quietWait is how long a migration waits for another one without saying so.
	quietWait = 2 * time.Second
)

// explainWait calls lock, which waits for other migrations. If that takes long, it logs what the process waits for.
func (s Migrations) explainWait(ctx context.Context, db *sql.DB, lock func() error) error {
	var explaining sync.WaitGroup
	defer explaining.Wait()
	waiting, stop := context.WithCancel(ctx)
	defer stop()

	explaining.Go(func() {
		select {
		case <-time.After(quietWait):
		case <-waiting.Done():
			return
		}

		log := cmp.Or(s.Logger, slog.Default()).With("component", s.Component)
		if holder := s.lockHolder(waiting, db); holder != "" {
			log = log.With("database_session", holder)
		}
		log.InfoContext(ctx, "waiting for the migration lock, because another process is migrating Sekali's tables: "+
			"if that process has fallen silent, the database ends its session after "+migrationSilence.String())
	})

	return lock()
}

// lockHolder returns the server's number for the session that has the lock. It returns "" if it cannot find that out in
// time, as on a pool with one connection.
func (s Migrations) lockHolder(ctx context.Context, db *sql.DB) string {
	ctx, cancel := context.WithTimeout(ctx, quietWait)
	defer cancel()

	var holder sql.NullString
	if s.Dialect.lockHolder != "" {
		_ = s.Dialect.ask(ctx, db, s.Dialect.lockHolder, &holder)
	}
	return holder.String
}
