package main

// An operator who has used --db for a team without Sekali may also give a service's own database that way. Its letters
// are then found, but its inbox is not read, so even the processed ones get the verdict unknown.

import (
	"context"
	"log/slog"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// namedConsumers is how many consumers a warning names.
const namedConsumers = 3

// ungivenInbox returns a warning if the open database of --db has an inbox with consumers. Otherwise it returns nil.
func (a *app) ungivenInbox(ctx context.Context, o openInbox) advice.Text {
	ctx, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()

	table, _ := a.either("", a.flags.table, "SEKALI_TABLE")
	box, err := o.source.Inbox(ctx, o.db, source.Options{Table: table, Logger: slog.New(slog.DiscardHandler)})
	if err != nil { // most such databases have no inbox
		return nil
	}
	consumers, _ := box.Consumers(ctx) // a user who may not read them could not use --inbox either
	if len(consumers) == 0 {
		return nil
	}

	var names []string
	for _, c := range consumers[:min(len(consumers), namedConsumers)] {
		names = append(names, c.Name)
	}
	slices.Sort(names)

	return advice.Textf("this database belongs to a service that uses Sekali (consumers include %s), but --db and SEKALI_DB "+
		"do not read its inbox, which shows what it has processed. Give the database as --inbox name=DSN, or in SEKALI_INBOX",
		strings.Join(names, ", "))
}

// addSharedDatabase adds the outbox of --db if no inbox was given. A service that only publishes has none to give.
func (a *app) addSharedDatabase(ctx context.Context, s *system.System) error {
	if given, err := a.givenInboxes(); err != nil || len(given) > 0 {
		return err
	}

	o, err := a.storeSource()
	if err == nil {
		err = a.connect(ctx, &o, false)
	}
	if err != nil {
		return err
	}
	a.addDatabase(ctx, s, o)

	return nil
}
