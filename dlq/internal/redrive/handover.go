package redrive

// A run that is delegated to a service begins like one whose process died: it is Running, and its leases have ended.

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/redriverow"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// delegatedLease is short, because no operator is there to resume the run. The instance renews it in the background.
	delegatedLease = 10 * time.Second
	// followEvery is how often the process that delegated a run reads its progress.
	followEvery = 200 * time.Millisecond
)

// Serve sends the redrives that the CLI records because it has no connection to b. The CLI records one run for each
// queue. Serve takes those of these queues of b, and looks for them once a second until ctx ends.
// Any number of instances may call it: if one stops or dies, another continues its runs. watch belongs to the outbox
// in the same database, and may be nil.
func (l *Sender) Serve(ctx context.Context, b broker.Broker, watch *environment.Watch, queues ...string) {
	if len(queues) == 0 {
		return
	}

	s := &server{letters: l, pub: port.Queues(b), queues: queues, foreign: make(map[string]bool), environment: watch}
	defer s.running.Wait()
	jobs.Job{Kind: jobs.Redrives, Subject: queues[0], Step: s.step, Heartbeats: l.Heartbeats()}.Run(ctx)
}

// server is one call of Serve.
type server struct {
	letters *Sender
	pub     broker.Publisher
	queues  []string

	running sync.WaitGroup // the runs that it has taken
	check   sqldb.IdleCheck
	foreign map[string]bool // the runs of other brokers or services
	failed  bool            // the last step

	environment *environment.Watch // may be nil
}

// step takes the runs that are offered.
func (s *server) step(ctx context.Context) jobs.Result {
	offered, err := s.letters.offered(ctx, &s.check, s.queues)
	for _, id := range offered {
		if s.foreign[id] {
			continue
		}

		r := &Runner{l: s.letters, pub: s.pub}
		switch takeErr := s.take(ctx, r, id); {
		case takeErr == nil:
			s.running.Go(func() { r.serve(ctx) })
		case errors.Is(takeErr, errForeign):
			s.foreign[id] = true
		case !errors.Is(takeErr, ErrBusy):
			err = takeErr
		}
	}

	if err != nil && !s.failed && ctx.Err() == nil {
		s.letters.Logger.WarnContext(ctx, "cannot look for redrives to send, and will keep trying", "err", err)
	}
	s.failed = err != nil

	return jobs.Result{Err: err, Wait: s.check.Rest(jobs.Redrives.Every)}
}

// take is Runner.take. The error is also ErrBusy for a run that was begun on the original of a copied database.
func (s *server) take(ctx context.Context, r *Runner, id string) error {
	return s.environment.Take(ctx, func(state environment.State) error {
		if slices.Contains(state.Redrives, id) {
			return ErrBusy
		}

		return r.take(ctx, id, s.queues, state.Guard(environment.Redrives))
	})
}

// offered returns the runs that wait for an instance with one of these queues.
func (l *Sender) offered(ctx context.Context, check *sqldb.IdleCheck, queues []string) (runs []string, err error) {
	none, err := check.Confirms(ctx, l.DB, "NOT EXISTS (SELECT 1 FROM "+l.DB.Schema+"sekali_run_leases "+
		"WHERE until <= now() AND "+redriverow.IsDelegated+")")
	if none || err != nil {
		return nil, err
	}

	err = l.Read(ctx, func(q *store.Tx) {
		runs = sqldb.Column[string](q.Tx, "SELECT DISTINCT run_id FROM sekali_run_leases "+
			"WHERE queue IN ? AND until <= now() AND "+redriverow.IsDelegated, queues)
	})

	return runs, err
}

var errForeign = errors.New("the run is for another broker or service")

// take makes r the runner of a run that was delegated. The error is ErrBusy if another process was faster.
func (r *Runner) take(ctx context.Context, id string, queues []string, guard sqldb.Guard) error {
	l, pub := r.l, r.pub

	return l.Write(ctx, func(q *store.Tx) error {
		runs := ReadRuns(q, " WHERE id = ? FOR UPDATE", id)
		if len(runs) == 0 || runs[0].Run.State != Running || !runs[0].Run.Delegated {
			return ErrBusy
		}
		q.One([]any{guard.Check()}, "SELECT "+guard.Column())

		*r = *runs[0]
		notOurs := func(queue string) bool { return !slices.Contains(queues, queue) }
		if r.Run.Broker != port.BrokerOf(pub) || slices.ContainsFunc(r.Run.Queues, notOurs) {
			return errForeign
		}
		r.l, r.pub, r.owner = l, pub, redriverow.Owner{Delegated: true, Process: rand.Text()}

		return r.restart(q)
	})
}

// serve works on a run that this instance has taken. It stops soon after an operator has paused or cancelled it.
func (r *Runner) serve(ctx context.Context) {
	log := r.l.Logger.With("run", r.Run.ID)
	log.InfoContext(ctx, "sending a redrive", "queues", r.Run.Queues, "who", r.Run.Who, "why", r.Run.Why)

	working, stop := context.WithCancelCause(ctx)
	keeper := *r // the run changes r
	var keeping sync.WaitGroup
	keeping.Go(func() {
		for backoff.Sleep(working, keeper.lease()/5) == nil {
			if err := keeper.l.Write(working, keeper.keep); errors.Is(err, errLostQueues) {
				stop(err)
			}
		}
	})

	run, err := r.drive(working)
	stop(nil)
	keeping.Wait()

	log.InfoContext(ctx, "stopped sending a redrive", "state", run.State, "sent", run.Sent, "err", err)
}

// lease is how long the queues stay reserved after this process was last heard of.
func (r *Runner) lease() time.Duration {
	switch {
	case r.owner.Offered():
		return 0
	case r.Run.Delegated:
		return min(r.Config.Lease, delegatedLease)
	}

	return r.Config.Lease
}

// offer leaves the run to the next instance.
func (r *Runner) offer(q *store.Tx) {
	q.Exec("UPDATE sekali_run_leases SET owner = ?, until = now() WHERE run_id = ?",
		redriverow.Owner{Delegated: true}.Encode(), r.Run.ID)
}

// follow reports the progress of a run that was delegated, and returns what its runner would.
func (r *Runner) follow(ctx context.Context, wait time.Duration) (Run, error) {
	attended := time.Now()
	taken := false
	var took time.Duration
	for r.Run.State == Running {
		if r.Config.Progress != nil {
			r.Config.Progress(r.Run)
		}
		if backoff.Sleep(ctx, max(followEvery, 5*took)) != nil {
			return r.withdraw(ctx, context.Cause(ctx))
		}

		began := time.Now()
		run, err := r.l.Run(ctx, r.Run.ID)
		if err == nil {
			taken = taken || !run.Stale || run.Looked > r.Run.Looked
			r.Run = run
			took = time.Since(began)
		}

		switch {
		case ctx.Err() != nil:
		case err == nil && !run.Stale:
			attended = time.Now()
		case time.Since(attended) < wait:
		case err != nil:
			return r.Run, err
		case taken:
			return r.Run, port.ErrNotTaken
		default: // its handler may be gone for good
			return r.withdraw(ctx, port.ErrNotTaken)
		}
	}

	return r.Run, r.Run.cause()
}

// withdraw pauses the run, as cause would if this process sent it.
func (r *Runner) withdraw(ctx context.Context, cause error) (Run, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()

	var run Run
	err := r.l.Write(ctx, func(q *store.Tx) (err error) {
		run, err = pauseRun(q, r.Run.ID, cause)
		return err
	})
	switch {
	case err != nil:
		return r.Run, fmt.Errorf("pause the run: %w", err)
	case run.State == Done:
		return run, nil
	}

	return run, cause
}

// pauseRun pauses a run that was delegated, and frees its queues.
func pauseRun(q *store.Tx, id string, cause error) (Run, error) {
	q.Exec("DELETE FROM sekali_run_leases WHERE run_id = ?", id)
	runs := ReadRuns(q, " WHERE id = ? FOR UPDATE", id)
	if len(runs) == 0 {
		return Run{}, ErrNoRun
	}

	r := runs[0]
	if r.Run.State == Running {
		r.Run.State = Paused
		r.Run.Reason = dead.ErrorText(cause.Error())
		r.Run.Stale = false
	}
	r.Run.count(q)

	return r.Run, r.save(q)
}

// displaceOffered pauses the other runs that wait for an instance with one of the queues of r. It leaves the instances
// some time to take a run, and returns ErrBusy meanwhile.
func (r *Runner) displaceOffered(q *store.Tx) error {
	const others = " FROM sekali_run_leases WHERE queue IN ? AND run_id <> ? AND " + redriverow.IsDelegated

	var queue, run string
	if q.One([]any{&queue, &run}, "SELECT queue, run_id"+others+" AND until > ? LIMIT 1", r.Run.Queues, r.Run.ID, -delegatedLease) {
		return fmt.Errorf("run %s sends to queue %q as soon as an instance of its service takes it: %w", run, queue, ErrBusy)
	}

	for _, id := range sqldb.Column[string](q.Tx, "SELECT DISTINCT run_id"+others, r.Run.Queues, r.Run.ID) {
		if _, err := pauseRun(q, id, port.ErrNotTaken); err != nil && !errors.Is(err, ErrNoRun) {
			return err
		}
	}

	return nil
}

// cause returns the error with which another process ended the run.
func (r *Run) cause() error {
	switch r.State {
	case Cancelled:
		return ErrCancelled
	case Paused:
		if r.Reason == port.ErrNotTaken.Error() {
			return port.ErrNotTaken
		}
		return errortext.RunReason(r.Reason).Err(ErrPaused, port.ErrUnconfirmed)
	default:
		return nil
	}
}
