package procedure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/operate/groups"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// handlerTime is the default of inbox.Config.Deadline.
	handlerTime = time.Minute
	// quietCounted is how long the positions of a consumer must stand still after its queues were empty: no broker counts
	// the messages that are being handled. quietUncounted stands for the count, too.
	quietCounted, quietUncounted = 2 * time.Second, 15 * time.Second
)

// enter records a phase with an action, unless another operator has changed the record meanwhile.
func (r *recoverer) enter(ctx context.Context, d *restored, phase recovery.Phase, action string) error {
	actions, err := d.store.DB.Beside(ctx, "sekali_actions")
	if err != nil && !errors.Is(err, sqldb.ErrNoTable) { // a producer needs no inbox
		return d.Unreachable(system.PartDatabase, err)
	}

	var now recovery.Restore
	err = d.store.DB.Write(ctx, func(q *sqldb.Tx) error {
		switch now = d.store.RestoreIn(q); {
		case d.restore.ID == 0 && now.ID == d.former:
			d.store.BeginRestore(q, d.restore.At)
		case d.restore.ID != 0 && now.ID == d.restore.ID && now.Phase == d.restore.Phase:
			d.store.SetPhase(q, now.ID, phase)
		case q.Err == nil:
			return errOvertaken
		}
		if actions != nil {
			q.Action(actions.Schema, r.Note.Who, r.Note.Why, action, "", "", "restore of "+times.Stamp(d.restore.At))
		}
		now = d.store.RestoreIn(q)
		return nil
	})
	if err != nil {
		return fmt.Errorf("%s: %w", d.Name, d.Explained(err))
	}
	d.restore = now

	return nil
}

var errOvertaken = advice.Errorf("another operator is recovering it, or has abandoned the recovery: see %s",
	advice.Actions)

func (r *recoverer) hold(ctx context.Context) error {
	if err := r.dateRules(ctx, true); err != nil {
		return err
	}

	held := r.in(recovery.Hold)
	for _, d := range held {
		if d.restore.ID == 0 {
			if err := r.enter(ctx, d, recovery.Hold, "recover-hold"); err != nil {
				return err
			}
		}
	}

	for _, d := range held {
		relaying, err := d.store.Relaying(ctx) // it may have started while the operator read the question
		if d.running = d.running || relaying; err != nil {
			return d.Unreachable(system.PartDatabase, err)
		}

		// An instance that runs obeys only after a while, and then its handlers must end. No work may begin before
		// the time of the restore, which tells lost work from new work.
		wait := 2 * recovery.Notice
		if d.running && len(d.topics) > 0 {
			wait += handlerTime
		}
		end := time.Now().Add(times.Later(d.restore.Changed.Add(wait), d.restore.At).Sub(d.restore.Now))

		err = r.await(ctx, "handlers that still run may repeat numbers", func(context.Context) (advice.Text, error) {
			if time.Until(end) <= 2*recovery.Notice {
				return nil, backoff.Sleep(ctx, time.Until(end))
			}
			if wait < handlerTime {
				return advice.Textf("The time of the restore, %s, has not come yet.", times.Stamp(d.restore.At)), nil
			}
			return advice.Textf("The service of %s runs: its handlers get %s more to end.",
				d.Name, time.Until(end).Round(time.Second)), nil
		})
		if err != nil {
			return err
		}

		r.reportf(Result, "%s is held, after the restore of %s: no handler runs, and no timer fires.", d.Name, times.Stamp(d.restore.At))
		if d.running {
			r.reportf(Warning, "Its service is running. If it started before the hold, it may have fired cancelled timers, "+
				"repeated calls, handled messages before older ones, and reused numbers, which become dead letters.")
		}
	}

	for _, d := range r.sites {
		if err := d.noteEarlyStart(ctx); err != nil {
			return d.failed(err)
		}
	}

	return r.declareStable(ctx, true)
}

// noteEarlyStart asks for the relay again, because a young backup has a lease that has not ended.
func (d *restored) noteEarlyStart(ctx context.Context) (err error) {
	marks, err := d.store.Marked(ctx, recovery.StartedEarly)
	if d.startedEarly = len(marks) > 0; err != nil || d.startedEarly || !d.running || d.restore.Phase != recovery.Hold {
		return err
	}
	if d.startedEarly, err = d.store.Relaying(ctx); !d.startedEarly {
		return err
	}

	return d.store.SetMark(ctx, d.restore.ID, recovery.StartedEarly, "")
}

// drain waits until the numbers that the lost databases gave out are in the tables of their consumers.
func (r *recoverer) drain(ctx context.Context) error {
	held := r.in(recovery.Hold)
	if len(held) == 0 || len(r.readers) == 0 {
		return nil
	}

	quiet, since := quietCounted, time.Now()
	for _, reader := range r.readers {
		if !reader.Asked {
			quiet = quietUncounted
			r.reportf(Warning, "No broker counts the queue of %s, so its positions must stand still for %s instead.", reader.Consumer, quiet)
		}
	}

	const risk = "new messages may get numbers that are in use, and become dead letters"
	err := r.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		pending, err := r.undrained(ctx, held)
		if pending != nil {
			since = time.Now()
		} else if time.Since(since) < quiet {
			pending = advice.Textf("The ordered consumers of %s may still be handling its messages.", namesOf(held))
		}
		return pending, err
	})
	if err == nil {
		r.reportf(Result, "The ordered consumers of %s have its messages.", namesOf(held))
	}

	return err
}

// undrained raises the counters as it goes, because that shows whether positions still move.
func (r *recoverer) undrained(ctx context.Context, held []*restored) (pending advice.Text, err error) {
	for _, d := range held {
		advanced, err := r.raise(ctx, d)
		if err != nil {
			return nil, err
		}
		if advanced.Raised > 0 {
			pending = advice.Textf("The ordered consumers of %s may still be handling its messages.", d.Name)
		}

		for _, reader := range advanced.Readers {
			if slices.Contains(r.Restored, reader.Database) { // it is held itself
				continue
			}
			if reader.Pending != nil {
				return advice.Textf("%s, which reads %s, has %s", reader.Consumer, d.Name, reader.Pending), nil
			}
			if reader.Asked {
				continue
			}
			if why, err := r.notRunning(ctx, reader.Database, reader.Consumer, time.Time{}); why != nil || err != nil {
				return advice.Textf("%s, which reads %s, %s.", reader.Consumer, d.Name, why), err
			}
		}
	}

	return pending, nil
}

func (r *recoverer) raise(ctx context.Context, d *restored) (groups.Advanced, error) {
	advanced, err := groups.AdvanceCounters(ctx, r.System, d.Name, false, r.Note)
	if d.raised += advanced.Raised; err == nil && len(advanced.Unknown) > 0 {
		err = advanced.Unknown[0]
	}

	return advanced, err
}

// notRunning says why a consumer takes no messages, or is nil. Only heartbeats since a time count.
func (r *recoverer) notRunning(ctx context.Context, database, consumer string, since time.Time) (advice.Text, error) {
	d := r.database(database)
	if d.Inbox == nil {
		return nil, nil
	}
	row, _, err := d.Inbox.Consumer(ctx, consumer)
	if err != nil || row.Paused() {
		return advice.Textf("is paused: %s", advice.Resume.With(consumer).Why()), err
	}

	processes, err := d.Inbox.Processes(ctx)
	if slices.ContainsFunc(processes, func(p inbox.Process) bool {
		return p.Consumer == consumer && inbox.Running(p) && p.Stopped == "" && !p.Seen.Before(since)
	}) {
		return nil, err
	}

	return advice.Textf("does not run: see %s", advice.Status), err
}

func (r *recoverer) database(name string) system.Database {
	return r.Databases[slices.IndexFunc(r.Databases, func(d system.Database) bool { return d.Name == name })]
}

// advance ends the hold.
func (r *recoverer) advance(ctx context.Context) error {
	held := r.in(recovery.Hold)
	for _, d := range held {
		advanced, err := r.raise(ctx, d)
		if err != nil {
			return err
		}
		for _, u := range advanced.Unmapped {
			r.reportf(Warning, "Left out: %s", u.Advice())
		}
		r.reportf(Result, "%s: %s advanced.", d.Name, advice.Plural(d.raised, "counter"))
	}

	for _, d := range held {
		if err := r.guard(ctx, d); err != nil {
			return err
		}
		if err := d.markBackup(ctx, r.firstLostAt()); err != nil {
			return err
		}
		if err := r.enter(ctx, d, recovery.Replay, "recover-replay"); err != nil {
			return err
		}
	}

	return nil
}

func (r *recoverer) resume(ctx context.Context) error {
	for _, d := range r.unfinished() {
		if err := r.enter(ctx, d, recovery.Done, "recover-done"); err != nil {
			return err
		}

		if len(d.topics) > 0 {
			r.reportf(Result, "%s handles all messages and timers again.", d.Name)
		} else {
			r.reportf(Result, "Start the service of %s now.", d.Name)
		}
	}

	return nil
}

func (r *recoverer) abandon(ctx context.Context) (err error) {
	if r.sites, err = r.open(ctx); err != nil {
		return err
	}
	held := r.unfinished()
	if len(held) == 0 {
		r.reportf(Result, "No recovery of %s is under way.", namesOf(r.sites))
		return nil
	}

	for _, d := range r.in(recovery.Hold) {
		r.adviseSequences(ctx, d, d.store.DB)
	}

	const effect = "work without the rest of the recovery: lost messages stay lost, cancelled timers may fire, and numbers may repeat"
	if r.DryRun {
		r.reportf(Result, "%s would %s.", namesOf(held), effect)
		return nil
	}
	if err := r.confirm("Let " + namesOf(held) + " " + effect); err != nil {
		r.sites = nil
		return err
	}

	for _, d := range held {
		if err := r.unguard(ctx, d); err != nil {
			return d.failed(err)
		}
		if err := r.enter(ctx, d, recovery.Done, "recover-abandon"); err != nil {
			return err
		}
	}
	r.reportf(Result, "%s may %s. Next: %s", namesOf(held), effect, advice.Reconcile)

	return nil
}
