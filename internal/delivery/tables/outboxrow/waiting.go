package outboxrow

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/delay"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// HasFailed is the condition for the rows that wait because of an error. Only these may run early: a message that is not
// due, such as a Celery task with an eta, would only lose an attempt.
var HasFailed = fmt.Sprintf("instr(metadata, '%s=') > 0 AND instr(metadata, '%s') = 0",
	wire.HeaderLastError, url.QueryEscape(txn.ErrNotDue.Error()+" before "))

// Place is a row's position in an index of due times. The zero Place is before all rows.
type Place struct {
	// Due is zero for a row without a due time.
	Due time.Time
	ID  int64
}

// Following continues a condition with the rows after p, in the form that the database turns into an index range.
func (p Place) Following(q *sqldb.Tx, column string) (condition string, args []any) {
	switch {
	case p.Due.IsZero():
		return " AND " + column + " IS NOT NULL", nil
	case q.MySQL():
		return fmt.Sprintf(" AND (%[1]s > ? OR %[1]s = ? AND id > ?)", column), []any{p.Due, p.Due, p.ID}
	}

	return " AND (" + column + ", id) > (?, ?)", []any{p.Due, p.ID}
}

// Entry is a row that a walk through an index has passed.
type Entry struct {
	Place

	// Wanted says that the row meets the Sieve.
	Wanted bool
}

// Sieve has conditions that no index serves. They mark the rows of a walk instead of selecting them, so that the walk's
// LIMIT bounds the rows that are read. The zero Sieve wants all rows.
type Sieve struct {
	conditions string
	args       []any
}

// And returns a Sieve with one more condition.
func (s Sieve) And(condition string, args ...any) Sieve {
	return Sieve{s.conditions + " AND " + condition, slices.Concat(s.args, args)}
}

// Walk reads entries. due is the column of the due time, and from continues the SELECT.
func (s Sieve) Walk(q *sqldb.Tx, due, from string, args ...any) (entries []Entry) {
	q.Each(func(scan func(...any)) {
		var e Entry
		scan(sqldb.Micros{Into: &e.Due}, &e.ID, &e.Wanted)
		entries = append(entries, e)
	}, "SELECT "+q.Time(due)+", id, CASE WHEN 1 = 1"+s.conditions+" THEN 1 ELSE 0 END"+from, slices.Concat(s.args, args)...)

	return entries
}

// Waiting is a row of sekali_outbox_later or sekali_queued, as operators read it.
type Waiting struct {
	Place

	// These fields are percent-encoded.
	EventID, Topic, UUID, Metadata string
	// Body is the beginning of the payload, and Size is the length of the whole payload.
	Body []byte
	Size int64
	// Failed is the result of HasFailed.
	Failed bool
	// Created is when the row was written, and Now is when it was read, by the database's clock.
	Created, Now time.Time

	// Only sekali_outbox_later has these fields.
	Name, Owner string

	// Only sekali_queued has these fields. Broker and Lane are decoded.
	Broker, Lane, LaneID string
	// Behind says that the row waits for the earlier rows of its lane.
	Behind bool
	// Held says that a process has leased the row until Due.
	Held bool
	// Letter is the ID of a dead letter if the row has no message, and makes its lane wait for that letter.
	Letter int64
}

// WaitingColumns lists the columns that both tables have, for Waiting.Targets. due is the column of the due time.
func WaitingColumns(q *sqldb.Tx, due string, bodyBytes int) string {
	body := "NULL"
	if bodyBytes > 0 {
		body = fmt.Sprintf("substr(payload, 1, %d)", bodyBytes)
	}

	return "id, " + q.Time(due) + ", event_id, topic, uuid, metadata, " + body + ", length(payload), " +
		HasFailed + ", " + q.Time("created_at") + ", " + q.Now()
}

// Targets returns where WaitingColumns are scanned, followed by more.
func (w *Waiting) Targets(more ...any) []any {
	return append([]any{
		&w.ID, sqldb.Micros{Into: &w.Due}, &w.EventID, &w.Topic, &w.UUID, &w.Metadata, &w.Body, &w.Size,
		&w.Failed, sqldb.Micros{Into: &w.Created}, sqldb.Micros{Into: &w.Now},
	}, more...)
}

// EarlyMetadata returns the metadata with which the row is sent now instead of at its due time.
func (w *Waiting) EarlyMetadata() string {
	pairs := strings.Split(w.Metadata, "&") // their order matters, see SignedBy
	for i, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		first, isTime := wire.ParseFirstTime(Decode(value))

		switch {
		case name == wire.HeaderNotBefore: // the consumer would postpone the retry again
			pairs[i] = name + "="
		case name == wire.HeaderFirstTime && isTime && w.Name != RetryName:
			// It includes the timer's delay, and a recovery trusts that no copy was delivered before it.
			first = times.Earlier(first.Add(w.Now.Sub(w.Due)), w.Now)
			pairs[i] = name + "=" + url.QueryEscape(wire.FormatFirstTime(first))
		case name == delay.DelayedUntilKey: // some of Watermill's Pub/Subs would hold the message until then
			pairs[i] = name + "=" + url.QueryEscape(times.Stamp(w.Now))
		}
	}

	return strings.Join(pairs, "&")
}
