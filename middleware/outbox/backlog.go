package outbox

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// A stopping relay asks its database so often, and for so long, before it takes the database to be unavailable.
	backlogTries   = 3
	backlogTimeout = 3 * time.Second
)

// backlog follows the messages that a stopping relay answers for. Messages that other processes commit later are not
// part of it, so it ends although they keep publishing.
type backlog struct {
	outbox *Outbox
	table  *table
	own    relaylease.Holder

	lastID int64     // its rows have no larger IDs
	dueBy  time.Time // its timers are due by then, on the database's clock

	hasRows    bool
	hasTimers  bool
	hasParked  bool // that count as waiting
	lease      leaseRow
	handedOver bool  // another relay has written the lease since the stop, and after this relay did
	err        error // of the last read
}

// leaseRow is what a stopping relay knows of the lease.
type leaseRow struct {
	until   time.Time
	foreign bool // another relay holds it, and it has not expired
	partial bool // its holder lacks a publisher that this relay has
}

// settled reports whether the messages have left, or another relay answers for them.
func (b *backlog) settled() bool {
	empty := !b.hasRows && !b.hasTimers && !b.hasParked
	return b.err == nil && (empty || b.handedOver)
}

// reset is the first read. The lease that it finds may be older than the stop.
func (b *backlog) reset(ctx context.Context) {
	b.extend(ctx)
	b.handedOver = false
}

// extend adds all messages that are committed and due now.
func (b *backlog) extend(ctx context.Context) {
	b.dueBy = time.Time{}
	b.refresh(ctx)
}

// refresh reads what is left. One statement reads all tables, so that it cannot miss a row that moves between them.
func (b *backlog) refresh(ctx context.Context) {
	var firstID, lastID int64
	var now, firstTimer time.Time
	var lease leaseRow
	b.err = b.read(ctx, func(q *sqldb.Tx) {
		ids := "SELECT id" + b.events() + " ORDER BY id"
		q.One([]any{&firstID, &lastID, sqldb.Micros{Into: &now}, sqldb.Micros{Into: &firstTimer}, &b.hasParked},
			"SELECT COALESCE(("+ids+" LIMIT 1), 0), COALESCE(("+ids+" DESC LIMIT 1), 0), "+q.Time("now()")+
				", (SELECT "+q.Time("send_at")+b.dueTimers()+" ORDER BY sekali_outbox_later.send_at LIMIT 1), EXISTS (SELECT 1"+b.parked()+")")
		lease = b.readLease(q)
	})
	if b.err != nil {
		return
	}

	if b.dueBy.IsZero() || b.hasTimers { // a timer gets a new ID when it moves into the outbox
		b.lastID = lastID
	}
	if b.dueBy.IsZero() {
		b.dueBy = now
	}
	b.hasRows = firstID > 0 && firstID <= b.lastID
	b.hasTimers = !firstTimer.IsZero() && !firstTimer.After(b.dueBy)
	b.handedOver = lease.foreign && !lease.partial && !lease.until.Equal(b.lease.until)
	b.lease = lease
}

// events, dueTimers and parked continue a SELECT of the rows that this relay may send.
func (b *backlog) events() string {
	return " FROM sekali_outbox WHERE id > 0" + b.table.owner.own() + b.table.notWithheld.events
}

func (b *backlog) dueTimers() string { return " FROM sekali_outbox_later WHERE " + b.table.isDue() }

func (b *backlog) parked() string {
	return " FROM sekali_outbox_aside WHERE " + outboxrow.IsWaiting + b.table.owner.own() + b.table.notWithheld.parked
}

func (b *backlog) readLease(q *sqldb.Tx) (lease leaseRow) {
	var holder string
	held := q.One([]any{&holder, sqldb.Micros{Into: &lease.until}},
		"SELECT holder, "+q.Time("until")+" FROM sekali_outbox_relay WHERE id = ? AND until BETWEEN now() AND ?",
		b.outbox.owner.leaseID(), 2*leaseTime)
	leader := relaylease.ParseHolder(holder)
	lease.foreign = held && leader.ID != b.own.ID
	lease.partial = leader.Publishers.LacksAny(b.own.Publishers)
	return lease
}

// count counts all messages that are committed and due.
func (b *backlog) count(ctx context.Context) (n int64, err error) {
	if b.err != nil {
		return 0, b.err
	}

	err = b.read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&n}, "SELECT (SELECT count(*)"+b.events()+") + (SELECT count(*)"+b.dueTimers()+") + "+
			"(SELECT count(*)"+b.parked()+")")
	})
	return n, err
}

// countWithheld counts the messages that wait for a recovery's comparison.
func (b *backlog) countWithheld(ctx context.Context) (n int64, err error) {
	err = b.read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&n}, "SELECT count(*) FROM sekali_outbox_aside WHERE reason = ?"+b.outbox.owner.own(),
			outboxrow.WithheldReason)
	})
	return n, err
}

// read also works after the end of ctx, because the warning needs its result.
func (b *backlog) read(ctx context.Context, queries func(q *sqldb.Tx)) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), backlogTimeout)
	defer cancel()

	for try := 1; ; try++ {
		err := b.outbox.db.Read(ctx, queries)
		if err == nil || try == backlogTries || backoff.Sleep(ctx, poll) != nil {
			return err
		}
	}
}
