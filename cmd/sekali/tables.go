package main

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const lettersTable = "sekali_dead_letters"

// openLetters is the tables of dead letters, or one of them, with the inboxes that judge them.
type openLetters struct {
	system.System // without Databases and Broker

	inboxes []openInbox
	homes   map[string]source.Source // of the tables, by name
	shared  bool                     // Letters is the table of --db
	warn    func(...advice.Text)     // see app.warnTyped

	lacksInbox bool // the database of --db has an inbox, and no inbox was given
}

// part returns l with only the table of s, see system.System.In.
func (l *openLetters) part(s *system.System) *openLetters {
	one := *l
	one.System = *s
	one.inboxes = slices.DeleteFunc(slices.Clone(l.inboxes), func(o openInbox) bool { return private.Of(s.Letters).Inbox(o.name) == nil })

	return &one
}

func (l *openLetters) source() source.Source { return l.homes[l.Name] }

// hasDB reports that --db or its variable names a shared table.
func (a *app) hasDB() bool {
	dsn, _ := a.either("--db", a.flags.db, "SEKALI_DB")
	return dsn != ""
}

// sharedName names the table of --db, for --in and in ids. It gives way to the names of inboxes.
func sharedName(inboxes map[string]bool) string {
	name := system.SharedTable
	for inboxes[name] {
		name += "-db"
	}

	return name
}

// sharedSource returns the database of --db. It is not open yet.
func (a *app) sharedSource() (o openInbox, err error) {
	dsn, from := a.either("--db", a.flags.db, "SEKALI_DB")
	if dsn == "" {
		return o, usagef("where are the dead letters? Give --db DSN, or set SEKALI_DB: to begin, collect them into an empty " +
			"database or a new SQLite file. For services that use Sekali, give --inbox name=DSN, or set SEKALI_INBOX")
	}

	a.secrets.Add(dsn)
	if o.source, err = source.Parse(from, dsn); err != nil {
		return o, usagef("%s", err)
	}

	return o, nil
}

// letters opens all inboxes and all tables of dead letters: that of --db, and those in the inboxes' databases. If the
// error is sqldb.ErrNoLettersTable, because --db or all of them lack one, the result has the rest.
func (a *app) letters(ctx context.Context) (*openLetters, error) { return a.openLetters(ctx, true) }

// lettersIfAny is letters for a command that also works without them.
func (a *app) lettersIfAny(ctx context.Context) (*openLetters, error) {
	l, err := a.letters(ctx)
	if !errors.Is(err, sqldb.ErrNoLettersTable) {
		return l, err
	}
	if len(l.Own) > 0 {
		a.stderr.Linef("sekali: --db has no dead letters: there is no table for them in %s", l.source())
	} else {
		a.stderr.Linef("sekali: no dead letters were collected: there is no table for them in %s", l.place())
	}

	return l, nil
}

func (a *app) openLetters(ctx context.Context, allowLoss bool) (l *openLetters, err error) {
	given, err := a.givenInboxes()
	if err != nil {
		return nil, err
	}
	l = &openLetters{System: *system.New(nil, a.flags.timeout), homes: make(map[string]source.Source), shared: a.hasDB()}
	l.warn = a.warnTyped
	if len(given) > 0 {
		if l.inboxes, err = a.inboxes(ctx); err != nil {
			return nil, err
		}
	}

	first, err := a.firstTable(ctx, l, len(given), allowLoss)
	if err != nil && !errors.Is(err, sqldb.ErrNoLettersTable) {
		return l, err
	}
	if len(given) == 0 && first.db != nil {
		warning := a.ungivenInbox(ctx, first)
		l.lacksInbox = warning != nil
		l.warn(warning)
	}
	if l.Letters == nil {
		if _, err := a.noLetters(ctx, l); err != nil {
			return nil, err
		}
	}
	if l.Aliases = make(map[string]string); a.flags.in != l.Name || !l.shared {
		a.ownTables(ctx, l, first, allowLoss)
	}

	l.Unknown = slices.Clone(a.unreachable)
	if err == nil && len(l.Tables())+len(l.Unread()) == 0 {
		err = l.explain(sqldb.ErrNoLettersTable)
	}

	return l, err
}

// firstTable opens the table that all inboxes judge, if there is one: that of --db, or of the only database.
func (a *app) firstTable(ctx context.Context, l *openLetters, given int, allowLoss bool) (o openInbox, err error) {
	switch {
	case l.shared || given == 0:
		if o, err = a.sharedSource(); err != nil {
			return o, err
		}
		l.Name = a.sharedName
		if err = a.connect(ctx, &o, false); err != nil && a.tolerant && len(l.inboxes) > 0 {
			a.unreachable = append(a.unreachable, system.Unknown{Kind: system.LettersTable, Err: err})
			return o, nil
		}
	case len(l.inboxes)+len(a.unreachable) == 1:
		o, l.Name = l.inboxes[0], l.inboxes[0].name
	default:
		return o, nil
	}

	if l.homes[l.Name] = o.source; err == nil {
		var table *dlq.Letters
		table, err = a.openTable(ctx, o, l.inboxes, allowLoss)
		l.SetLetters(table)
		err = l.explain(err)
	}

	return o, err
}

// ownTables opens the tables in the inboxes' databases, each once, and not that in first again.
func (a *app) ownTables(ctx context.Context, l *openLetters, first openInbox, allowLoss bool) {
	var groups [][]openInbox // of those that have the same table
	index := make(map[string]int)
	if first.db != nil && len(l.inboxes) > 0 && first.db != l.inboxes[0].db {
		index[a.tableID(ctx, first, lettersTable)] = -1
	}
	for _, o := range l.inboxes {
		i := -1
		if o.db != first.db {
			id := a.tableID(ctx, o, lettersTable)
			if _, seen := index[id]; !seen {
				index[id] = len(groups)
				groups = append(groups, nil)
			}
			i = index[id]
		}
		if l.Aliases[o.name] = l.Name; i >= 0 {
			groups[i] = append(groups[i], o)
			l.Aliases[o.name] = groups[i][0].name
		}
	}
	for alias, name := range a.aliases {
		l.Aliases[alias] = l.Aliases[name]
	}

	for _, judges := range groups {
		o := judges[0]
		switch own, err := a.openTable(ctx, o, judges, allowLoss); {
		case err == nil:
			l.AddTable(o.name, own)
			l.homes[o.name] = o.source
		case !errors.Is(err, sqldb.ErrNoLettersTable):
			a.unreachable = append(a.unreachable, system.Unknown{Kind: system.OwnLetters, Name: o.name, Err: o.source.Explain(err)})
		}
	}
}

func (a *app) openTable(ctx context.Context, o openInbox, judges []openInbox, allowLoss bool) (*dlq.Letters, error) {
	ctx, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()

	c := dlq.Config{Inboxes: make(map[string]*inbox.Inbox), AllowLossOnCrash: allowLoss, Logger: a.logger()}
	c.AllowReadOnly = allowLoss // only the collector is strict
	for _, judge := range judges {
		c.Inboxes[judge.name] = judge.box
	}
	table, err := dlq.Open(ctx, o.db, c)

	return table, o.unlessHidden(ctx, err, sqldb.ErrNoLettersTable, "dlq", lettersTable)
}

// noLetters gives l an empty table in memory that accepts no letter, see system.System.StandIn.
func (a *app) noLetters(ctx context.Context, l *openLetters) (*openLetters, error) {
	memory, err := sql.Open("sqlite", ":memory:")
	if err != nil {
		return nil, err
	}
	a.opened = append(a.opened, memory)
	memory.SetMaxOpenConns(1) // each connection has a memory of its own
	if err := dlq.Migrate(ctx, memory); err != nil {
		return nil, err
	}

	empty, err := a.openTable(ctx, openInbox{db: memory}, l.inboxes, true)
	if l.SetStandIn(empty); err == nil {
		_, err = memory.ExecContext(ctx, "PRAGMA query_only = ON")
	}

	return l, err
}

// place says where a table of letters was looked for.
func (l *openLetters) place() string {
	if home, ok := l.homes[l.Name]; ok {
		return home.String()
	}

	return "the databases of the inboxes"
}

// unlessHidden replaces the error noTable if MySQL only hides the table from this user.
func (o openInbox) unlessHidden(ctx context.Context, err, noTable error, component, table string) error {
	if o.source.Kind != source.MySQL || !errors.Is(err, noTable) {
		return err
	}

	return cmp.Or(sqldb.CheckHidden(ctx, o.db, component, table), err)
}

// tableIDs need no privilege. DSNs cannot tell: a server has many addresses, and a search path chooses among tables.
var tableIDs = map[source.Kind]string{
	source.Postgres: "SELECT concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), current_database(), " +
		"to_regclass('TABLE')::oid)",
	source.MySQL: "SELECT CONCAT_WS(' ', @@hostname, @@port, @@server_id, DATABASE(), (SELECT UNIX_TIMESTAMP(create_time) " +
		"FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 'TABLE'))",
	source.SQLite: "SELECT file FROM pragma_database_list WHERE name = 'main'",
}

// tableID is equal for databases in which these names mean the same tables. A server that does not say is its own.
func (a *app) tableID(ctx context.Context, o openInbox, tables ...string) (all string) {
	ctx, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()

	for _, table := range tables {
		var id string
		if o.db.QueryRowContext(ctx, strings.Replace(tableIDs[o.source.Kind], "'TABLE'", "'"+table+"'", 1)).Scan(&id) != nil {
			return o.source.Address + " " + o.name
		}
		all += id + "\n"
	}

	return all
}
