package sqldb

import (
	"context"
	"database/sql"
)

// Parts are the parts of the schema, under their names in sekali_schema. A service needs all of them. A program
// that is wired by hand may have only some.
var Parts = []string{"inbox", "outbox", "calls", "dlq", "order", "endpoint", "replay", "queues"}

// Lag describes a part whose tables need a migration.
type Lag struct {
	Component string
	// Version is 0 without tables.
	Version int
	// Emptied reports that the tables are complete, but have lost a row that a migration inserts.
	Emptied bool
}

// Survey returns the dialect of pool, and the components whose tables are missing or outdated. It leaves out those that
// the program does not link, or whose state it cannot read. table is the inbox's Config.Table.
func Survey(ctx context.Context, pool *sql.DB, table string, components ...string) (dialect string, lags []Lag) {
	d, err := detect(ctx, pool)
	if err != nil {
		return "", nil
	}

	for _, component := range components {
		s, err := FindMigrations(component, d.Name, table)
		if err != nil {
			continue
		}
		if state, err := s.find(ctx, pool); err == nil && (!state.complete() || state.emptied()) {
			lags = append(lags, Lag{Component: component, Version: state.Version, Emptied: state.emptied()})
		}
	}
	return d.Name, lags
}
