package queued

import (
	"cmp"
	"context"
	"net/url"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const isReread = " AND " + hasRereadMark

// Append adds a row to the end of its lane. In an empty lane, the row is due at once.
func (u Queue) Append(q *sqldb.Tx, r Row) {
	if r.Lane != "" && u.lockFront(q, r.LaneID()) != 0 {
		u.insert(q, []Row{r}, behindFront)
		u.advanceRound(q, r.LaneID(), endRound)
	} else {
		u.insert(q, []Row{r}, inFrontNow)
	}
}

// Condition selects the rows of the queue.
func (u Queue) Condition() string { return "topic = '" + u.topic + "' AND " + u.ofBroker(u.db.Dialect) }

// Front is a record that a recovery has read again, and that no earlier row of its lane holds up.
type Front struct {
	// Key is the stored key of a retry, or else the message's ID.
	Key string
	// Wait is the time until the row is due. It is 0 while a process holds the row.
	Wait time.Duration
	// Failed says that an attempt has failed, or that the record is pending. A call's wait is no failure.
	Failed bool
	Stored time.Time
}

// RereadFronts reads in one statement, so it misses no lane that advances.
func (u Queue) RereadFronts(ctx context.Context) (all []Front, err error) {
	err = u.db.Poll(ctx, func(q *sqldb.Tx) {
		all = nil
		q.Each(func(scan func(...any)) {
			var f Front
			var eventID, uuid, metadata, holder string
			var due, now time.Time
			scan(&eventID, &uuid, &metadata, &holder,
				sqldb.Micros{Into: &f.Stored}, sqldb.Micros{Into: &due}, sqldb.Micros{Into: &now})

			stored, _ := url.ParseQuery(metadata)
			f.Key = cmp.Or(stored.Get(outboxrow.RetryKey), outboxrow.Decode(cmp.Or(eventID, uuid)))
			f.Failed = cmp.Or(stored.Get(wire.HeaderAttempt), "0") != "0" || wire.PendingOf(stored.Get).Waits()
			if holder == "" {
				f.Wait = max(0, due.Sub(now))
			}
			all = append(all, f)
		}, "SELECT event_id, uuid, metadata, holder, "+q.Time("created_at")+", "+q.Time("due_at")+", "+q.Now()+
			u.rows(byLane)+" AND behind = 0"+isReread)
	})

	return all, err
}

// CountReread counts the unfinished records that a recovery has read again. A pending one may wait for a record that is
// yet to come, so it does not count.
func (u Queue) CountReread(ctx context.Context) (n int64, err error) {
	err = u.db.Read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&n}, "SELECT count(*)"+u.rows(byLane)+isReread+" AND NOT "+isPending)
	})

	return n, err
}
