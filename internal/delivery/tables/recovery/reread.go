package recovery

import (
	"context"
	"net/url"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// MarkReread makes the backup's rows of a queue repeated work, and lets them run during the replay. The lost database
// may have handled them, and the records that are read again wait behind them.
func MarkReread(ctx context.Context, db *sqldb.DB, queue queued.Queue, first time.Time) error {
	exceptHolds := " AND (" + queued.IsHold(db.Dialect) + ") IS NOT TRUE" // a recovery would wait for them to run

	return db.Write(ctx, func(q *sqldb.Tx) error {
		add := func(name, value string) {
			q.Exec("UPDATE " + queued.Table + " SET metadata = " + AppendedMetadata(db, name+"="+url.QueryEscape(value)) +
				" WHERE " + queue.Condition() + " AND instr(metadata, '" + name + "=') = 0" + exceptHolds)
		}
		add(wire.HeaderFirstTime, wire.FormatFirstTime(first))
		add(wire.HeaderReplay, wire.Reread)

		return nil
	})
}

// HasPublished reports whether an outbox has ever had an event or a timer. The rows are gone, but their IDs stay used.
func HasPublished(ctx context.Context, db *sqldb.DB) (yes bool, err error) {
	err = db.Read(ctx, func(q *sqldb.Tx) {
		yes = usedID(db, q, "sekali_outbox") || usedID(db, q, "sekali_outbox_later")
	})

	return yes, err
}

func usedID(db *sqldb.DB, q *sqldb.Tx, table string) bool {
	if db.MySQL() { // its information_schema may be a day old
		var name, definition string
		q.One([]any{&name, &definition}, "SHOW CREATE TABLE "+db.Schema+table)
		return strings.Contains(definition, " AUTO_INCREMENT=")
	}

	var last int64
	if db.Dialect == sqldb.SQLite {
		q.One([]any{&last}, "SELECT seq FROM sqlite_sequence WHERE name = ?", table)
	} else {
		q.One([]any{&last}, "SELECT coalesce(pg_sequence_last_value(pg_get_serial_sequence(?, 'id')::regclass), 0)",
			db.Schema+table)
	}

	return last > 0
}
