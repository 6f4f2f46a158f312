package numbering

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Page is how many rows or groups one statement covers.
const Page = 500

// Outbox has the counters and the unsent messages of one database.
type Outbox struct{ db *sqldb.DB }

// OpenOutbox creates nothing.
func OpenOutbox(ctx context.Context, pool *sql.DB) (Outbox, error) {
	db, err := sqldb.Open(ctx, pool, "sekali_outbox")
	return Outbox{db}, err
}

// Last returns the numbers of those counters that exist, by key.
func (o Outbox) Last(ctx context.Context, keys []string) (last map[string]int64, err error) {
	last = make(map[string]int64, len(keys))
	if len(keys) == 0 {
		return last, nil
	}

	err = o.db.Poll(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var key string
			var n int64
			scan(&key, &n)
			last[key] = n
		}, "SELECT counter, last_number FROM "+o.db.Schema+Table+" WHERE counter IN ?", keys)
	})

	return last, err
}

// Action is a row for the list of changes.
type Action struct{ Who, Why, What, Detail string }

// Raise sets counters by key, and lowers none. It records a with them, unless that is nil or there is no inbox.
func (o Outbox) Raise(ctx context.Context, to map[string]int64, a *Action) error {
	var actions *sqldb.DB
	if a != nil {
		var err error
		if actions, err = o.db.Beside(ctx, "sekali_actions"); err != nil && !errors.Is(err, sqldb.ErrNoTable) {
			return err
		}
	}

	var args []any
	for _, key := range slices.Sorted(maps.Keys(to)) { // as a publisher locks them
		args = append(args, key, to[key])
	}
	rows := " (counter, last_number) VALUES (?, ?)" + strings.Repeat(", (?, ?)", len(to)-1)
	text := " AS c" + rows + " ON CONFLICT (counter) DO UPDATE SET last_number = excluded.last_number " +
		"WHERE c.last_number < excluded.last_number"
	if o.db.MySQL() {
		text = rows + " ON DUPLICATE KEY UPDATE last_number = greatest(last_number, VALUES(last_number))"
	}

	return o.db.Write(ctx, func(q *sqldb.Tx) error {
		if q.Exec("INSERT INTO "+o.db.Schema+Table+text, args...); actions != nil {
			q.Action(actions.Schema, driver.Action{
				Who: a.Who, Why: a.Why,
				Action: a.What, Detail: a.Detail,
			})
		}
		return nil
	})
}

// Unsent is a row of an outbox: an event, a delayed retry, or a message of a replay.
type Unsent struct {
	Topic string
	// Aside: the broker has refused it.
	Aside   bool
	Message *message.Message
}

// EachUnsent visits the rows that have a number in their headers, without payloads. With whole, it visits all rows with
// their payloads. It reads the tables in the order in which rows pass them.
func (o Outbox) EachUnsent(ctx context.Context, whole bool, visit func(Unsent) error) error {
	payload, where, limit := "NULL", " AND instr(metadata, '"+wire.HeaderNumber+"=') > 0", Page
	if whole {
		payload, where, limit = "payload", "", 100
	}

	tables, err := queued.After(ctx, o.db, "sekali_outbox_later", "sekali_outbox", "sekali_outbox_aside")
	if err != nil {
		return err
	}

	for _, table := range tables {
		for after, more := int64(0), true; more; {
			var page []Unsent
			err := o.db.Poll(ctx, func(q *sqldb.Tx) {
				q.Each(func(scan func(...any)) {
					var eventID, topic, uuid, metadata string
					var body []byte
					scan(&after, &eventID, &topic, &uuid, &metadata, &body)
					msg, _ := outboxrow.Message(eventID, uuid, metadata, body)
					page = append(page, Unsent{outboxrow.Decode(topic), table == "sekali_outbox_aside", msg})
				}, "SELECT id, event_id, topic, uuid, metadata, "+payload+" FROM "+o.db.Schema+table+
					" WHERE id > ?"+where+" ORDER BY id LIMIT ?", after, limit)
			})
			if err != nil {
				return err
			}

			for _, u := range page {
				if err := visit(u); err != nil {
					return err
				}
			}
			more = len(page) == limit
		}
	}

	return nil
}
