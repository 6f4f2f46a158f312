package main

import (
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// system returns the letters and inboxes, with the outbox and the call ledger of each service that has them. It has
// no broker.
func (a *app) system(ctx context.Context, l *openLetters) *system.System {
	s := a.lettersSystem(l, nil)
	for _, o := range l.inboxes {
		a.addDatabase(ctx, s, o)
	}

	return s
}

// lettersSystem is enough for commands about dead letters. The broker can be nil.
func (a *app) lettersSystem(l *openLetters, b *broker) *system.System {
	s := new(l.System)
	s.Timeout, s.Unknown = a.flags.timeout, slices.Clone(l.Unknown)
	if b != nil {
		s.Broker = port.DepthsOf(b.port)
	}

	return s
}

func (o openInbox) ledger(ctx context.Context) (*calls.Ledger, error) {
	ledger, err := calls.Open(ctx, o.db)
	return ledger, o.unlessHidden(ctx, err, sqldb.ErrNoCallsTable, "calls", "sekali_calls")
}

func (a *app) addDatabase(ctx context.Context, s *system.System, o openInbox) {
	ctx, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()
	if !a.lists { // a list shares them already
		defer sqldb.ShareReads(o.db)()
	}
	d := system.Stores{Name: o.name, Inbox: o.box, Pool: o.db, Explain: o.source.Explain}

	box, err := outbox.Open(ctx, o.db, outbox.Config{AllowLossOnCrash: true, AllowReadOnly: true, Logger: a.logger()})
	if err = o.unlessHidden(ctx, err, sqldb.ErrNoOutboxTable, "outbox", "sekali_outbox"); err == nil {
		d.Outbox = box
	} else if !errors.Is(err, sqldb.ErrNoOutboxTable) {
		s.AddUnknown(system.PartOutbox, o.name, d.Explain(err))
	}

	ledger, err := o.ledger(ctx)
	if err == nil {
		d.Calls = ledger
	} else if !errors.Is(err, sqldb.ErrNoCallsTable) {
		s.AddUnknown(system.PartCalls, o.name, d.Explain(err))
	}

	if d.Order, err = o.ordering(ctx); err != nil {
		s.AddUnknown(system.PartOrdering, o.name, err)
	}

	s.AddDatabase(d)
}

// warnUnknown says what an answer lacks.
func (a *app) warnUnknown(all []system.Unknown) {
	for _, u := range all {
		a.stderr.Linef("sekali: %s", u)
	}
}

var errIncomplete = failf("the answer is incomplete, see above")

// incomplete prints what an answer lacks, and fails. An outbox is only worth the warning.
func (a *app) incomplete(all []system.Unknown) error {
	a.warnUnknown(all)
	if slices.ContainsFunc(all, func(u system.Unknown) bool { return u.Kind != system.PartOutbox }) {
		return errIncomplete
	}

	return nil
}

// explainSystem needs an inbox or a table of dead letters: each is an answer already.
func (a *app) explainSystem(ctx context.Context) (*system.System, error) {
	l, err := a.letters(ctx)
	if errors.Is(err, sqldb.ErrNoLettersTable) && len(l.inboxes) > 0 {
		which := "dead letters"
		if len(l.Own) > 0 {
			which = "the dead letters of --db"
		}
		a.stderr.Linef("sekali: %s are not shown: %s", which, err)
		err = nil
	}
	if err != nil {
		return nil, err
	}

	s := a.system(ctx, l)

	return s, a.addSharedDatabase(ctx, s)
}
