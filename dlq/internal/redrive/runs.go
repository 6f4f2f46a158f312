package redrive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// details is the JSON that the row of a run keeps.
type details struct {
	Run    *Run        `json:"run"`
	Config *Config     `json:"config"`
	Last   *int64      `json:"last"`
	Newest *int64      `json:"newest"`
	Bound  *int64      `json:"bound"`
	Note   *inbox.Note `json:"note,omitempty"` // for the service that sends the run

	CancelledLive *bool `json:"cancelled_live,omitempty"`
}

func (r *Runner) details() details {
	return details{
		Run: &r.Run, Config: &r.Config, Last: &r.last, Newest: &r.newest, Bound: &r.bound, Note: &r.Config.Note,
		CancelledLive: &r.cancelledLive,
	}
}

// Encode returns the details of the run as they are stored.
func (r *Runner) Encode() (string, error) {
	b, err := json.Marshal(r.details()) //nolint:musttag // only this package reads it
	return string(b), err
}

// save stores the progress of a run, unless it was cancelled.
func (r *Runner) save(q *store.Tx) error {
	details, err := r.Encode()
	q.Exec("UPDATE sekali_runs SET state = ?, details = ?, changed_at = now() WHERE id = ? AND state <> ?", r.Run.State, details, r.Run.ID, Cancelled)
	return err
}

// ReadRuns reads runs. where is the rest of the SELECT.
func ReadRuns(q *store.Tx, where string, args ...any) (runs []*Runner) {
	q.Each(func(scan func(...any)) {
		r := &Runner{}
		var b []byte
		var state RunState
		var begun, changed, now time.Time
		var live int
		scan(&state, &b, sqldb.Micros{Into: &begun}, sqldb.Micros{Into: &changed}, sqldb.Micros{Into: &now}, &live)
		if q.Err == nil {
			q.Err = json.Unmarshal(b, new(r.details())) //nolint:musttag // only this package writes it
		}
		r.Run.State, r.Run.BegunAt, r.Run.ChangedAt, r.Run.Stale = state, begun, changed, state == Running && live == 0
		r.Run.Silent, r.age = max(0, now.Sub(changed)), max(0, now.Sub(begun))
		r.Run.Reason = secret.Mask(r.Run.Reason)
		r.Run.Filter = r.Config.Filter
		runs = append(runs, r)
	}, "SELECT state, details, "+q.Time("begun_at")+", "+q.Time("changed_at")+", "+q.Time("now()")+
		", (SELECT count(*) FROM sekali_run_leases l WHERE l.run_id = r.id AND l.until > now()) FROM sekali_runs r"+where, args...)
	return runs
}

// Run implements dlq.Letters.Run.
func (l *Sender) Run(ctx context.Context, id string) (_ Run, err error) {
	defer store.Explainf(&err, "read run %s", id)
	var runs []*Runner
	err = l.Read(ctx, func(q *store.Tx) {
		if runs = ReadRuns(q, " WHERE id = ?", id); len(runs) > 0 {
			runs[0].Run.count(q)
		}
	})
	if err == nil && len(runs) == 0 {
		err = ErrNoRun
	}
	if err != nil {
		return Run{}, err
	}
	return runs[0].Run, nil
}

// Runs implements dlq.Letters.Runs.
func (l *Sender) Runs(ctx context.Context, limit int) (all []Run, err error) {
	defer store.Explainf(&err, "list runs")
	if limit <= 0 {
		limit = 100
	}
	err = l.Read(ctx, func(q *store.Tx) {
		for _, r := range ReadRuns(q, " ORDER BY begun_at DESC, id DESC LIMIT ?", limit) {
			r.Run.Fates = Fates{} // they are as old as the last change of the run
			all = append(all, r.Run)
		}
	})
	return all, err
}

// Cancel implements dlq.Letters.Cancel.
func (l *Sender) Cancel(ctx context.Context, id string, n inbox.Note) (run Run, err error) {
	defer store.Explainf(&err, "cancel run %s", id)
	if err := store.CheckNote(n); err != nil {
		return run, err
	}
	err = l.Write(ctx, func(q *store.Tx) error {
		// The leases are locked first, as by the run's process. They show whether it is alive, so they are deleted later.
		sqldb.Column[string](q.Tx, "SELECT queue FROM sekali_run_leases WHERE run_id = ? ORDER BY queue FOR UPDATE", id)
		runs := ReadRuns(q, " WHERE id = ? FOR UPDATE", id)
		if len(runs) == 0 {
			return ErrNoRun
		}
		r := runs[0]
		if r.Run.State != Running && r.Run.State != Paused {
			return fmt.Errorf("it is %s already", r.Run.State)
		}
		if err := r.Run.checkVersion(n.Version); err != nil {
			return err
		}
		r.cancelledLive = r.Run.State == Running && !r.Run.Stale
		r.Run.State, r.Run.Reason, r.Run.Stale = Cancelled, dead.Clean("cancelled by "+n.Who+": "+n.Why, dead.MaxText), false
		run = r.Run
		q.Exec("DELETE FROM sekali_run_leases WHERE run_id = ?", id)
		q.Act(&store.Action{What: "cancel redrive", Note: n, Detail: "run " + id}, 0)
		return r.save(q)
	})
	return run, err
}

// countLateSent adds the letters that a process has sent after its run was cancelled.
func countLateSent(q *store.Tx, id string, sent int) error {
	for _, r := range ReadRuns(q, " WHERE id = ? AND state = ? FOR UPDATE", id, Cancelled) {
		r.Run.Sent += int64(sent)
		details, err := r.Encode()
		if err != nil {
			return err
		}
		q.Exec("UPDATE sekali_runs SET details = ? WHERE id = ?", details, id)
	}

	return nil
}

// errLostQueues means that this process may not work on the run any more.
var errLostQueues = errors.New("another process has taken over the queues of this run")

// reserve takes the queues of the run for this process. A process that died loses them when its
// lease ends. A run that was delegated keeps them a little longer, because it continues by itself.
func (r *Runner) reserve(q *store.Tx) error {
	if len(r.Run.Queues) == 0 {
		return nil
	}
	// Two runs may want the queues of a process that died. MySQL would let the second one delete the lease of the first.
	q.Each(func(scan func(...any)) { scan(new(string)) }, "SELECT queue FROM sekali_run_leases WHERE queue IN ? ORDER BY queue FOR UPDATE", r.Run.Queues)
	var queue, run string
	var until, now time.Time
	if q.One([]any{&queue, &run, sqldb.Micros{Into: &until}, sqldb.Micros{Into: &now}},
		"SELECT queue, run_id, "+q.Time("until")+", "+q.Time("now()")+" FROM sekali_run_leases WHERE queue IN ? AND until > now() LIMIT 1", r.Run.Queues) {
		who := "?"
		if others := ReadRuns(q, " WHERE id = ?", run); len(others) > 0 {
			who = others[0].Run.Who
		}
		if run == r.Run.ID {
			return fmt.Errorf("a process works on it; if that is gone, the run is free in %s: %w", until.Sub(now).Round(time.Second), ErrBusy)
		}
		return fmt.Errorf("run %s of %s sends to queue %q; if its process is gone, the queue is free in %s: %w", run, who, queue, until.Sub(now).Round(time.Second), ErrBusy)
	}
	if err := r.displaceOffered(q); err != nil {
		return err
	}
	q.Exec("DELETE FROM sekali_run_leases WHERE queue IN ?", r.Run.Queues)
	for _, queue := range r.Run.Queues {
		q.Exec("INSERT INTO sekali_run_leases (queue, run_id, owner, until) VALUES (?, ?, ?, ?)",
			queue, r.Run.ID, r.owner.Encode(), r.lease())
	}
	return nil
}

// keep proves that the queues are still reserved for this process, and renews the lease. Every
// transaction of a run begins with it.
func (r *Runner) keep(q *store.Tx) error {
	n := 0
	q.Each(func(scan func(...any)) {
		n++
		scan(new(string))
	}, "SELECT queue FROM sekali_run_leases WHERE run_id = ? AND owner = ? ORDER BY queue FOR UPDATE",
		r.Run.ID, r.owner.Encode())
	if n < len(r.Run.Queues) {
		return errLostQueues
	}
	q.Exec("UPDATE sekali_run_leases SET until = ? WHERE run_id = ? AND owner = ?",
		r.lease(), r.Run.ID, r.owner.Encode())
	return nil
}

// RunState is the state of a run.
type RunState string

// The states of a run.
const (
	Running   RunState = "running"
	Paused    RunState = "paused"
	Done      RunState = "done"
	Cancelled RunState = "cancelled"
)

// Run is one call of Redrive.
type Run struct {
	ID     string   `json:"run"`              // ID for Resume and Cancel.
	State  RunState `json:"state"`            // State it is in.
	Reason string   `json:"reason,omitempty"` // Reason why it is paused or cancelled, or done early.
	Stale  bool     `json:"stale,omitempty"`  // Stale: it is Running, but its process is gone.
	// Broker names that of its queues, if it is a broker.Broker other than RabbitMQ.
	Broker string `json:"broker,omitempty"`
	// Delegated: a service sends it, see Letters.Serve. If it is Stale, it waits for an instance.
	Delegated bool     `json:"delegated,omitempty"`
	Who       string   `json:"who,omitempty"` // Who began it, and Why.
	Why       string   `json:"why,omitempty"`
	Queues    []string `json:"queues,omitempty"` // Queues that it sends to. No other run may do so meanwhile.
	// Filter that chose its letters. It is set in the results of Letters.Run and Letters.Runs.
	Filter    query.Filter  `json:"-"`
	BegunAt   time.Time     `json:"begun_at,omitzero"` // BegunAt and ChangedAt by the clock of the letters' database.
	ChangedAt time.Time     `json:"changed_at,omitzero"`
	Silent    time.Duration `json:"-"` // Silent is how long ago ChangedAt was, when it was read.

	// LeftOut counts the planned letters that it did not look at, because they had changed. It is set when it is Done.
	LeftOut int64 `json:"left_out,omitempty"`

	Counts
	Fates `json:"fates,omitzero"` // Fates say what became of the letters that it sent. Runs leaves them out.
}

// Counts is dlq.Counts.
type Counts struct {
	Looked   int64                     `json:"looked"`   // Looked at.
	Sent     int64                     `json:"sent"`     // Sent, and confirmed by the broker. It is the sum of the Fates.
	Resolved int64                     `json:"resolved"` // Resolved without sending, because they were processed.
	Parked   int64                     `json:"parked"`   // Parked, because they came back too often.
	Stayed   map[verdict.Verdict]int64 `json:"stayed"`   // Stayed as they were, by verdict.
	// Failed: the broker refused them, so they wait again. Their history has the error.
	Failed int64 `json:"failed"`
	// Unconfirmed: the broker did not answer, so they stay in Sending. The next run sends
	// them again.
	Unconfirmed int64 `json:"unconfirmed"`
}

func (c Counts) clone() Counts {
	c.Stayed = maps.Clone(c.Stayed)
	return c
}

// add counts a letter that is not sent, or not yet.
func (c *Counts) add(s step) {
	c.Looked++
	switch s.do {
	case send:
	case resolve:
		c.Resolved++
	case park:
		c.Parked++
	case stay:
		if c.Stayed == nil {
			c.Stayed = make(map[verdict.Verdict]int64)
		}
		c.Stayed[s.verdict]++
	}
}
