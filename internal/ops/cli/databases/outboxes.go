package databases

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// OutboxDB returns the database of an outbox.
func OutboxDB(o *Outbox) *sqldb.DB { return outboxlink.Of(o.Table).Recovery.Outbox }

// Outbox is an outbox in its database.
type Outbox = Store[*outbox.Outbox]

// OutboxKind says how to open outboxes with this configuration.
func OutboxKind(a *invocation.App, c outbox.Config) StoreKind[*outbox.Outbox] {
	c.AllowLossOnCrash, c.AllowReadOnly, c.Logger = true, true, a.Logger()

	return StoreKind[*outbox.Outbox]{system.PartOutbox, "sekali_outbox", sqldb.ErrNoOutboxTable, func(ctx context.Context, o Inbox) (*outbox.Outbox, error) {
		box, err := outbox.Open(ctx, o.DB, c)
		return box, o.UnlessHidden(ctx, err, sqldb.ErrNoOutboxTable, "outbox", "sekali_outbox")
	}}
}

// Outboxes opens those of all given databases.
func Outboxes(ctx context.Context, a *invocation.App) (Stores[*outbox.Outbox], error) {
	s, err := OpenStores(ctx, a, OutboxKind(a, outbox.Config{}))
	return s, noOutbox(err, s.Place)
}

// OutboxOf opens the only one, for its relay.
func OutboxOf(ctx context.Context, a *invocation.App, c outbox.Config) (o *Outbox, err error) {
	o = new(Outbox)
	if o.Inbox, err = StoreSource(a); err != nil {
		return nil, err
	}
	if err := Connect(ctx, a, &o.Inbox, false); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, a.Flags.Timeout)
	defer cancel()
	o.Table, err = OutboxKind(a, c).Open(ctx, o.Inbox)

	return o, noOutbox(o.Source.Explain(err), o.Source.String())
}

func noOutbox(err error, place string) error {
	if !errors.Is(err, sqldb.ErrNoOutboxTable) {
		return err
	}
	return exit.Failf(`%w in %s: name the database of a service with an outbox, or run "%s"`,
		sqldb.ErrNoOutboxTable, place, advice.Migrate.Flags("--apply"))
}
