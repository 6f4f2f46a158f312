package recovery

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// The limits of one INSERT.
const (
	insertRows  = 100
	insertBytes = 1 << 20
)

const eventID = "event_id"

// replayedHeaders are the only headers of Sekali that a replayed message keeps.
var replayedHeaders = []string{wire.HeaderExchange, wire.HeaderRoutingKey, wire.HeaderExpiration, wire.HeaderKey}

// Replayed returns the message that a replay publishes to a queue, with ToQueue or with a broker's ToQueues. queue is
// the broker's name for it, without a virtual host.
func (m Sent) Replayed(queue string) *message.Message {
	msg := m.Message.Copy()
	msg.Metadata[wire.HeaderRoutingKey] = m.Topic
	delete(msg.Metadata, wire.HeaderKey) // only the replay may give one

	return replayed(queue, msg)
}

// replayed copies a sent message. It has its topic in wire.HeaderRoutingKey, if that is known.
func replayed(queue string, sent *message.Message) *message.Message {
	msg := sent.Copy()
	wire.AsRecord(msg.Metadata)
	maps.DeleteFunc(msg.Metadata, func(name, _ string) bool {
		return wire.Ours(name) && !slices.Contains(replayedHeaders, name)
	})
	if ms := sent.Metadata[wire.HeaderSendExpiration]; ms != "" { // the handler sees it, and the broker does not
		msg.Metadata[wire.HeaderExpiration] = ms
	}
	msg.Metadata[wire.HeaderQueue], msg.Metadata[wire.HeaderReplay] = queue, "1"
	copyid.Mark(msg)

	return msg
}

// Queues publishes to the queues of one owner's consumers, through the outbox in their database.
type Queues struct {
	store *Store
	owner string
}

// ToQueue returns the publisher of a replay. owner is Subscription.Owner.
func (s *Store) ToQueue(owner string) Queues { return Queues{s, owner} }

// PublishEach writes messages of Sent.Replayed in one transaction. The service's relay sends them to that queue alone.
func (p Queues) PublishEach(ctx context.Context, queue string, msgs ...*message.Message) []error {
	rows := make([]queueRow, len(msgs))
	for i, msg := range msgs {
		own := replayed(queue, msg)
		if msg.Metadata[wire.HeaderReplay] == wire.Reread {
			own.Metadata[wire.HeaderReplay] = wire.Reread
		}
		rows[i] = newQueueRow(queue, own, url.Values{outboxrow.Direct: {"1"}})
	}

	err := p.store.DB.Write(ctx, func(q *sqldb.Tx) error {
		for rest := rows; len(rest) > 0; {
			n, size := 1, rest[0].size()
			for ; n < min(len(rest), insertRows) && size+rest[n].size() <= insertBytes; n++ {
				size += rest[n].size()
			}
			p.insert(q, false, rest[:n])
			rest = rest[n:]
		}

		return nil
	})
	if err != nil {
		err = fmt.Errorf("write messages for queue %q into its service's outbox: %w", queue, err)
	}

	return slices.Repeat([]error{err}, len(msgs))
}

// Defer stores the copy of a delivery as a retry that is due when the recovery ends. The copy names its queue, and has
// the values of the delivery's context. direct says that the broker knows the queue by that name.
func (p Queues) Defer(ctx context.Context, msg *message.Message, direct bool) (err error) {
	queue, private := msg.Metadata[wire.HeaderQueue], url.Values{outboxrow.Deferred: {""}}
	if direct {
		private.Set(outboxrow.Direct, "1")
	}

	copyid.Restore(msg)
	if d, typed := inbound.AMQPOf(msg.Context()); typed {
		queue, msg.Payload = d.Queue, d.Body
		msg.Metadata[wire.HeaderQueue] = queue
		if private[outboxrow.Deferred][0], err = outboxrow.Delivery(*d); err != nil {
			return err
		}
	}

	return p.store.DB.Write(ctx, func(q *sqldb.Tx) error {
		p.insert(q, true, []queueRow{newQueueRow(queue, msg, private)})
		return nil
	})
}

// queueRow is a row of an outbox table.
type queueRow struct {
	eventID, topic, uuid, metadata string
	payload                        []byte
}

func newQueueRow(queue string, msg *message.Message, metadata url.Values) queueRow {
	for name, value := range msg.Metadata {
		if name != eventID && name != wire.HeaderSendExpiration {
			metadata.Set(name, value)
		}
	}

	payload := []byte(msg.Payload)
	if payload == nil {
		payload = []byte{}
		metadata.Set(outboxrow.NilPayload, "1")
	}

	escape := url.QueryEscape

	return queueRow{escape(msg.Metadata[eventID]), escape(queue), escape(msg.UUID), metadata.Encode(), payload}
}

func (r queueRow) size() int { return len(r.metadata) + len(r.payload) }

func (p Queues) insert(q *sqldb.Tx, later bool, rows []queueRow) {
	table, names, places := "sekali_outbox", "event_id, topic, uuid, metadata, payload", "?, ?, ?, ?, ?"
	if p.owner != "" {
		names, places = names+", sekali_owner", places+", ?"
	}
	if later {
		table, names, places = table+"_later", names+", send_at, name", places+", now(), '"+outboxrow.RetryName+"'"
	}

	var args []any
	for _, r := range rows {
		if args = append(args, r.eventID, r.topic, r.uuid, r.metadata, r.payload); p.owner != "" {
			args = append(args, p.owner)
		}
	}
	q.Exec("INSERT INTO "+table+" ("+names+") VALUES ("+places+strings.Repeat("), ("+places, len(rows)-1)+")", args...)
}

// IsReplayed is a condition for the rows of the outbox tables that have wire.HeaderReplay.
const IsReplayed = "instr(metadata, '" + wire.HeaderReplay + "=') > 0"

// Queued counts the messages that are on their way to one queue, in the outbox of its consumer.
type Queued struct {
	// Replayed messages that the relay has yet to send, and ReplayedLater those that wait for a delayed retry.
	Replayed, ReplayedLater int64
	// Others were deferred, or wait for a delayed retry. During a recovery, they stay.
	Others int64
	// Aside are those of all kinds that the relay has set aside, as it does if the queue is missing for long.
	Aside int64
}

// Waiting returns how many will reach the queue without an operator.
func (q Queued) Waiting() int64 { return q.Replayed + q.ReplayedLater + q.Others }

// Queued counts in one statement, so it misses no row that moves. queue is as in Sent.Replayed.
func (s *Store) Queued(ctx context.Context, queue string) (n Queued, err error) {
	var parts []string
	waiting := outboxrow.WaitingRows("", "topic, metadata") + " AS waiting"
	aside := "(SELECT topic, metadata FROM sekali_outbox_aside WHERE " + outboxrow.IsSetAside + ") AS aside"
	for i, table := range []string{waiting, "sekali_outbox_later", aside} {
		parts = append(parts, fmt.Sprintf("SELECT %d, count(*), count(CASE WHEN %s THEN 1 END) FROM %s "+
			"WHERE topic = ? AND instr(metadata, '%s=') > 0", i, IsReplayed, table, wire.HeaderQueue))
	}

	var all, marked [3]int64
	topic := url.QueryEscape(queue)
	err = s.DB.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var i, rows, replayed int64
			scan(&i, &rows, &replayed)
			all[i], marked[i] = rows, replayed
		}, strings.Join(parts, " UNION ALL "), topic, topic, topic)
	})
	if err != nil {
		return n, fmt.Errorf("count the messages for queue %q in the outbox: %w", queue, err)
	}

	return Queued{marked[0], marked[1], all[0] + all[1] - marked[0] - marked[1], all[2]}, nil
}

// QueuedEvents returns the IDs of the events that table sekali_queued has for a queue. Call it after Queued.
func (s *Store) QueuedEvents(ctx context.Context, queue string) (map[string]bool, error) {
	return queued.EventIDs(ctx, s.DB, queue)
}
