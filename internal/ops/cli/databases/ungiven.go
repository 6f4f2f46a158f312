package databases

import (
	"context"
	"log/slog"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
)

// namedConsumers is how many consumers a warning names.
const namedConsumers = 3

// ungivenInbox returns a warning if the open database of --db has an inbox with consumers. Otherwise it returns nil.
func ungivenInbox(ctx context.Context, a *invocation.App, o Inbox) advice.Text {
	ctx, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()

	table, _ := a.Either("", a.Flags.Table, "SEKALI_TABLE")
	box, err := o.Source.Inbox(ctx, o.DB, source.Options{Table: table, Logger: slog.New(slog.DiscardHandler)})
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
