package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// job is one piece of work for a service: a message, a batch, or a run of a producer.
type job struct {
	posts    []post
	producer *Producer
	handlers []string // that it has reached, for reports

	failed      bool // it waits for a retry, and holds its lane
	lastAttempt bool // its handler always fails, so an error ends its attempts
}

func (j job) String() string {
	if j.producer != nil {
		return j.producer.Name
	}

	return fmt.Sprintf("the handler of %q", cmp.Or(strings.Join(j.handlers, ", "), j.posts[0].queue))
}

// describe also tells the job from others of its handler.
func (j job) describe() string {
	if j.producer != nil {
		return j.producer.Name
	}

	return j.posts[0].queue + " " + brief(string(j.posts[0].msg.Payload))
}

// settle lets the service do a job. After a failure, next gets it, unless it is done only once.
func (a *App) settle(j job, on, next *instance, r *result, once, redelivered bool) error {
	runs := max(0, 2*len(j.posts)-1) // a batch that fails is split
	t := &turn{wire: a.wire, result: r, once: once, limit: tries + runs, lastAttempt: j.lastAttempt, giveUp: func() {}}
	if once {
		t.limit = 2 + runs // a deadlock is no attempt
	}

	if j.producer != nil {
		return t.produce(a.owner.Context(), j.producer, on, next)
	}

	return t.settle(j.posts, on, next, redelivered)
}

// settleReleased delivers the held messages whose turn has come, if their predecessor has left them to the sweep.
func (a *App) settleReleased(r *result) error {
	const due = "SELECT h.id FROM " + heldMessages + " h JOIN sekali_order_groups g " +
		"ON g.consumer = h.consumer AND g.group_key = h.group_key WHERE h.number <= g.done + 1"

	settled := func() (bool, error) {
		left, err := a.database.query(a.owner.Context(), due)
		if err != nil {
			return false, err
		}

		released := slices.Concat(a.first.takeReleased(), a.second.takeReleased())
		for _, p := range released {
			err := a.settle(job{posts: []post{p}}, a.first, a.first, r, false, false)
			if err != nil && !errors.Is(err, errPending) {
				return false, err
			}
		}

		return len(left.rows)+len(released) == 0, nil
	}

	if done, err := settled(); done || err != nil {
		return err
	}

	return poll(nil, waits, settled)
}

// trial is the subject of a bench for one job.
type trial struct {
	*App

	job job
}

// prepare keeps the instances for stories with faults. If one of them finds something, restartAlways follows.
func (t trial) prepare(s story) error {
	switch {
	case s == story{}: // what differs between these runs is not compared, so it must not come from memory
		return t.restart()
	case t.restarts:
		return errors.Join(t.restart(), t.restart())
	}

	return t.resetBreakers(t.job)
}

func (a *App) restartAlways() (changed bool) {
	changed, a.restarts = !a.restarts, true
	return changed
}

func (t trial) deliver(s story, once bool, r *result) {
	next := t.first
	if s.fate == loseAnswer { // it was the service that died
		next = t.second
	}

	err := t.settle(t.job, t.first, next, r, once, false)
	if err == nil || errors.Is(err, errPending) {
		err = t.settleReleased(r)
	}
	if err != nil {
		r.fails(err)
	}
}

func (t trial) redeliver(r *result) {
	if err := t.settle(t.job, t.second, t.second, r, false, true); err != nil && !errors.Is(err, errPending) {
		r.fails(err)
	}
}

// conclude leaves it to the outbox to show what was published. The messages of the first run are kept for lostAnswer.
func (t trial) conclude(r, clean *result) {
	switch {
	case t.job.producer != nil:
		withoutCopies(r.state)
		r.state[messages] = &content{}
	case t.first.consumers[t.job.posts[0].queue].Calls == nil:
		r.state[messages] = &content{}
	case r.uncertain:
		r.state = clean.state
	case clean != nil && len(r.state[messages].rows) == 0: // Find gave the answer
		r.state[messages] = clean.state[messages]
	}
}

// ErrInFlight says that a Producer is refused because another copy of it is running.
var ErrInFlight = errors.New("a copy is in flight")

// Producer is work that does not come from a queue, and that its caller retries until it succeeds.
type Producer struct {
	// Name is for reports.
	Name string
	// Run does it once.
	Run func(ctx context.Context, s Service) error
	// Done is called after the run whose effects stay. It may be nil.
	Done func()
}

// produce runs a producer as a caller that retries every failure.
func (t *turn) produce(ctx context.Context, p *Producer, on, next *instance) error {
	for began := time.Now(); ; on = next {
		failures := t.failures
		err := t.Observe(ctx, func(ctx context.Context) error { return p.Run(ctx, on.service) })
		if errors.Is(err, ErrInFlight) && time.Since(began) < 4*lockWait {
			t.failures, t.final = failures, false
		}
		if err == nil || t.once || t.final {
			return err
		}
		t.pause(failures)
	}
}
