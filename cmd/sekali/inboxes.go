package main

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
	"github.com/sekali-mq/sekali/internal/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// openInbox is one inbox that an operator named.
type openInbox struct {
	name   string
	source source.Source
	db     *sql.DB
	box    *inbox.Inbox
}

// sources returns the inboxes that were named. They are not open yet.
func (a *app) sources() (all []openInbox, err error) {
	given, err := a.givenInboxes()
	if err != nil {
		return nil, err
	}
	if len(given) == 0 {
		return nil, usagef("which inbox? Give --inbox name=DSN, or set SEKALI_INBOX: the database in which the services keep their claims")
	}
	for _, g := range given {
		s, err := source.Parse(g.from, g.dsn)
		if err != nil {
			return nil, usagef("%s", err)
		}
		all = append(all, openInbox{name: g.name, source: s})
	}
	return all, nil
}

// connect opens the pool of connections.
func (a *app) connect(ctx context.Context, o *openInbox, create bool) (err error) {
	limited, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()
	if o.db, err = o.source.Open(limited, create); err == nil {
		a.opened = append(a.opened, o.db)
	}
	return err
}

// open connects and checks the tables.
func (a *app) open(ctx context.Context, o *openInbox, options source.Options) (err error) {
	if err := a.connect(ctx, o, false); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()
	options.Table, _ = a.either("", a.flags.table, "SEKALI_TABLE")
	options.Deadline, options.LockWait = a.deprecated.deadline, a.deprecated.lockWait
	o.box, err = o.source.Inbox(limited, o.db, options)
	return err
}

// consumer finds the one inbox that has this consumer.
func (a *app) consumer(ctx context.Context, name string) (found openInbox, row inbox.Consumer, err error) {
	all, err := a.inboxes(ctx)
	if err != nil {
		return found, row, err
	}
	var in, known []string
	var renamed error
	for _, o := range all {
		consumers, err := o.box.Consumers(ctx)
		if err != nil {
			return found, row, o.source.Explain(err)
		}
		for _, c := range consumers {
			known = append(known, c.Name)
			if c.Name == name {
				found, row, in = o, c, append(in, o.name)
			} else if slices.Contains(c.FormerNames, name) {
				renamed = failf("consumer %q is now called %q (inbox %s): use that name", name, c.Name, o.name)
			}
		}
	}
	a.warnUnknown(a.unreachable)
	switch len(in) {
	case 0:
		if renamed != nil {
			return found, row, renamed
		}
		if len(a.unreachable) > 0 {
			return found, row, failf("consumer %q is in none of the inboxes that answer", name)
		}
		return found, row, noConsumer(name, known)
	case 1:
		return found, row, nil
	}
	return found, row, usagef("consumer %q is in several inboxes (%s): choose one with --in", name, strings.Join(in, ", "))
}

func noConsumer(name string, known []string) error {
	slices.Sort(known)
	which := "there are " + strings.Join(known, ", ")
	switch {
	case len(known) == 0:
		which = "no service has registered one here yet; check that this is the database that the services use"
	case len(known) > 10:
		which = fmt.Sprintf("there are %d, see sekali inbox stats", len(known))
	}
	return failf("there is no consumer %q: %s", name, which)
}

// openLetters is the dead letters with the inboxes that judge them.
type openLetters struct {
	*dlq.Letters

	source  source.Source
	inboxes []openInbox
	home    openInbox   // the database of Letters, if it is open
	own     []ops.Table // see allLetters
	standIn bool
}

// lettersSource returns the database of the dead letters: --db, or that of the only inbox.
func (a *app) lettersSource(inboxes []openInbox) (o openInbox, err error) {
	dsn, from := a.either("--db", a.flags.db, "SEKALI_DB")
	switch {
	case dsn == "" && len(inboxes) == 0:
		return o, usagef("where are the dead letters? Give --db DSN or --inbox name=DSN, or set SEKALI_DB or SEKALI_INBOX")
	case dsn == "" && len(inboxes)+len(a.unreachable) > 1:
		return o, usagef("there are several inboxes: name the dead letters' database with --db DSN, or a service's own with --in NAME")
	case dsn == "":
		return inboxes[0], nil
	}
	a.secrets.Add(dsn)
	if o.source, err = source.Parse(from, dsn); err != nil {
		return o, usagef("%s", err)
	}
	return o, nil
}

// letters opens the dead letters, and all inboxes that were named.
func (a *app) letters(ctx context.Context) (*openLetters, error) { return a.openLetters(ctx, true) }

// lettersIfAny does the same to read what is there. If there is no table yet, an empty one in memory takes its place.
func (a *app) lettersIfAny(ctx context.Context) (*openLetters, error) {
	l, err := a.letters(ctx)
	if !errors.Is(err, dlq.ErrNoTable) {
		return l, err
	}
	a.stderr.Linef("sekali: no dead letters were collected: there is no table for them in %s", l.source)
	return a.noLetters(ctx, l)
}

// noLetters gives l an empty table that accepts no letter.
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
	l.standIn = true
	l.Letters, err = dlq.Open(ctx, memory, a.lettersConfig(l.inboxes, true))
	if err == nil {
		_, err = memory.ExecContext(ctx, "PRAGMA query_only = ON")
	}
	return l, err
}

func (a *app) lettersConfig(inboxes []openInbox, allowLoss bool) dlq.Config {
	c := dlq.Config{Inboxes: make(map[string]*inbox.Inbox), AllowLossOnCrash: allowLoss, Logger: a.logger()}
	c.AllowReadOnly = allowLoss // only the collector is strict
	for _, o := range inboxes {
		c.Inboxes[o.name] = o.box
	}
	return c
}

func (a *app) openLetters(ctx context.Context, allowLoss bool) (*openLetters, error) {
	given, err := a.givenInboxes()
	if err != nil {
		return nil, err
	}
	var l openLetters
	if len(given) > 0 {
		if l.inboxes, err = a.inboxes(ctx); err != nil {
			return nil, err
		}
	}
	o, err := a.lettersSource(l.inboxes)
	if err != nil {
		return nil, err
	}
	if o.db == nil {
		if err := a.connect(ctx, &o, false); err != nil {
			if !a.tolerant || len(l.inboxes) == 0 {
				return nil, err
			}
			a.unreachable = append(a.unreachable, ops.Unknown{What: ops.LettersTable, Err: err})
			return a.noLetters(ctx, &l)
		}
	}
	limited, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()
	l.source, l.home = o.source, o
	l.Letters, err = dlq.Open(limited, o.db, a.lettersConfig(l.inboxes, allowLoss))
	return &l, l.explain(o.unlessHidden(limited, err, dlq.ErrNoTable, "dlq", "sekali_dead_letters"))
}

// unlessHidden replaces the error noTable if MySQL only hides the table from this user.
func (o openInbox) unlessHidden(ctx context.Context, err, noTable error, component, table string) error {
	if o.source.Kind != source.MySQL || !errors.Is(err, noTable) {
		return err
	}
	return cmp.Or(sqldb.CheckHidden(ctx, o.db, component, table), err)
}

// newest returns the id of the newest letter. Letters that die while an operator reads a question are not part of it.
func (l *openLetters) newest(ctx context.Context) (int64, error) {
	for letter, err := range l.Each(ctx, dlq.Filter{Limit: 1}, dlq.NewestFirst) {
		if err != nil {
			return 0, l.explain(err)
		}
		return letter.ID, nil
	}
	return 0, nil
}

// known returns an error if a name in a filter does not exist. It lists those that do.
func (l *openLetters) known(ctx context.Context, f dlq.Filter) error {
	kinds, err := l.Kinds(ctx, dlq.Filter{States: dlq.States()})
	if err != nil {
		return l.explain(err)
	}
	registered, err := l.Queues(ctx, nil)
	if err != nil {
		return l.explain(err)
	}
	var queues, consumers, ids []string
	for _, k := range kinds {
		queues, ids = append(queues, k.Queue), append(ids, k.ID)
	}
	for _, s := range registered {
		queues, consumers = append(queues, s.Queue[strings.LastIndex(s.Queue, "/")+1:]), append(consumers, s.Consumer)
	}
	for _, name := range []struct {
		flag, given string
		there       []string
		filter      dlq.Filter
	}{
		{"--queue", f.Queue, queues, dlq.Filter{Queue: f.Queue}},
		{"--consumer", f.Consumer, consumers, dlq.Filter{Consumer: f.Consumer}},
		{"--kind", f.Kind, ids, dlq.Filter{Kind: f.Kind}},
	} {
		if name.given == "" || slices.Contains(name.there, name.given) {
			continue
		}
		if n, err := l.Count(ctx, name.filter); err != nil || n > 0 {
			return l.explain(err)
		}
		slices.Sort(name.there)
		return failf("%s %q: there is no such name; there are: %s", name.flag, name.given, cmp.Or(strings.Join(slices.Compact(name.there), ", "), "none"))
	}
	if f.Run != "" {
		if _, err := l.Run(ctx, f.Run); err != nil {
			return l.explain(err)
		}
	}
	for _, id := range f.IDs {
		if _, err := l.Get(ctx, id); err != nil {
			return failf("there is no letter %d: see sekali dlq list --state all", id)
		}
	}
	return nil
}

// explain says what an error means at the command line.
func (l *openLetters) explain(err error) error {
	if _, ok := errors.AsType[*exitError](err); ok {
		return err
	}
	switch {
	case errors.Is(err, dlq.ErrNoTable):
		return failf(`%w in %s: if this is the right database, run "sekali dlq migrate"; otherwise name it with --db`, dlq.ErrNoTable, l.source)
	case errors.Is(err, dlq.ErrNoLetter):
		return failf("there is no letter with this id: see sekali dlq list")
	case errors.Is(err, dlq.ErrNoRun):
		return failf("there is no run with this id: see sekali dlq runs")
	case errors.Is(err, dlq.ErrBusy):
		for inner := errors.Unwrap(err); inner != nil && errors.Unwrap(inner) != nil; inner = errors.Unwrap(inner) {
			err = inner // without the names of operations
		}
		return failf("%s: sekali dlq redrive --cancel RUN --why ...", err)
	}
	return l.source.Explain(err)
}
