package order

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// followGrace leaves a held message to the worker of its predecessor, and sweepLease to one instance's sweep.
	followGrace = 500 * time.Millisecond
	sweepLease  = 5 * time.Second
	// The limits of one sweep.
	sweepGroups = 100
	sweepBytes  = 8 << 20
)

// sweepJob sends held messages whose turn has come back to the queue. It never runs a handler: if a message kills
// its process, the broker's delivery limit must count that.
func (c *consumer) sweepJob() jobs.Job {
	heartbeat := inboxlink.Of(c.Inbox).History
	return jobs.Job{Kind: jobs.HeldMessages, Subject: c.Consumer, Step: c.sweepStep, Heartbeats: []jobs.Heartbeat{heartbeat}}
}

func (c *consumer) sweepStep(ctx context.Context) jobs.Result {
	began := time.Now()
	released, err := c.sweep(ctx)

	if err != nil && ctx.Err() == nil {
		c.Logger.ErrorContext(ctx, "held messages could not be released, they stay stored", "consumer", c.Consumer, "err", err)
		return jobs.Result{Err: fmt.Errorf("consumer %q: %w", c.Consumer, err), Wait: sweepLease}
	}
	if released > 0 {
		return jobs.Result{Wait: jobs.AtOnce}
	}

	// A sweep without work proves nothing, because another instance may have the failing groups. A long table gets a
	// small share of the database's time.
	return jobs.Result{Inconclusive: true, Wait: min(max(jobs.HeldMessages.Every, 50*time.Since(began)), sweepLease)}
}

func (c *consumer) sweep(ctx context.Context) (released int, err error) {
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()

	if c.count.Load() == 0 {
		if may, err := c.mayHold(ctx); !may {
			return 0, err
		}
	}
	if restore, err := c.Recovery.Restore(ctx); err != nil || !restore.Phase.Admits(true) {
		return 0, err
	}

	var due []heldRow
	err = c.Recovery.CopyWatch().Take(ctx, func(state environment.State) error {
		groups, err := c.dueGroups(ctx, state.LastHeld)
		if err != nil || len(groups) == 0 {
			due = nil
			return err
		}

		due, err = c.lease(ctx, groups, state)
		return err
	})
	if err != nil {
		return 0, err
	}

	return c.release(ctx, due)
}

// dueGroups returns groups that hold a message whose turn has come. It leaves out the rows up to lastWithheld.
func (c *consumer) dueGroups(ctx context.Context, lastWithheld int64) (groups []string, err error) {
	err = c.db.Poll(ctx, func(q *sqldb.Tx) {
		if c.recount(q) == 0 {
			return
		}
		name := sqldb.UTF8(c.Consumer)
		q.Each(func(scan func(...any)) {
			groups = append(groups, "")
			scan(&groups[len(groups)-1])
		}, "SELECT h.group_key FROM (SELECT group_key, min(number) AS lowest FROM "+c.held+
			" WHERE consumer = ? AND id > ? GROUP BY group_key) h WHERE h.lowest <= coalesce("+
			"(SELECT CASE WHEN sweep_at <= now() THEN done + 1 ELSE -1 END FROM "+c.groups+
			" g WHERE g.consumer = ? AND g.group_key = h.group_key), ?) LIMIT ?",
			name, lastWithheld, name, c.first, sweepGroups)
	})

	return groups, err
}

func (c *consumer) recount(q *sqldb.Tx) (n int64) {
	if q.One([]any{&n}, "SELECT count(*) FROM "+c.held+" WHERE consumer = ?", sqldb.UTF8(c.Consumer)); q.Err == nil {
		c.count.Store(n)
	}
	return n
}

// lease returns the due messages of those groups that no instance works on. It leaves out the withheld rows.
func (c *consumer) lease(ctx context.Context, groups []string, state environment.State) (due []heldRow, err error) {
	guard := state.Guard(environment.Held)
	err = c.db.Write(ctx, func(q *sqldb.Tx) error {
		due = nil
		size := 0
		for _, group := range groups {
			var done int64
			if !q.One([]any{&done}, "SELECT done FROM "+c.groups+whereGroup, c.Consumer, group) { // held under another FromZero
				q.Exec(c.insertNew(groupsTable, "?, ?, ?, now()"), c.Consumer, group, c.first-1)
			}
			if size > sweepBytes || c.busy(group) || !q.One([]any{&done},
				"SELECT done FROM "+c.groups+whereGroup+" AND sweep_at <= now() FOR UPDATE SKIP LOCKED", c.Consumer, group) {
				continue
			}

			q.Exec("UPDATE "+c.groups+" SET sweep_at = ?"+whereGroup, sweepLease, c.Consumer, group)
			q.Each(func(scan func(...any)) {
				row := heldRow{group: group}
				scan(&row.id, &row.number, &row.raw, guard.Check())
				due, size = append(due, row), size+len(row.raw)
			}, "SELECT id, number, message, "+guard.Column()+" FROM "+c.held+whereGroup+
				" AND number <= ? AND id > ? ORDER BY number DESC LIMIT 10", c.Consumer, group, done+1, state.LastHeld)
		}
		return nil
	})
	return due, err
}

// busy reports whether this process runs a held message of the group.
func (c *consumer) busy(group string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, t := range c.active[group] {
		if t.row != 0 {
			return true
		}
	}
	return false
}

// release publishes messages, and removes those that the broker has confirmed. Duplicates only use up their numbers.
func (c *consumer) release(ctx context.Context, due []heldRow) (released int, failed error) {
	var ids, confirmed []int64
	var msgs []letter.Held
	for _, row := range due {
		held, err := decode(row.raw)
		switch {
		case err != nil:
		case !held.Duplicate:
			ids, msgs = append(ids, row.id), append(msgs, held)
		default:
			if _, err = c.pass(ctx, row, held); err == nil {
				released++
			}
		}
		failed = cmp.Or(failed, err)
	}
	if len(msgs) == 0 {
		return released, failed
	}

	for i, err := range c.Release(ctx, msgs) {
		if failed = cmp.Or(failed, err); err == nil {
			confirmed = append(confirmed, ids[i])
		}
	}
	if len(confirmed) == 0 {
		return released, failed
	}
	return released + len(confirmed), cmp.Or(c.remove(ctx, confirmed), failed)
}

func (c *consumer) remove(ctx context.Context, ids []int64) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sweepLease)
	defer cancel()

	return c.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec(q.DeleteByID(c.held)+"id IN ?", ids)
		return nil
	})
}
