package faults

// A message whose handler has returned service.NotYet is pending. It leaves the queue of a Deliver, so its lane goes on, and
// returns to the front of that queue when another job has taken effect, or when Input.Elapse has used up its delay.
//
// The service reads the real clock, and has the test's limit of attempts in place of its own. So the test keeps the times of
// a pending message itself, and tells the service in the message's headers whether its time is over.

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	header "github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// errPending ends a turn whose messages are done or pending. The latter are in its result.
var errPending = errors.New("the message is pending")

// wait has the times of a message that has been pending, on App.clock.
type wait struct {
	number     int // orders the messages by their first NotYet, from 1; 0 if there was none
	due, until time.Duration
}

// isPending reports whether the job's message was pending when it ran last.
func (j job) isPending() bool { return j.producer == nil && j.posts[0].wait.number > 0 && !j.failed }

func byAge(a, b job) int { return cmp.Compare(a.posts[0].wait.number, b.posts[0].wait.number) }

// Pending describes the messages that are still pending.
func (a *App) Pending() (all []string) {
	for _, j := range a.pending {
		all = append(all, j.describe())
	}

	return all
}

// keepPending takes the messages that a run of j has left pending.
func (a *App) keepPending(j job, posts []post) {
	for _, p := range posts {
		since := p.msg.Metadata[header.HeaderPendingSince] // a retry may have another UUID
		isSame := func(earlier post) bool { return earlier.msg.Metadata[header.HeaderPendingSince] == since }
		if i := slices.IndexFunc(j.posts, isSame); i >= 0 {
			p.wait.number = j.posts[i].wait.number
			p.wait.until = j.posts[i].wait.until
		}
		if p.wait.number == 0 {
			a.waits++
			p.wait.number = a.waits
			p.wait.until = a.clock + a.first.consumers[p.queue].RetryWindow
		}

		p.wait.due = min(a.clock+time.Until(header.PendingOf(p.msg.Metadata.Get).Due), p.wait.until)
		a.pending = append(a.pending, job{posts: []post{p}})
	}
}

// wake moves pending messages to the front of the queue, the oldest first: all of them after a commit, and otherwise the ones
// that are due. They stay where they are while a message of their lane is retried.
func (a *App) wake(queue []job, afterCommit bool) []job {
	isBlocked := func(j job) bool {
		return slices.ContainsFunc(queue, func(other job) bool { return other.failed && a.inOneLane(other, j) })
	}

	var woken, others, asleep []job
	for _, j := range queue {
		if afterCommit && j.isPending() && !isBlocked(j) {
			woken = append(woken, j)
		} else {
			others = append(others, j)
		}
	}
	for _, j := range a.pending {
		if isBlocked(j) || !afterCommit && j.posts[0].wait.due > a.clock {
			asleep = append(asleep, j)
		} else {
			woken = append(woken, j)
		}
	}
	a.pending = asleep

	for _, j := range woken {
		a.writeTimeLimit(j.posts[0])
	}
	slices.SortFunc(woken, byAge)

	return slices.Concat(woken, others)
}

// writeTimeLimit makes the service give a message up at its next NotYet if its time is over, and only then.
func (a *App) writeTimeLimit(p post) {
	never := time.Now().AddDate(1, 0, 0)
	pending := header.PendingOf(p.msg.Metadata.Get)
	pending.Due = never // a late run would get more time
	pending.Until = never
	if p.wait.until <= a.clock {
		pending.Until = pending.Since
	}

	pending.Write(p.msg.Metadata)
}

// passTime advances the clock towards App.elapseTo, and returns the jobs of the timers that become due. It stops at the first
// time limit of a pending message, which only the timers before that limit can save.
func (a *App) passTime(ctx context.Context) ([]job, error) {
	to := a.elapseTo
	for _, j := range a.pending {
		to = min(to, j.posts[0].wait.until)
	}

	if err := a.elapse(ctx, to-a.clock); err != nil {
		return nil, err
	}
	a.clock = to

	return a.relayCaused(ctx)
}
