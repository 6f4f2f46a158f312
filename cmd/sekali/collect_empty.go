package main

import (
	"context"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/dlq"
)

// tableCounts count the tables that a connection sees without naming a schema.
var tableCounts = map[source.Kind]string{
	source.Postgres: "SELECT count(*) FROM pg_tables WHERE schemaname = ANY (current_schemas(false))",
	source.MySQL:    "SELECT count(*) FROM information_schema.tables WHERE table_schema = DATABASE()",
	source.SQLite:   "SELECT count(*) FROM sqlite_master",
}

// migrateEmptyDatabase creates the tables of letters for a team that has no service with Sekali, which would create them.
// A database that has other tables may have been named by mistake, so it still needs "migrate --apply".
func (a *app) migrateEmptyDatabase(ctx context.Context) error {
	given, err := a.givenInboxes()
	brokerURL, _ := a.brokerURL()
	if err != nil || len(given) > 0 || !a.hasDB() || brokerURL == "" {
		return err
	}

	o, err := a.sharedSource()
	if err != nil {
		return err
	}
	if err := a.connect(ctx, &o, true); err != nil {
		return err
	}

	limited, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()
	var tables int
	if err := o.db.QueryRowContext(limited, tableCounts[o.source.Kind]).Scan(&tables); err != nil || tables > 0 {
		return o.source.Explain(err)
	}

	if err := dlq.Migrate(ctx, o.db); err != nil {
		return o.source.Explain(err)
	}
	a.stderr.Linef("sekali: created the tables for dead letters in %s, which was empty", o.source)

	return nil
}
