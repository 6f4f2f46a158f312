package main

import (
	"context"
	"errors"
	"strings"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
	"github.com/sekali-mq/sekali/internal/shell"
)

// tablePerService reports that there are several inboxes, and no --db.
func (a *app) tablePerService() bool {
	dsn, _ := a.either("--db", a.flags.db, "SEKALI_DB")
	given, _ := a.givenInboxes()

	return dsn == "" && len(given) > 1
}

// allLetters opens the dead letters of every given database. named opens those of --db, or of the only inbox.
func (a *app) allLetters(ctx context.Context, named func(context.Context) (*openLetters, error)) (l *openLetters, err error) {
	if a.tablePerService() {
		l = new(openLetters)
		if l.inboxes, err = a.inboxes(ctx); err == nil {
			l, err = a.noLetters(ctx, l) // it lists the consumers of all inboxes
		}
	} else {
		l, err = named(ctx)
	}
	if err == nil {
		a.addOwnTables(ctx, l)
	}

	return l, err
}

// addOwnTables opens the tables in the inboxes' databases, each once, and not that of l again.
func (a *app) addOwnTables(ctx context.Context, l *openLetters) {
	seen := make(map[string]bool)
	if l.home.db != nil {
		if len(l.inboxes) == 0 || l.home.db == l.inboxes[0].db {
			return
		}
		seen[a.tableID(ctx, l.home)] = true
	}

	for _, o := range l.inboxes {
		id := a.tableID(ctx, o)
		if seen[id] {
			continue
		}

		limited, cancel := context.WithTimeout(ctx, a.flags.timeout)
		own, err := dlq.Open(limited, o.db, a.lettersConfig([]openInbox{o}, true))
		switch err = o.unlessHidden(limited, err, dlq.ErrNoTable, "dlq", "sekali_dead_letters"); {
		case err == nil:
			l.own, seen[id] = append(l.own, ops.Table{Letters: own, Name: o.name}), true
		case !errors.Is(err, dlq.ErrNoTable):
			a.unreachable = append(a.unreachable, ops.Unknown{What: ops.OwnLetters(o.name), Err: o.source.Explain(err)})
		}
		cancel()
	}
}

// tableIDs need no privilege. DSNs cannot tell: a server has many addresses, and a search path chooses among tables.
var tableIDs = map[source.Kind]string{
	source.Postgres: "SELECT concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), current_database(), " +
		"to_regclass('sekali_dead_letters')::oid)",
	source.MySQL: "SELECT CONCAT_WS(' ', @@hostname, @@port, @@server_id, DATABASE(), (SELECT UNIX_TIMESTAMP(create_time) " +
		"FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 'sekali_dead_letters'))",
	source.SQLite: "SELECT file FROM pragma_database_list WHERE name = 'main'",
}

// tableID is equal for databases with the same table of dead letters. If the server does not say, the DSN decides.
func (a *app) tableID(ctx context.Context, o openInbox) (id string) {
	ctx, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()
	if o.db.QueryRowContext(ctx, tableIDs[o.source.Kind]).Scan(&id) != nil {
		return o.source.Address
	}

	return id
}

// forInbox adds --in to the commands in a text, if they would ask for a database without it.
func (a *app) forInbox(name, text string) string {
	if !a.tablePerService() {
		return text
	}

	return a.forTable(name, text)
}

// forTable makes the commands in a text use the own table of an inbox, if one is named. SEKALI_DB would lead them to
// other letters with the same ids.
func (a *app) forTable(name, text string) string {
	if name == "" {
		return text
	}

	start := "sekali"
	if a.env["SEKALI_DB"] != "" {
		start = "SEKALI_DB= sekali"
	}
	if a.flags.in == "" { // or commands adds it
		start += " --in " + shell.Word(name)
	}

	return printed.ReplaceAllStringFunc(text, func(command string) string { return start + strings.TrimPrefix(command, "sekali") })
}

// ownTable names the own table of an inbox.
func (a *app) ownTable(name string) string {
	if a.flags.db != "" {
		return "the table of " + name + " (omit --db for it)"
	}

	return "the table of " + name
}
