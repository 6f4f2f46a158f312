package sqlstore

import (
	"context"
	"database/sql"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// processAge is how long the row of a process that ended stays.
const processAge = 24 * time.Hour

// wasEnded is in the column "stopped" of a process that was shut down.
const wasEnded = "ended"

// Report implements driver.Admin.
func (a *Admin) Report(ctx context.Context, p driver.Process) error {
	return a.ReportAll(ctx, p, []string{p.Consumer})
}

// ReportAll implements sqldb.InboxStore.
func (a *Admin) ReportAll(ctx context.Context, p driver.Process, consumers []string) error {
	now := a.d.TimeOf(a.d.Now())
	if p.Ended {
		p.Stopped = wasEnded
	}
	own := func(b *sqldb.Binder) string {
		return " WHERE process = " + b.Text(p.Name) + " AND " + IsIn(b, "consumer", consumers)
	}

	return a.writeTo(ctx, "write the state of this process", ownRows, sqldb.DefaultTimeout, func(ctx context.Context, tx *sql.Tx) error {
		n, err := a.exec(ctx, tx, func(b *sqldb.Binder) string {
			return "UPDATE " + a.t.Processes + " SET since = CASE WHEN stopped = " + b.Text(p.Stopped) + " THEN since ELSE " + now +
				" END, stopped = " + b.Text(p.Stopped) + ", seen = " + now + own(b)
		})
		if err != nil || n == int64(len(consumers)) {
			return err
		}

		if _, err := a.exec(ctx, tx, func(b *sqldb.Binder) string {
			return "DELETE FROM " + a.t.Processes + " WHERE " + IsIn(b, "consumer", consumers) + " AND " + a.silentFor(b, processAge)
		}); err != nil {
			return err
		}
		_, err = a.exec(ctx, tx, func(b *sqldb.Binder) string {
			values := Join(consumers, ", ", func(_ int, consumer string) string {
				return "(" + b.Text(consumer) + ", " + b.Text(p.Name) + ", " + b.Text(p.Stopped) + ", " + now + ", " + now + ")"
			})
			return a.upsert(a.t.Processes, "consumer, process", "stopped, since, seen", values, "seen")
		})
		return err
	})
}

// silentFor is the condition that a row was last written longer ago than age.
func (a *Admin) silentFor(b *sqldb.Binder, age time.Duration) string {
	return "(" + a.d.Time("seen") + " < " + a.d.Now() + " - " + b.Int(age.Microseconds()) + ")"
}

// Processes implements driver.Admin.
func (a *Admin) Processes(ctx context.Context) (all []driver.Process, err error) {
	text, at := a.d.Text, a.d.Time
	statement := "SELECT " + text("consumer") + ", " + text("process") + ", " + text("stopped") + ", " + at("since") + ", " + at("seen") + ", " + a.d.Now() + " - " + at("seen") +
		" FROM " + a.t.Processes + " ORDER BY consumer, process"
	err = a.query(ctx, "read the states of the processes", sqldb.DefaultTimeout, statement, nil, func(rows *sql.Rows) error {
		var p driver.Process
		var since, seen sql.NullInt64
		var silent int64
		err := rows.Scan(&p.Consumer, &p.Name, &p.Stopped, &since, &seen, &silent)
		if p.Stopped == wasEnded {
			p.Stopped, p.Ended = "", true
		}
		p.Since, p.Seen, p.Silent = micros(since), micros(seen), max(0, time.Duration(silent)*time.Microsecond)
		all = append(all, p)
		return err
	})
	return all, err
}
