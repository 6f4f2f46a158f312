package outbox

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// nameEmptyDatabase is for a database that has lost its name, which is row 0 of sekali_outbox_relay. If it has no other
// data either, it is as good as new, and gets a new name.
func (o *Outbox) nameEmptyDatabase(ctx context.Context) error {
	filled, err := o.db.FilledTable(ctx)
	if err == nil && filled == "" && !o.config.AllowReadOnly {
		o.config.Logger.WarnContext(ctx, sqldb.EmptiedWarning)
		err = migrations.Seed(ctx, o.db)
	}
	if err != nil && !sqldb.IsDenied(err) { // FilledTable also reads the parts that this program does not use
		return fmt.Errorf("insert row 0 of sekali_outbox_relay: %w", err)
	}

	// The data may be from another instance, which has just named the database.
	err = o.db.Read(ctx, func(q *sqldb.Tx) { q.One([]any{&o.name}, selectName) })
	if err != nil || o.name != "" {
		return err
	}

	const missing = "the table sekali_outbox_relay has no row 0"
	fix := advice.CreateTables("call outbox.Migrate")
	if filled == "" {
		return advice.Errorf(missing+", as after a test's reset or a schema-only dump: %s again", fix)
	}

	return advice.Errorf(missing+", although %s has rows: %s again. %s", filled, fix, advice.AfterReset)
}
