package queues

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Conditions for the rows of an outbox. The "topic" of a retry, a replayed or a deferred message is a queue.
const (
	toATopic = "instr(metadata, '" + wire.HeaderQueue + "=') = 0"
	toAQueue = "instr(metadata, '" + wire.HeaderQueue + "=') > 0"
)

// unsentTables are in the order in which the relay moves rows, so a row that moves meanwhile is not missed.
var unsentTables = []string{"sekali_outbox_later", "sekali_outbox", "sekali_outbox_aside"}

// Pending counts the messages that one outbox has for a topic.
type Pending struct {
	Scheduled, Waiting, Aside int64
}

// Total is their sum.
func (p Pending) Total() int64 { return p.Scheduled + p.Waiting + p.Aside }

func (p Pending) String() string {
	return fmt.Sprintf("%s (%d scheduled, %d waiting, %d set aside)", advice.Plural(p.Total(), "unsent message"), p.Scheduled, p.Waiting, p.Aside)
}

// PendingIn counts the messages of an outbox by topic.
func PendingIn(ctx context.Context, link *recovery.Link) (map[string]Pending, error) {
	all := make(map[string]Pending)
	err := link.Outbox.Read(ctx, func(q *sqldb.Tx) {
		waiting := outboxrow.WaitingRows("", "topic, metadata") + " AS waiting"
		aside := "(SELECT topic, metadata FROM sekali_outbox_aside WHERE " + outboxrow.IsSetAside + ") AS aside"
		for i, table := range []string{"sekali_outbox_later", waiting, aside} {
			q.Each(func(scan func(...any)) {
				var topic string
				var n int64
				scan(&topic, &n)
				p := all[outboxrow.Decode(topic)]
				*[]*int64{&p.Scheduled, &p.Waiting, &p.Aside}[i] = n
				all[outboxrow.Decode(topic)] = p
			}, "SELECT topic, count(*) FROM "+table+" WHERE "+toATopic+" GROUP BY topic")
		}
	})

	return all, err
}

// Unsent are the messages that an outbox had for a topic at one moment.
type Unsent struct {
	Count int64

	link  *recovery.Link
	topic string
	asOf  time.Time // by the database's clock
}

// FindUnsent counts the messages of a topic.
func FindUnsent(ctx context.Context, link *recovery.Link, topic string) (Unsent, error) {
	u := Unsent{link: link, topic: topic}
	err := link.Outbox.Read(ctx, func(q *sqldb.Tx) {
		for _, table := range unsentTables {
			var n int64
			q.One([]any{&n, sqldb.Micros{Into: &u.asOf}},
				"SELECT count(*), "+q.Time("now()")+" FROM "+table+" WHERE topic = ? AND "+toATopic, url.QueryEscape(topic))
			u.Count += n
		}
	})

	return u, err
}

// Move gives the messages another topic, unless they are sent by now. They keep their IDs, times and names.
func (u Unsent) Move(ctx context.Context, to string, n inbox.Note) (moved int64, err error) {
	// The writer's hash of the old destination would make a shared relay refuse the row. The first value counts.
	const route = "&" + outboxrow.Route + "="

	return readdress(ctx, u.link, u.topic, to, [2]string{route, route + route}, n, toATopic+" AND created_at <= ?", u.asOf)
}

// moveQueue is Unsent.Move for all messages that are addressed to a queue.
func moveQueue(ctx context.Context, link *recovery.Link, from, to string, n inbox.Note) (moved int64, err error) {
	const header = wire.HeaderQueue + "="

	replace := [2]string{header + url.QueryEscape(from), header + url.QueryEscape(to)}

	return readdress(ctx, link, from, to, replace, n, toAQueue)
}

// readdress changes the topic of the rows that meet the condition which, and replaces a text in their metadata. It adds
// that to the audit log.
func readdress(
	ctx context.Context, link *recovery.Link, from, to string, replace [2]string, n inbox.Note, which string, args ...any,
) (moved int64, err error) {
	log, err := link.Outbox.Beside(ctx, "sekali_actions")
	hasLog := err == nil
	if !hasLog && !errors.Is(err, sqldb.ErrNoTable) {
		return 0, err
	}

	args = append([]any{url.QueryEscape(to), replace[0], replace[1], url.QueryEscape(from)}, args...)
	err = link.Outbox.Write(ctx, func(q *sqldb.Tx) error {
		moved = 0
		for _, table := range unsentTables {
			set := " SET topic = ?, metadata = replace(metadata, ?, ?)"
			if table == "sekali_outbox_aside" {
				set += outboxrow.Unpark
			}
			moved += q.Affected("UPDATE "+table+set+" WHERE topic = ? AND "+which, args...)
		}

		if hasLog && moved > 0 {
			q.Action(log.Schema, driver.Action{
				ID: n.ID, Who: n.Who, Why: n.Why,
				Action: "outbox move", Detail: fmt.Sprintf("%s -> %s: %s", from, to, advice.Plural(moved, "message")),
			})
		}
		return nil
	})

	return moved, err
}
