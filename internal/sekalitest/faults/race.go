package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
)

// race is two different jobs on two instances of a service.
type race struct {
	*App

	ctx    context.Context
	jobs   [2]job
	serial [2]*outcomes // by the job that goes first
}

// outcomes is what the runs of one serial order leave.
type outcomes struct {
	state state
	vary  nature
}

// unfinished is the name under which failed jobs are compared.
const unfinished = "the list of failed messages"

// testRaces runs each message of a job at the same time as each waiting one that its lane does not hold back.
func (a *App) testRaces(t testing.TB, j job, others []job) error {
	t.Helper()
	own := []job{j}
	if j.producer == nil {
		own = nil
		for _, p := range j.posts {
			own = append(own, job{posts: []post{p}, handlers: j.handlers, lastAttempt: j.lastAttempt})
		}
	}

	runnable := a.firstOfEachLane(slices.Concat(own, others))
	for i, first := range own {
		for _, second := range runnable[i+1:] {
			if !a.canOverlap(first, second) {
				continue
			}
			if a.database.waiting == nil {
				a.notef(t, "not checked: races between messages. SQLite runs one transaction at a time, so it has none; "+
					"if the service runs on PostgreSQL or MySQL, test it there")
				return nil
			}

			r := &race{App: a, ctx: t.Context(), jobs: [2]job{first, second}}
			if err := r.test(); err != nil {
				return err
			}
		}
	}

	return nil
}

// canOverlap reports false for calls, which have no transaction, and for messages with one value of OrderBy.
func (a *App) canOverlap(first, second job) bool {
	one, other := a.consumerOf(first), a.consumerOf(second)
	if one.Calls != nil || other.Calls != nil {
		return false
	}

	if one.orderBy == nil || one.Topic != other.Topic {
		return true
	}

	return one.orderBy(first.posts[0].msg) != one.orderBy(second.posts[0].msg)
}

// test holds each job before each of its statements, and runs the other one there.
func (r *race) test() error {
	if r.first == r.second {
		if err := r.restart(); err != nil {
			return err
		}
	}
	if err := r.learn(); err != nil {
		return err
	}

	for first := range r.jobs {
		for at := 2; ; at++ { // before its first statement, it has done nothing
			f, held, err := r.confirm(first, at)
			if err != nil {
				return err
			}
			if f != nil {
				return mistake(r.jobs[first], f.String())
			}
			if !held {
				break
			}
		}
	}

	return nil
}

// learn runs both serial orders, twice at first, to find out what differs anyway.
func (r *race) learn() error {
	for first := range r.jobs {
		for again := true; again; {
			got, err := r.run(first, nil)
			if err != nil {
				return err
			}

			if again = r.serial[first] == nil; again {
				r.serial[first] = &outcomes{state: got.state, vary: nature{}}
			} else {
				r.serial[first].vary.learn(r.serial[first].state, got.state)
			}
		}
	}

	return nil
}

// confirm judges one interleaving. More serial runs rule out the clock and chance.
func (r *race) confirm(first, at int) (_ *finding, held bool, err error) {
	const rounds = 3
	for round := 1; ; round++ {
		got, g, err := r.interleave(first, at)
		if err != nil || g.request == nil {
			return nil, false, err
		}

		changes := r.compare(got)
		for runs := 0; changes != nil && runs < 2; runs++ {
			if err := r.learn(); err != nil {
				return nil, false, err
			}
			changes = r.compare(got)
		}

		switch {
		case changes == nil:
			return nil, true, nil
		case round == rounds:
			return r.lostUpdate(first, g, changes), true, nil
		}
	}
}

// interleave runs one interleaving. It repeats a run whose second job was silent: a hidden lock is silent again, but a
// busy machine would have hidden the race.
func (r *race) interleave(first, at int) (got *result, g *gate, err error) {
	for range 2 {
		g = newGate(at)
		got, err = r.run(first, g)
		if err != nil || !g.timedOut {
			break
		}
	}

	return got, g, err
}

// compare returns nil if a serial order gives the result, and otherwise how it differs from the closer one.
func (r *race) compare(got *result) (closest []change) {
	for _, want := range r.serial {
		changes := want.vary.compare(want.state, got.state)
		if len(changes) == 0 {
			return nil
		}
		if closest == nil || len(changes) < len(closest) {
			closest = changes
		}
	}

	return closest
}

// run does both jobs: one after the other, or the second while the first stands at a gate. What fails or is pending
// runs once more, when both have ended.
func (r *race) run(first int, g *gate) (*result, error) {
	if err := errors.Join(r.database.reset(r.ctx), r.resetBreakers(r.jobs[0])); err != nil {
		return nil, err
	}
	for _, e := range r.config.Effects {
		e.reset(r.wire)
	}

	got, order, on := newResult(), [2]int{first, 1 - first}, [2]*instance{r.first, r.second}
	got.racing = true
	var failed [2]error
	begin := func(i int) <-chan struct{} {
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			failed[i] = r.settle(r.jobs[i], on[i], on[i], got, true, false)
		}()
		return ended
	}

	r.wire.arm(story{gate: g}, false)
	err := r.overlap(g, func() <-chan struct{} { return begin(order[0]) }, func() <-chan struct{} { return begin(order[1]) })
	r.wire.disarm()

	left := &content{columns: []string{"message"}}
	for _, i := range order {
		if failed[i] != nil {
			<-begin(i)
		}
		if failed[i] != nil {
			left.rows = append(left.rows, []string{r.jobs[i].describe()})
		}
	}
	if failure := r.settleReleased(got); failure != nil {
		left.rows = append(left.rows, []string{"a held message"})
	}

	_, notRead := r.database.findTouched(r.ctx)
	if err = cmp.Or(err, notRead); err != nil {
		return nil, err
	}
	if got.state, err = r.database.read(r.ctx); err != nil {
		return nil, err
	}
	got.state[unfinished] = left

	return got, nil
}

// overlap begins the second job when the first has ended or stands at the gate. It opens the gate when the second has
// ended or waits for a lock.
func (r *race) overlap(g *gate, beginFirst, beginSecond func() <-chan struct{}) (err error) {
	var reached <-chan struct{}
	if g != nil {
		reached = g.reached
	}

	first := beginFirst()
	select {
	case <-first:
		r.wire.disarm() // the gate is not for the second job
		<-beginSecond()
		return nil
	case <-reached:
	}

	second := beginSecond()
	for sent := -1; sent != r.wire.sent(); {
		sent = r.wire.sent()
		// A lock that the server does not show, such as a mutex, looks like a second without a request.
		if err = poll(second, lockWait/2, func() (bool, error) { return r.database.waiting(r.ctx, r.database) }); !errors.Is(err, errTooLong) {
			break
		}
	}
	g.timedOut = errors.Is(err, errTooLong)
	close(g.open)
	<-first
	<-second

	if errors.Is(err, errEnded) || errors.Is(err, errTooLong) {
		return nil
	}

	return err
}

// lostUpdate blames the last read before the gate that took no lock.
func (r *race) lostUpdate(first int, g *gate, changes []change) *finding {
	held := g.request.site.String()
	if g.request.site.file == "" {
		held = "its " + commit
	}

	f := &finding{
		headline: "Before " + held + ", it relies on rows that another message has changed in the meantime.",
		advice: "Two messages at once give a result that no order of them gives, one after the other. Let the database " +
			"compute (SET n = n - 1), lock what you read with SELECT ... FOR UPDATE, or add a unique constraint. " +
			"Concurrency: 1 does not help as soon as two instances run." + r.database.lockAdvice,
		statement: g.request.statement,
		changes:   changes,
		found: fmt.Sprintf("%s\n  was held before %s. Meanwhile, another instance ran\n  %s",
			r.jobs[first].describe(), held, r.jobs[1-first].describe()),
	}

	for _, q := range slices.Backward(g.before) {
		if q.site.file != "" && reads.MatchString(q.statement) && !q.writes("") && !locks.MatchString(q.statement) {
			f.headline = q.site.withCaller() + " reads without a lock, and another message changes the rows before this one commits."
			f.statement = q.statement
			break
		}
	}

	return f
}
