// Package databases opens the databases that the operator named: their inboxes, dead letters, outboxes and call ledgers.
package databases

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

// Inbox is one inbox that an operator named.
type Inbox struct {
	Name   string
	Source source.Source
	DB     *sql.DB
	Box    *inbox.Inbox
}

// Sources returns the inboxes that were named. They are not open yet.
func Sources(a *invocation.App) (all []Inbox, err error) {
	given, err := a.GivenInboxes()
	if err != nil {
		return nil, err
	}
	if len(given) == 0 {
		return nil, exit.Usagef("which inbox? Give --inbox name=DSN, or set SEKALI_INBOX: the database in which the services keep their claims")
	}
	for _, g := range given {
		s, err := source.Parse(g.From, g.DSN)
		if err != nil {
			return nil, exit.Usagef("%s", err)
		}
		all = append(all, Inbox{Name: g.Name, Source: s})
	}
	return all, nil
}

// Connect opens the pool of connections.
func Connect(ctx context.Context, a *invocation.App, o *Inbox, create bool) (err error) {
	limited, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()

	o.Source.Brief = a.Lists
	if o.DB, err = o.Source.Open(limited, create); err != nil {
		return err
	}
	a.Opened = append(a.Opened, o.DB)
	if a.Lists {
		sqldb.ShareReads(o.DB) // until the command ends
	}

	return nil
}

// Open connects and checks the tables.
func Open(ctx context.Context, a *invocation.App, o *Inbox, options source.Options) (err error) {
	if err := Connect(ctx, a, o, false); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()
	options.Table, _ = a.Either("", a.Flags.Table, "SEKALI_TABLE")
	o.Box, err = o.Source.Inbox(limited, o.DB, options)
	return err
}

// Repeats reports that an open inbox is one of those before it under another name, and notes that name. Services
// often share a database. seen is by tableID.
func Repeats(ctx context.Context, a *invocation.App, o Inbox, seen map[string]string) bool {
	id := tableID(ctx, a, o, "sekali_actions", lettersTable, "sekali_outbox", "sekali_calls")
	first, ok := seen[id]
	if !ok {
		seen[id] = o.Name
		return false
	}

	if a.Aliases == nil {
		a.Aliases = make(map[string]string)
	}
	a.Aliases[o.Name] = first

	return true
}

// FirstNames replaces other names of open inboxes by those under which they are open.
func FirstNames(a *invocation.App, names ...string) (first []string) {
	for _, name := range names {
		if own, ok := a.Aliases[name]; ok {
			name = own
		}
		if !slices.Contains(first, name) {
			first = append(first, name)
		}
	}

	return first
}

// ForInbox adds --in to a command about a consumer, whose name can be in several inboxes.
func ForInbox(a *invocation.App, name string, command advice.Command) advice.Command {
	if given, _ := a.GivenInboxes(); len(given) < 2 || name == "" || a.Flags.In != "" {
		return command
	}

	return command.In(name)
}

// Consumer finds the one inbox that has this consumer.
func Consumer(ctx context.Context, a *invocation.App, name string) (found Inbox, row inbox.Consumer, err error) {
	all, err := Inboxes(ctx, a)
	if err != nil {
		return found, row, err
	}
	var in, known []string
	var readers []string // the consumers of the queue, if name is a queue with its broker
	var renamed error
	for _, o := range all {
		consumers, err := o.Box.Consumers(ctx)
		if err != nil {
			return found, row, o.Source.Explain(err)
		}
		for _, c := range consumers {
			known = append(known, c.Name)
			if queues.Reads(c, name) {
				readers = append(readers, c.Name)
			}
			if c.Name == name {
				found, row, in = o, c, append(in, o.Name)
			} else if slices.Contains(c.FormerNames, name) {
				renamed = exit.Failf("consumer %q is now called %q (inbox %s): use that name", name, c.Name, o.Name)
			}
		}
	}
	if len(in) == 0 && len(readers) == 1 {
		return Consumer(ctx, a, readers[0])
	}
	WarnUnknown(a, a.Unreachable)
	switch len(in) {
	case 0:
		if renamed != nil {
			return found, row, renamed
		}
		if len(a.Unreachable) > 0 {
			return found, row, exit.Failf("consumer %q is in none of the inboxes that answer", name)
		}
		return found, row, NoConsumer(name, known)
	case 1:
		return found, row, nil
	}
	return found, row, exit.Usagef("consumer %q is in several inboxes (%s): choose one with --in", name, strings.Join(in, ", "))
}

// ConsumerName returns the consumer of a queue that is printed with its broker, and any other name as it is.
func ConsumerName(ctx context.Context, a *invocation.App, name string) string {
	if _, printed := wire.ParsePrintedQueue(name); !printed {
		return name
	}
	_, row, err := Consumer(ctx, a, name)
	if err != nil { // the command reports the name, or the database
		return name
	}

	return row.Name
}

// NoConsumer returns the error for an unknown consumer, with the names that may be meant.
func NoConsumer(name string, known []string) error {
	which := advice.Textf("there are %s", input.Choices(name, known))
	if len(known) == 0 {
		which = advice.Prose("no service has registered one here yet; check that this is the database that the " +
			"services use")
	}
	return exit.Failf("there is no consumer %q: %s", name, which)
}

// Ordering returns nil if the database has no tables for it.
func (o Inbox) Ordering(ctx context.Context) (*order.Store, error) {
	store, err := order.Open(ctx, o.DB)
	err = o.UnlessHidden(ctx, err, sqldb.ErrNoOrderTable, "order", "sekali_order_held")
	if err != nil && !errors.Is(err, sqldb.ErrNoOrderTable) {
		return nil, o.Source.Explain(err)
	}

	return store, nil
}

// Ledger opens the call ledger in the inbox's database.
func (o Inbox) Ledger(ctx context.Context) (*calls.Ledger, error) {
	ledger, err := calls.Open(ctx, o.DB)
	return ledger, o.UnlessHidden(ctx, err, sqldb.ErrNoCallsTable, "calls", "sekali_calls")
}

// Inboxes opens the inboxes that were named, each once. A tolerant command needs only one of them.
func Inboxes(ctx context.Context, a *invocation.App) (opened []Inbox, err error) {
	all, err := Sources(a)
	if err != nil {
		return nil, err
	}

	seen := make(map[string]string)
	for _, o := range all {
		if slices.ContainsFunc(a.Unreachable, func(u system.Unknown) bool { return u.About(system.PartInbox, o.Name) }) {
			continue
		}

		switch err := Open(ctx, a, &o, source.Options{Logger: a.Logger()}); {
		case err == nil && len(all) > 1 && Repeats(ctx, a, o, seen):
		case err == nil:
			opened = append(opened, o)
		case len(all) == 1:
			return nil, err
		case !a.Tolerant:
			return nil, fmt.Errorf("%w; to work with another inbox, choose it with --in NAME", err)
		default:
			a.Unreachable = append(a.Unreachable, system.Unknown{Kind: system.PartInbox, Name: o.Name, Err: err})
		}
	}
	if len(opened) == 0 {
		WarnUnknown(a, a.Unreachable)
		return nil, exit.Failf("no inbox answers")
	}

	return opened, nil
}

// WarnUnknown says what an answer lacks.
func WarnUnknown(a *invocation.App, all []system.Unknown) {
	for _, u := range all {
		a.Stderr.Linef("sekali: %s", u)
	}
}

var ErrIncomplete = exit.Failf("the answer is incomplete, see above")

// Incomplete prints what an answer lacks, and fails. An outbox is only worth the warning.
func Incomplete(a *invocation.App, all []system.Unknown) error {
	WarnUnknown(a, all)
	if slices.ContainsFunc(all, func(u system.Unknown) bool { return u.Kind != system.PartOutbox }) {
		return ErrIncomplete
	}

	return nil
}
