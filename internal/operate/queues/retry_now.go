package queues

import (
	"context"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// RetryNow makes the retries due that wait in a consumer's database, and adds that to the audit log.
func RetryNow(
	ctx context.Context, s *system.System, database string, c inbox.Consumer, n inbox.Note,
) (due int64, err error) {
	at := slices.IndexFunc(s.Databases, func(d system.Database) bool { return d.Name == database && d.Link != nil })
	if at < 0 {
		for _, u := range s.Unknown {
			if u.About(system.PartOutbox, database) {
				return 0, u
			}
		}
		return 0, nil
	}

	d := s.Databases[at]
	db := d.Link.Outbox
	log, err := db.Beside(ctx, "sekali_actions")
	if err != nil {
		return 0, d.Explained(err)
	}
	hasTable, err := queued.Beside(ctx, db)
	if err != nil {
		return 0, d.Explained(err)
	}

	broker, queue := wire.SplitQueueName(c.Queue)
	err = db.Write(ctx, func(q *sqldb.Tx) error {
		due = q.Affected("UPDATE sekali_outbox_later SET send_at = now() "+
			"WHERE name = ? AND topic = ? AND send_at > now() AND "+outboxrow.HasFailed,
			outboxrow.RetryName, url.QueryEscape(queue))
		if hasTable {
			for _, name := range TableBrokers(broker) {
				due += queued.NewQueue(db, name, queue).MakeDue(q, outboxrow.HasFailed)
			}
		}
		if due > 0 {
			q.Action(log.Schema, inbox.Action{
				ID: n.ID, Who: n.Who, Why: n.Why,
				Action: "retry-now", Consumer: c.Name, Detail: advice.Plural(due, "message"),
			})
		}

		return nil
	})

	return due, d.Explained(err)
}
