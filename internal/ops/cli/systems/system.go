// Package systems joins the open databases and the broker into the system that the rules for operators work on.
package systems

import (
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// Open returns the letters and inboxes, with the outbox and the call ledger of each service that has them. It has
// no broker.
func Open(ctx context.Context, a *invocation.App, l *databases.Letters) *system.System {
	s := ForLetters(a, l, nil)
	for _, o := range l.Inboxes {
		AddDatabase(ctx, a, s, o)
	}

	return s
}

// ForLetters is enough for commands about dead letters. The broker can be nil.
func ForLetters(a *invocation.App, l *databases.Letters, b *brokers.Broker) *system.System {
	s := new(l.System)
	s.Timeout, s.Unknown = a.Flags.Timeout, slices.Clone(l.Unknown)
	if b != nil {
		s.Broker = port.DepthsOf(b.Port)
	}

	return s
}

// AddDatabase adds an inbox to a system, with the outbox, call ledger and ordering tables that it has.
func AddDatabase(ctx context.Context, a *invocation.App, s *system.System, o databases.Inbox) {
	ctx, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()
	if !a.Lists { // a list shares them already
		defer sqldb.ShareReads(o.DB)()
	}
	d := system.Stores{Name: o.Name, Inbox: o.Box, Pool: o.DB, Explain: o.Source.Explain}

	box, err := outbox.Open(ctx, o.DB, outbox.Config{AllowLossOnCrash: true, AllowReadOnly: true, Logger: a.Logger()})
	if err = o.UnlessHidden(ctx, err, sqldb.ErrNoOutboxTable, "outbox", "sekali_outbox"); err == nil {
		d.Outbox = box
	} else if !errors.Is(err, sqldb.ErrNoOutboxTable) {
		s.AddUnknown(system.PartOutbox, o.Name, d.Explain(err))
	}

	ledger, err := o.Ledger(ctx)
	if err == nil {
		d.Calls = ledger
	} else if !errors.Is(err, sqldb.ErrNoCallsTable) {
		s.AddUnknown(system.PartCalls, o.Name, d.Explain(err))
	}

	if d.Order, err = o.Ordering(ctx); err != nil {
		s.AddUnknown(system.PartOrdering, o.Name, err)
	}

	s.AddDatabase(d)
}

// ForOrder has the letters, and the ordering of each inbox.
func ForOrder(ctx context.Context, a *invocation.App, l *databases.Letters) (*system.System, error) {
	s := ForLetters(a, l, nil)
	for _, o := range l.Inboxes {
		store, err := o.Ordering(ctx)
		if err != nil {
			return s, err
		}
		s.AddDatabase(system.Stores{Name: o.Name, Order: store, Explain: o.Source.Explain})
	}

	return s, nil
}

// AddBroker gives s the broker, if one is named.
func AddBroker(ctx context.Context, a *invocation.App, s *system.System) (err error) {
	s.Broker, err = Queues(ctx, a)
	return err
}

// AddProducers adds the databases that could not be opened only because they have an outbox, and no inbox.
func AddProducers(ctx context.Context, a *invocation.App, s *system.System) {
	all, _ := databases.Sources(a)
	seen := make(map[string]string)
	for _, o := range all {
		if s.Lacks(system.PartInbox, o.Name) && onlyProduces(ctx, a, &o) {
			s.Unknown = slices.DeleteFunc(s.Unknown, func(u system.Unknown) bool { return u.About(system.PartInbox, o.Name) })
			if !databases.Repeats(ctx, a, o, seen) {
				AddDatabase(ctx, a, s, o)
			}
		}
	}
}

func onlyProduces(ctx context.Context, a *invocation.App, o *databases.Inbox) bool {
	if databases.Connect(ctx, a, o, false) != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()

	_, noOutbox := sqldb.Open(ctx, o.DB, "sekali_outbox")
	_, noInbox := sqldb.Open(ctx, o.DB, "sekali_actions")

	return noOutbox == nil && noInbox != nil && system.UnlessAbsent(ctx, o.DB, noInbox, sqldb.ErrNoTable, "inbox", "sekali_actions") == nil
}

// ForStatus opens all that answers, and lists the rest in Unknown.
func ForStatus(ctx context.Context, a *invocation.App) (*system.System, error) {
	l, err := databases.LettersIfAny(ctx, a)
	if err != nil {
		return nil, err
	}

	sys := Open(ctx, a, l)
	if sys.Broker, err = Queues(ctx, a); err != nil {
		if _, usage := errors.AsType[*exit.Error](err); usage {
			return nil, err
		}
		sys.AddUnknown(system.TheBroker, "", err)
	}

	return sys, nil
}

// Queues returns the broker that the operator named, or nil.
func Queues(ctx context.Context, a *invocation.App) (dlq.Broker, error) {
	if url, _ := brokers.URL(a); url == "" {
		return nil, nil
	}
	b, err := brokers.Connect(ctx, a)
	if err != nil {
		return nil, err
	}
	return port.DepthsOf(b.Port), nil
}

// CloseOpened lets a comparison in the background finish first.
func CloseOpened(ctx context.Context, a *invocation.App, memory *health.Memory) {
	memory.Wait(ctx)
	for _, c := range a.Opened {
		_ = c.Close()
	}
	a.Opened, a.Unreachable = nil, nil
}

// AddSharedDatabase adds the outbox of --db if no inbox was given. A service that only publishes has none to give.
func AddSharedDatabase(ctx context.Context, a *invocation.App, s *system.System) error {
	if given, err := a.GivenInboxes(); err != nil || len(given) > 0 {
		return err
	}

	o, err := databases.StoreSource(a)
	if err == nil {
		err = databases.Connect(ctx, a, &o, false)
	}
	if err != nil {
		return err
	}
	AddDatabase(ctx, a, s, o)

	return nil
}

var errNoWaitingTables = errors.New("there is neither an inbox nor an outbox")

// ForWaiting opens the databases that can have retries or timers. aliases has their other names.
func ForWaiting(ctx context.Context, a *invocation.App) (s *system.System, aliases map[string]string, err error) {
	open := func(ctx context.Context, o databases.Inbox) (system.Stores, error) { return openWaiting(ctx, a, o) }
	kind := databases.StoreKind[system.Stores]{Part: system.PartOutbox, Table: "sekali_outbox", NoTable: errNoWaitingTables, Open: open}
	opened, err := databases.OpenStores(ctx, a, kind)
	if errors.Is(err, errNoWaitingTables) {
		return nil, nil, exit.Failf("%w in %s: name the database of a service", err, opened.Place)
	}

	s = &system.System{Timeout: a.Flags.Timeout, Unknown: opened.Unread}
	for _, o := range opened.All {
		s.AddDatabase(o.Table)
	}

	return s, opened.Aliases, err
}

// openWaiting needs an inbox or an outbox. A service that only publishes has no inbox.
func openWaiting(ctx context.Context, a *invocation.App, o databases.Inbox) (d system.Stores, err error) {
	d = system.Stores{Name: o.Name, Pool: o.DB, Explain: o.Source.Explain}
	box, err := databases.OutboxKind(a, outbox.Config{}).Open(ctx, o)
	if err == nil {
		d.Outbox = box
	} else if !errors.Is(err, sqldb.ErrNoOutboxTable) {
		return d, err
	}

	const registry = "sekali_consumers"
	if _, err := sqldb.Open(ctx, o.DB, registry); err != nil {
		err = system.UnlessAbsent(ctx, o.DB, err, sqldb.ErrNoTable, "inbox", registry)
		if err == nil && d.Outbox == nil {
			return d, errNoWaitingTables
		}

		return d, err
	}

	claims, _ := a.Either("", a.Flags.Table, "SEKALI_TABLE")
	d.Inbox, err = o.Source.Inbox(ctx, o.DB, source.Options{Table: claims, Logger: a.Logger()})

	return d, err
}

// WaitingError gives an error of package waiting its exit code.
func WaitingError(err error) error {
	switch {
	case errors.Is(err, waiting.ErrPosition):
		return exit.Usagef("--after %w: give what the last page has printed", err)
	case errors.Is(err, system.ErrAmbiguous), errors.Is(err, waiting.ErrNoDatabase), errors.Is(err, waiting.ErrNoTimerName):
		return exit.Usagef("%w", err)
	}

	return exit.FailIfRefused(err)
}
