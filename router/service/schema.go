package service

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// checkSchema refuses a database that lacks anything of the schema, and names all of it at once.
func checkSchema(ctx context.Context, db inbox.Database) error {
	dialect, lags := sqldb.Survey(ctx, db.Pool, db.Table, sqldb.Parts...)

	// The outbox deals with emptied tables itself. So does the inbox with its own, which another store may not need.
	lags = slices.DeleteFunc(lags, func(l sqldb.Lag) bool { return l.Emptied })
	if len(lags) == 0 || len(lags) == 1 && lags[0].Component == "inbox" {
		return nil
	}

	states := make([]string, len(lags))
	for i, l := range lags {
		states[i] = l.Component + " (" + describeLag(l) + ")"
	}

	command := "sekali migrate --apply"
	if db.Table != "" {
		command += " --table " + shell.Word(db.Table)
	}

	var hidden string
	if dialect == sqldb.MySQL.Name {
		hidden = "; MySQL also hides the tables on which this user has no privilege, so add --grant USER"
	}

	return fmt.Errorf(`the tables need a migration to schema version %d: %s; set Config.Migrate, or run "%s", `+
		"which has --print for your own migration tool%s", sqldb.SchemaVersion, strings.Join(states, ", "), command, hidden)
}

func describeLag(l sqldb.Lag) string {
	switch l.Version {
	case 0:
		return "missing"
	case 1:
		return "version 1, stop its services first"
	}

	return fmt.Sprintf("version %d", l.Version)
}
