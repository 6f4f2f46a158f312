package service

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// components have tables. A service starts without those of optionalFor.
var (
	components  = []string{"inbox", "outbox", "dlq", "calls", "order", "endpoint"}
	optionalFor = map[string]string{"calls": "HandleCall", "order": "Options.Order", "endpoint": "App.Idempotent"}
)

// explainTables adds to err everything that needs a migration, if the service cannot start without one.
func explainTables(ctx context.Context, db inbox.Database, keepsSent, databaseQueues bool, err error) error {
	needed := slices.Clone(components)
	if keepsSent {
		needed = append(needed, recovery.Component)
	}
	if databaseQueues {
		needed = append(needed, queued.Component)
	}

	dialect, lags := sqldb.Survey(ctx, db.Pool, db.Table, needed...)
	if !slices.ContainsFunc(lags, func(l sqldb.Lag) bool { return !l.Usable && optionalFor[l.Component] == "" }) {
		return err
	}

	var names, states []string
	source := "--dialect " + dialect
	for _, l := range lags {
		names, states = append(names, l.Component), append(states, describeLag(l))
		if l.Version > 0 { // only the database knows which steps are due
			source = "--inbox DSN"
		}
	}
	if db.Table != "" {
		source += " --table " + shell.Word(db.Table)
	}

	return fmt.Errorf("tables need a migration: %s; set Config.Migrate, or give your migration tool the output of: "+
		"sekali migrate %s --print %s\n%w", strings.Join(states, ", "), strings.Join(names, " "), source, err)
}

// explainOptional adds the command to the error of a component without tables. Nil stays nil.
func explainOptional(component string, err error) error {
	if err == nil {
		return nil
	}

	return fmt.Errorf("%w; or set Config.Migrate, or print them with: sekali migrate %s --print", err, component)
}

func describeLag(l sqldb.Lag) string {
	state := "incomplete"
	switch {
	case l.Version == 0:
		state = "missing"
	case l.Version == 1:
		state = "version 1, stop its services first"
	case l.Emptied:
		state = "emptied"
	case l.Usable:
		state = fmt.Sprintf("version %d of %d", l.Version, l.Latest)
	}
	if feature := optionalFor[l.Component]; feature != "" {
		state += ", only for " + feature
	}

	return l.Component + " (" + state + ")"
}
