package queues

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Backoffs are the retries that waited for their backoff in a consumer's database at one moment.
//
// A retry that fails again is stored under a higher ID. So the highest IDs keep it from using a second attempt if a
// colleague has ended its backoff while the operator reads the question.
type Backoffs struct {
	Count int64

	database   system.Database
	consumer   string
	queue      string
	queues     []queued.Queue
	lastLater  int64 // in sekali_outbox_later
	lastQueued int64
}

var laterBackoffs = "name = ? AND topic = ? AND send_at > now() AND " + outboxrow.HasFailed

// FindBackoffs counts the retries of a consumer whose backoff can be ended.
func FindBackoffs(ctx context.Context, s *system.System, database string, c inbox.Consumer) (Backoffs, error) {
	at := slices.IndexFunc(s.Databases, func(d system.Database) bool { return d.Name == database && d.Link != nil })
	if at < 0 {
		for _, u := range s.Unknown {
			if u.About(system.PartOutbox, database) {
				return Backoffs{}, u
			}
		}
		return Backoffs{}, nil
	}

	queue := wire.ParseQueueID(c.Queue)
	b := Backoffs{database: s.Databases[at], consumer: c.Name, queue: queue.Name}
	db := b.database.Link.Outbox
	if err := environment.CheckDecided(ctx, db); err != nil {
		return b, b.database.Explained(err)
	}
	hasTable, err := queued.Beside(ctx, db)
	if err != nil {
		return b, b.database.Explained(err)
	}
	if hasTable {
		for _, name := range TableBrokers(queue.Host) {
			b.queues = append(b.queues, queued.NewQueue(db, name, queue.Name))
		}
	}

	err = db.Read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&b.Count, &b.lastLater},
			"SELECT count(*), coalesce(MAX(id), 0) FROM sekali_outbox_later WHERE "+laterBackoffs,
			outboxrow.RetryName, url.QueryEscape(queue.Name))
		for _, u := range b.queues {
			n, last := u.CountNotDue(q, outboxrow.HasFailed)
			b.Count += n
			b.lastQueued = max(b.lastQueued, last)
		}
	})

	return b, b.database.Explained(err)
}

// End makes those of the retries due that still wait, and adds that to the audit log.
func (b Backoffs) End(ctx context.Context, n inbox.Note) (due int64, err error) {
	if b.Count == 0 {
		return 0, nil
	}

	db := b.database.Link.Outbox
	log, err := db.Beside(ctx, "sekali_actions")
	if err != nil {
		return 0, b.database.Explained(err)
	}

	err = db.Write(ctx, func(q *sqldb.Tx) error {
		due = q.Affected("UPDATE sekali_outbox_later SET send_at = now() WHERE "+laterBackoffs+" AND id <= ?",
			outboxrow.RetryName, url.QueryEscape(b.queue), b.lastLater)
		for _, u := range b.queues {
			due += u.MakeDue(q, fmt.Sprintf("%s AND id <= %d", outboxrow.HasFailed, b.lastQueued))
		}
		if due > 0 {
			q.Action(log.Schema, driver.Action{
				ID: n.ID, Who: n.Who, Why: n.Why,
				Action: "retry-now", Consumer: b.consumer, Detail: advice.Plural(due, "message"),
			})
		}

		return nil
	})

	return due, b.database.Explained(err)
}
