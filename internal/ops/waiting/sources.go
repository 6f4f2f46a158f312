package waiting

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Source is a database that can have retries or timers, for a reader with statements of its own.
type Source struct {
	system.Database

	// DB has the tables of the outbox if Link is set, and table sekali_queued if HasQueues is. It is nil without both.
	DB        *sqldb.DB
	HasQueues bool
	// HasDeadLetters reports whether a queue of that table keeps dead letters for the collector, and no retries.
	HasDeadLetters func(queue string) bool
	// Err says why the database could not be opened.
	Err error
}

// Sources opens each database once, except those that have failed already.
func Sources(ctx context.Context, s *system.System, failed []system.Unknown) (sources []Source) {
	all, _ := databases(s) // the others are among s.Unknown
	for _, d := range all {
		if slices.ContainsFunc(failed, func(u system.Unknown) bool { return u.Name != "" && u.Name == d.Name }) {
			continue
		}

		err := d.open(ctx)
		sources = append(sources, Source{
			Database: d.Database, DB: d.db, HasQueues: d.hasQueues, HasDeadLetters: d.hasDeadLetters, Err: err,
		})
	}

	return sources
}
