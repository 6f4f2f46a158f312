package recovery

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// sentWindow is how many ids one statement examines.
	sentWindow = 20_000
	// A page has at most so many rows, and about so many bytes.
	sentRows  = 2000
	sentBytes = 16 << 20
	// Payloads up to this size are read together with their rows.
	smallPayload = 8 << 10
)

// Sent is a row of sekali_sent.
type Sent struct {
	// ID rises in the order of sending.
	ID    int64
	Topic string
	// Broker is the name of the broker or virtual host of the relay. Empty if it has none.
	Broker string
	// At is a moment after the broker's confirm, by the database's clock.
	At time.Time
	// Message is as the relay sent it, before its hooks. Without SentFilter.Bodies, its payload is empty.
	Message *message.Message
}

// SentFilter selects sent messages. The zero value selects all.
type SentFilter struct {
	// Topics select the messages that they may read, see wire.Subscribed.
	Topics []string
	// Since is inclusive, and Until is exclusive.
	Since, Until time.Time
	// After is the last ID of the previous page.
	After int64
	// Limit of the rows of a page. Defaults to 2000, which is also the most.
	Limit int
	// Bodies reads the payloads.
	Bodies bool
}

// SentPage returns the next messages, with rising ids. A page may be short anywhere, and is empty only at the end.
func (s *Store) SentPage(ctx context.Context, f SentFilter) (page []Sent, err error) {
	where := s.condition(f)
	payload := "0, NULL"
	if f.Bodies {
		payload = fmt.Sprintf("length(payload), CASE WHEN length(payload) <= %d THEN payload END", smallPayload)
	}
	query := "SELECT id, event_id, topic, uuid, metadata, broker, " + s.DB.Time("sent_at") + ", " + payload + " FROM " + s.sent()
	where += fmt.Sprint(" ORDER BY id LIMIT ", min(cmp.Or(f.Limit, sentRows), sentRows))

	var read func(q *sqldb.Tx, ids string) (more bool)
	read = func(q *sqldb.Tx, ids string) (more bool) {
		topics, args, found := s.topicCondition(q, ids, f.Topics)
		if !found {
			return true
		}

		var size int
		large := make(map[int64]*message.Message)
		q.Each(func(scan func(...any)) {
			if size > sentBytes {
				return
			}

			var m Sent
			var eventID, uuid, metadata string
			var length int
			var body []byte
			scan(&m.ID, &eventID, &m.Topic, &uuid, &metadata, &m.Broker, sqldb.Micros{Into: &m.At}, &length, &body)
			m.Topic, m.Broker = outboxrow.Decode(m.Topic), outboxrow.Decode(m.Broker)
			if m.Message, _ = outboxrow.Message(eventID, uuid, metadata, body); length > smallPayload {
				large[m.ID] = m.Message
			}
			page, size = append(page, m), size+length+len(metadata)
		}, query+" WHERE "+ids+topics+where, args...)

		if s.load(q, large); len(large) > 0 && q.Err == nil { // erased or expired meanwhile
			page = nil
			return read(q, ids)
		}

		return len(page) == 0
	}
	if err := s.windows(ctx, f, read); err != nil {
		return nil, fmt.Errorf("read sent messages: %w", err)
	}

	return page, nil
}

// load reads payloads, and removes the messages that got theirs from large.
func (s *Store) load(q *sqldb.Tx, large map[int64]*message.Message) {
	if len(large) == 0 {
		return
	}
	if s.viewed == queued.Table { // its payloads can be in parts
		for id, msg := range large {
			if payload, found := queued.Payload(q, id); found {
				msg.Payload = payload
				delete(large, id)
			}
		}
		return
	}

	q.Each(func(scan func(...any)) {
		var id int64
		var body []byte
		if scan(&id, &body); q.Err == nil {
			large[id].Payload = body
			delete(large, id)
		}
	}, "SELECT id, payload FROM "+s.sent()+" WHERE id IN ?", slices.Sorted(maps.Keys(large)))
}

// SentTopic summarises what was sent to a topic of a broker.
type SentTopic struct {
	Topic, Broker  string
	Count          int64
	Oldest, Newest time.Time
}

// Topics returns the topics of the messages that were sent since a time, which may be zero. It reads all of these.
func (s *Store) Topics(ctx context.Context, since time.Time) ([]SentTopic, error) {
	f := SentFilter{Since: since}
	where := s.condition(f)
	found := make(map[[2]string]SentTopic)

	err := s.windows(ctx, f, func(q *sqldb.Tx, ids string) (more bool) {
		q.Each(func(scan func(...any)) {
			var t SentTopic
			scan(&t.Topic, &t.Broker, &t.Count, sqldb.Micros{Into: &t.Oldest}, sqldb.Micros{Into: &t.Newest})
			t.Topic, t.Broker = outboxrow.Decode(t.Topic), outboxrow.Decode(t.Broker)

			key := [2]string{t.Topic, t.Broker}
			if old, ok := found[key]; ok {
				times := []time.Time{t.Oldest, t.Newest, old.Oldest, old.Newest}
				t.Count += old.Count
				t.Oldest, t.Newest = slices.MinFunc(times, time.Time.Compare), slices.MaxFunc(times, time.Time.Compare)
			}
			found[key] = t
		}, "SELECT topic, broker, count(*), "+q.Time("min(sent_at)")+", "+q.Time("max(sent_at)")+
			" FROM "+s.sent()+" WHERE "+ids+where+" GROUP BY topic, broker")

		return true
	})
	if err != nil {
		return nil, fmt.Errorf("read the topics of sent messages: %w", err)
	}

	return slices.SortedFunc(maps.Values(found), func(a, b SentTopic) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Broker, b.Broker))
	}), nil
}

func (s *Store) sent() string { return cmp.Or(s.view, s.DB.Schema+"sekali_sent") }

// condition continues one on ids. Its times are expressions, so that no planner leaves the primary key for their index.
func (s *Store) condition(f SentFilter) (where string) {
	if !f.Since.IsZero() {
		where += fmt.Sprintf(" AND %s >= %d", s.DB.Time("sent_at"), f.Since.UnixMicro())
	}
	if !f.Until.IsZero() {
		where += fmt.Sprintf(" AND %s < %d", s.DB.Time("sent_at"), f.Until.UnixMicro())
	}

	return where
}

// topicCondition continues a condition on ids. SQL cannot apply a binding's pattern, so the topics of these rows are read
// first if necessary. It returns false if none of them is subscribed.
func (s *Store) topicCondition(q *sqldb.Tx, ids string, subscribed wire.Subscribed) (where string, args []any, found bool) {
	if len(subscribed) == 0 {
		return "", nil, true
	}

	var stored []string
	if subscribed.ArePlain() {
		var withExchange []string // "key%" begins "key%40exchange"
		for _, topic := range subscribed {
			stored = append(stored, url.QueryEscape(topic))
			withExchange = append(withExchange, url.QueryEscape(topic)+"%")
		}
		return " AND (topic IN ? OR substr(topic, 1, instr(topic, '%40')) IN ?)", []any{stored, withExchange}, true
	}

	for _, topic := range sqldb.Column[string](q, "SELECT DISTINCT topic FROM "+s.sent()+" WHERE "+ids) {
		if subscribed.MayRead(outboxrow.Decode(topic)) {
			stored = append(stored, topic)
		}
	}

	return " AND topic IN ?", []any{stored}, len(stored) > 0
}

// windows calls read with conditions on rising ranges of ids, each in a transaction of its own, until it returns false.
// The ranges cover the period of f after f.After.
func (s *Store) windows(ctx context.Context, f SentFilter, read func(q *sqldb.Tx, ids string) (more bool)) error {
	var next, last sql.NullInt64
	for after, more := f.After, true; more; after = next.Int64 + sentWindow - 1 {
		err := s.DB.Poll(ctx, func(q *sqldb.Tx) {
			if after == 0 && !f.Since.IsZero() {
				next = s.edge(q, "min", "sent_at >= ? ORDER BY sent_at, id", f.Since)
			} else {
				q.One([]any{&next}, "SELECT min(id) FROM "+s.sent()+" WHERE id > ?", after)
			}

			more = next.Valid && read(q, fmt.Sprintf("id BETWEEN %d AND %d", next.Int64, next.Int64+sentWindow-1))
			if more && !last.Valid {
				last = s.lastID(q, f.Until)
			}
			more = more && last.Int64 >= next.Int64+sentWindow
		})
		if err != nil {
			return err
		}
	}

	return nil
}

// lastID returns an id after which nothing was sent until a time, or until now if that is zero.
func (s *Store) lastID(q *sqldb.Tx, until time.Time) (id sql.NullInt64) {
	if !until.IsZero() {
		return s.edge(q, "max", "sent_at <= ? ORDER BY sent_at DESC, id DESC", until)
	}
	q.One([]any{&id}, "SELECT max(id) FROM "+s.sent())

	return id
}

// edge returns the lowest or highest id of the rows nearest to a time. One row would not do: the relays of several owners
// write at once, and a clock can be set back.
func (s *Store) edge(q *sqldb.Tx, extreme, nearest string, t time.Time) (id sql.NullInt64) {
	q.One([]any{&id}, fmt.Sprintf("SELECT %s(id) FROM (SELECT id FROM %s WHERE %s LIMIT %d) AS nearest",
		extreme, s.sent(), nearest, sentWindow), t)

	return id
}
