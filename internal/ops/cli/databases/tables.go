package databases

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/collect"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const lettersTable = "sekali_dead_letters"

// Letters is the tables of dead letters, or one of them, with the inboxes that judge them.
type Letters struct {
	system.System // without Databases and Broker

	Inboxes []Inbox
	Homes   map[string]source.Source // of the tables, by name
	Shared  bool                     // Letters is the table of --db
	warn    func(...advice.Text)     // see App.WarnTyped

	LacksInbox bool // the database of --db has an inbox, and no inbox was given
}

// Part returns l with only the table of s, see systems.Open.System.In.
func (l *Letters) Part(s *system.System) *Letters {
	one := *l
	one.System = *s
	one.Inboxes = slices.DeleteFunc(slices.Clone(l.Inboxes), func(o Inbox) bool { return private.Of(s.Letters).Inbox(o.Name) == nil })

	return &one
}

func (l *Letters) source() source.Source { return l.Homes[l.Name] }

// SharedSource returns the database of --db. It is not open yet.
func SharedSource(a *invocation.App) (o Inbox, err error) {
	dsn, from := a.Either("--db", a.Flags.DB, "SEKALI_DB")
	if dsn == "" {
		return o, exit.Usagef("where are the dead letters? Give --db DSN, or set SEKALI_DB: to begin, collect them into an empty " +
			"database or a new SQLite file. For services that use Sekali, give --inbox name=DSN, or set SEKALI_INBOX")
	}

	a.Secrets.Add(dsn)
	if o.Source, err = source.Parse(from, dsn); err != nil {
		return o, exit.Usagef("%s", err)
	}

	return o, nil
}

// OpenLetters opens all inboxes and all tables of dead letters: that of --db, and those in the inboxes' databases. If the
// error is sqldb.ErrNoLettersTable, because --db or all of them lack one, the result has the rest.
func OpenLetters(ctx context.Context, a *invocation.App) (*Letters, error) {
	return OpenLettersWith(ctx, a, true)
}

// LettersIfAny is letters for a command that also works without them.
func LettersIfAny(ctx context.Context, a *invocation.App) (*Letters, error) {
	l, err := OpenLetters(ctx, a)
	if !errors.Is(err, sqldb.ErrNoLettersTable) {
		return l, err
	}
	if len(l.Own) > 0 {
		a.Stderr.Linef("sekali: --db has no dead letters: there is no table for them in %s", l.source())
	} else {
		a.Stderr.Linef("sekali: no dead letters were collected: there is no table for them in %s", l.place())
	}

	return l, nil
}

// OpenLettersWith is [OpenLetters] with a choice: allowLoss accepts a database that can lose commits in a crash.
func OpenLettersWith(ctx context.Context, a *invocation.App, allowLoss bool) (l *Letters, err error) {
	given, err := a.GivenInboxes()
	if err != nil {
		return nil, err
	}
	l = &Letters{System: *system.New(nil, a.Flags.Timeout), Homes: make(map[string]source.Source), Shared: a.HasDB()}
	l.warn = a.WarnTyped
	if len(given) > 0 {
		if l.Inboxes, err = Inboxes(ctx, a); err != nil {
			return nil, err
		}
	}

	first, err := firstTable(ctx, a, l, len(given), allowLoss)
	if err != nil && !errors.Is(err, sqldb.ErrNoLettersTable) {
		return l, err
	}
	if len(given) == 0 && first.DB != nil {
		warning := ungivenInbox(ctx, a, first)
		l.LacksInbox = warning != nil
		l.warn(warning)
	}
	if l.Letters == nil {
		if _, err := NoLetters(ctx, a, l); err != nil {
			return nil, err
		}
	}
	if l.Aliases = make(map[string]string); a.Flags.In != l.Name || !l.Shared {
		ownTables(ctx, a, l, first, allowLoss)
	}

	l.Unknown = slices.Clone(a.Unreachable)
	if err == nil && len(l.Tables())+len(l.Unread()) == 0 {
		err = l.Explain(sqldb.ErrNoLettersTable)
	}

	return l, err
}

// firstTable opens the table that all inboxes judge, if there is one: that of --db, or of the only database.
func firstTable(ctx context.Context, a *invocation.App, l *Letters, given int, allowLoss bool) (o Inbox, err error) {
	switch {
	case l.Shared || given == 0:
		if o, err = SharedSource(a); err != nil {
			return o, err
		}
		l.Name = a.SharedName
		if err = Connect(ctx, a, &o, false); err != nil && a.Tolerant && len(l.Inboxes) > 0 {
			a.Unreachable = append(a.Unreachable, system.Unknown{Kind: system.LettersTable, Err: err})
			return o, nil
		}
	case len(l.Inboxes)+len(a.Unreachable) == 1:
		o, l.Name = l.Inboxes[0], l.Inboxes[0].Name
	default:
		return o, nil
	}

	if l.Homes[l.Name] = o.Source; err == nil {
		var table *dlq.Letters
		table, err = openTable(ctx, a, o, l.Inboxes, allowLoss)
		l.SetLetters(table)
		err = l.Explain(err)
	}

	return o, err
}

// ownTables opens the tables in the inboxes' databases, each once, and not that in first again.
func ownTables(ctx context.Context, a *invocation.App, l *Letters, first Inbox, allowLoss bool) {
	var groups [][]Inbox // of those that have the same table
	index := make(map[string]int)
	if first.DB != nil && len(l.Inboxes) > 0 && first.DB != l.Inboxes[0].DB {
		index[tableID(ctx, a, first, lettersTable)] = -1
	}
	for _, o := range l.Inboxes {
		i := -1
		if o.DB != first.DB {
			id := tableID(ctx, a, o, lettersTable)
			if _, seen := index[id]; !seen {
				index[id] = len(groups)
				groups = append(groups, nil)
			}
			i = index[id]
		}
		if l.Aliases[o.Name] = l.Name; i >= 0 {
			groups[i] = append(groups[i], o)
			l.Aliases[o.Name] = groups[i][0].Name
		}
	}
	for alias, name := range a.Aliases {
		l.Aliases[alias] = l.Aliases[name]
	}

	for _, judges := range groups {
		o := judges[0]
		switch own, err := openTable(ctx, a, o, judges, allowLoss); {
		case err == nil:
			l.AddTable(o.Name, own)
			l.Homes[o.Name] = o.Source
		case !errors.Is(err, sqldb.ErrNoLettersTable):
			a.Unreachable = append(a.Unreachable, system.Unknown{Kind: system.OwnLetters, Name: o.Name, Err: o.Source.Explain(err)})
		}
	}
}

func openTable(ctx context.Context, a *invocation.App, o Inbox, judges []Inbox, allowLoss bool) (*dlq.Letters, error) {
	ctx, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()

	c := dlq.Config{Inboxes: make(map[string]*inbox.Inbox), AllowLossOnCrash: allowLoss, Logger: a.Logger()}
	c.AllowReadOnly = allowLoss // only the collector is strict
	for _, judge := range judges {
		c.Inboxes[judge.Name] = judge.Box
	}
	table, err := dlq.Open(ctx, o.DB, c)

	return table, o.UnlessHidden(ctx, err, sqldb.ErrNoLettersTable, "dlq", lettersTable)
}

// NoLetters gives l an empty table in memory that accepts no letter, see systems.Open.System.StandIn.
func NoLetters(ctx context.Context, a *invocation.App, l *Letters) (*Letters, error) {
	memory, err := sql.Open("sqlite", ":memory:")
	if err != nil {
		return nil, err
	}
	a.Opened = append(a.Opened, memory)
	memory.SetMaxOpenConns(1) // each connection has a memory of its own
	if err := dlq.Migrate(ctx, memory); err != nil {
		return nil, err
	}

	empty, err := openTable(ctx, a, Inbox{DB: memory}, l.Inboxes, true)
	if l.SetStandIn(empty); err == nil {
		_, err = memory.ExecContext(ctx, "PRAGMA query_only = ON")
	}

	return l, err
}

// place says where a table of letters was looked for.
func (l *Letters) place() string {
	if home, ok := l.Homes[l.Name]; ok {
		return home.String()
	}

	return "the databases of the inboxes"
}

// UnlessHidden replaces the error NoTable if MySQL only hides the table from this user.
func (o Inbox) UnlessHidden(ctx context.Context, err, noTable error, component, table string) error {
	if o.Source.Kind != source.MySQL || !errors.Is(err, noTable) {
		return err
	}

	return cmp.Or(sqldb.CheckHidden(ctx, o.DB, component, table), err)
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
func tableID(ctx context.Context, a *invocation.App, o Inbox, tables ...string) (all string) {
	ctx, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()

	for _, table := range tables {
		var id string
		if o.DB.QueryRowContext(ctx, strings.Replace(tableIDs[o.Source.Kind], "'TABLE'", "'"+table+"'", 1)).Scan(&id) != nil {
			return o.Source.Address + " " + o.Name
		}
		all += id + "\n"
	}

	return all
}

// NoLetter returns the error for an id that no letter has.
func NoLetter(ref string) error {
	return exit.Failf("there is no letter %s: see %s", ref, advice.DLQList.Flag("--state", "all"))
}

// Known is called when a filter has found nothing. It returns an error if a name in the filter, or an id of a choice, is
// in no table, and lists the names that are. An unknown key is an error only for a change, which has chosen letters:
// for a list or a count, "none" is an ordinary answer.
func (l *Letters) Known(ctx context.Context, f dlq.Filter, chosen ...letters.Choice) error {
	f, err := queues.ResolveNames(ctx, &l.System, f)
	if err != nil {
		return l.Explain(err)
	}
	if unread := l.Unread(); len(unread) > 0 && len(chosen) == 0 {
		return system.Incomplete(unread)
	}

	l.warn(names.WithoutConsumer(ctx, &l.System, f, false)...)
	unknown, err := names.UnknownInLetters(ctx, &l.System, f, names.Flag)
	if err != nil {
		return l.Explain(err)
	}
	if unknown != nil {
		return exit.Failf("%s", unknown)
	}

	missed, isUnknownKey := names.MissedKey(ctx, &l.System, f, names.Flag)
	if isUnknownKey && len(chosen) > 0 {
		return exit.Failf("%s", missed)
	}
	l.warn(missed)

	if f.Run != "" {
		if _, err := l.FindRun(ctx, f.Run); err != nil && !errors.Is(err, system.ErrAmbiguous) {
			return l.Explain(err)
		}
	}
	for _, c := range chosen {
		for _, id := range c.Filter.IDs {
			if _, err := private.Of(c.Letters).Peek(ctx, id, 0); err != nil {
				return NoLetter(c.Ref("", id))
			}
		}
	}

	return nil
}

// Explain says what an error means at the command line.
func (l *Letters) Explain(err error) error {
	if _, ok := errors.AsType[*exit.Error](err); ok {
		return err
	}

	switch {
	case errors.Is(err, sqldb.ErrNoLettersTable):
		return exit.Failf(`%w in %s: if this is the right database, run "%s"; otherwise name it with --db`,
			sqldb.ErrNoLettersTable, l.place(), advice.Migrate.Flags("--apply"))
	case errors.Is(err, dlq.ErrNoLetter):
		return exit.Failf("there is no letter with this id: see %s", advice.DLQList)
	case errors.Is(err, dlq.ErrNoRun):
		return exit.Failf("there is no run with this id: see %s", advice.DLQRuns)
	case errors.Is(err, system.ErrAmbiguous), errors.Is(err, system.ErrNoTable), errors.Is(err, collect.ErrNoHome):
		return exit.Usagef("%s", err)
	case errors.Is(err, dlq.ErrBusy):
		for inner := errors.Unwrap(err); inner != nil && errors.Unwrap(inner) != nil; inner = errors.Unwrap(inner) {
			err = inner // without the names of operations
		}
		return exit.Failf("%s: %s", err, advice.DLQRedrive.Flag("--cancel", "RUN").Why())
	case len(l.Own) > 0 || l.StandIn: // it can be of any database
		return err
	}

	return l.source().Explain(err)
}

// Lacking ends a command that has read what it could. With one table, the error is that of its database.
func Lacking(a *invocation.App, l *Letters, unread []system.Unknown) error {
	if len(unread) == 1 && !l.Several() && !l.StandIn && len(l.Unknown) == 0 {
		return l.Explain(unread[0].Err)
	}

	return Incomplete(a, unread)
}
