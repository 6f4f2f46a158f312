package history

import (
	"cmp"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	// checkEvery is how often a Recorder looks for stalls.
	checkEvery = time.Second
	// firstCheck comes just before the first row in sekali_processes, so that a new process is not Unrecorded.
	firstCheck = 1800 * time.Millisecond
	// endsAfter is how many checks in a row must miss a stall. A subscription that keeps failing works for moments.
	endsAfter = 2
)

// Stalled returns a Stall with the text of err, or none if that is nil.
func Stalled(part Part, consumer string, err error) []Stall {
	if err == nil {
		return nil
	}
	_, planned := errors.AsType[plannedError](err)
	if IsInDatabase(err) {
		part = Database
	}

	return []Stall{{Part: part, Consumer: consumer, Text: Text(err), Planned: planned}}
}

type plannedError struct{ error }

// Planned marks the cause of a wait that is no fault.
func Planned(why error) error { return plannedError{why} }

type databaseError struct{ error }

func (e databaseError) Unwrap() error { return e.error }

// InDatabase marks the error of a transport that its database has caused, and not its broker. It returns nil for nil.
func InDatabase(err error) error {
	if err == nil {
		return nil
	}

	return databaseError{err}
}

// IsInDatabase reports whether InDatabase has marked an error.
func IsInDatabase(err error) bool {
	_, marked := errors.AsType[databaseError](err)
	return marked
}

type stallID struct {
	owner    any
	part     Part
	consumer string
}

type stalled struct {
	Stall

	missed int
}

// Watch calls check every second, until Unwatch is called for the same owner. Each stall is logged once when it begins
// and once when it ends. check must not wait, nor call the Recorder.
func (r *Recorder) Watch(owner any, check func() []Stall) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if len(r.watches) == 0 {
		r.due = time.Time{}
	}
	r.watches[owner] = check
	r.wake(firstCheck)
}

// Unwatch ends a Watch. After the last one, the instance has ended: call Flush to wait until operators see that.
func (r *Recorder) Unwatch(owner any) {
	r.mu.Lock()
	defer r.mu.Unlock()

	delete(r.watches, owner)
	maps.DeleteFunc(r.stalls, func(id stallID, _ *stalled) bool { return id.owner == owner })
	if len(r.watches) == 0 {
		clear(r.stalls)
		r.timer.Stop()
		r.asleep.Store(true)
	}
}

// check reports whether a stall has begun or ended. The caller holds r.mu.
func (r *Recorder) check() (changed bool) {
	for _, s := range r.stalls {
		s.missed++
	}

	note := func(owner any, found []Stall) {
		for _, s := range found {
			id := stallID{owner, s.Part, s.Consumer}
			if was := r.stalls[id]; was != nil && was.Planned == s.Planned {
				s.Since = was.Since
			} else {
				s.Since = cmp.Or(s.Since, time.Now())
				changed = true
				s.logStart(r.log)
			}
			r.stalls[id] = &stalled{Stall: s}
		}
	}
	for owner, check := range r.watches {
		note(owner, check())
	}
	if len(r.watches) > 0 {
		note(r, r.recurring())
	}

	for id, s := range r.stalls {
		if s.missed >= endsAfter {
			delete(r.stalls, id)
			changed = true
			r.log.Info(s.noun()+" has ended", append(s.names(), "after", time.Since(s.Since).Round(time.Second), "cause", s.Text)...)
		}
	}
	return changed
}

func (s Stall) logStart(log *slog.Logger) {
	write := log.Error
	if s.Planned {
		write = log.Info
	}
	write(s.noun()+" has begun", append(s.names(), "cause", s.Text)...)
}

func (s Stall) noun() string {
	if s.Planned {
		return "a planned wait"
	}
	if s.Recurs {
		return "a recurring failure"
	}

	return "a stall"
}

func (s Stall) names() []any {
	if s.Consumer == "" {
		return []any{"part", string(s.Part)}
	}
	return []any{"part", string(s.Part), "consumer", s.Consumer}
}

// state returns the stalls by a clock that is ahead by skew.
func (r *Recorder) state(skew time.Duration) (all []Stall, running bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, s := range r.stalls {
		shifted := s.Stall
		shifted.Since = s.Since.Add(skew).UTC()
		all = append(all, shifted)
	}
	if isExit(r.exit) {
		all = append(all, Stall{Part: Exit, Text: r.exit.Text, Since: r.exit.Since.Add(skew).UTC()})
	}
	slices.SortFunc(all, func(a, b Stall) int { return cmp.Or(cmp.Compare(a.Consumer, b.Consumer), cmp.Compare(a.Part, b.Part)) })

	return all, len(r.watches) > 0
}

// Leftovers knows the queues with messages that the broker cannot deliver. They need an operator, but must not fail
// the readiness probe of every instance.
type Leftovers struct {
	queues  sync.Map // errors
	deleted sync.Map // times, by queue
	unread  sync.Map // errors, by queue
}

// LeftoverKeeper is the optional interface of a transport that reports Leftovers.
type LeftoverKeeper interface{ Leftovers() *Leftovers }

// Leftovers implements LeftoverKeeper.
func (l *Leftovers) Leftovers() *Leftovers { return l }

// SetLeftover says why messages stay in a queue, or with nil that none does.
func SetLeftover(l *Leftovers, queue string, why error) { l.queues.Store(queue, why) }

// UnreadNodeFix is the advice for messages on a node without a consumer.
const UnreadNodeFix = "join the nodes in a cluster with a redistribution-delay of 0, or run an instance on each node"

// SetUnreadNode says which nodes of a broker have messages of a queue that no consumer reads, or with nil that none has.
func SetUnreadNode(l *Leftovers, queue string, why error) { l.unread.Store(queue, why) }

// deletionShows is how long status reports a queue that was deleted, and is read again.
const deletionShows = 15 * time.Minute

// DeletedQueue is the message for a consumer's queue that no longer exists.
const DeletedQueue = "the queue was deleted, so messages may be lost: find them with sekali reconcile"

// ReportDeleted logs that a queue was deleted under its consumer, and shows that in status for a while.
func ReportDeleted(l *Leftovers, log *slog.Logger, queue string) {
	l.deleted.Store(queue, time.Now())
	log.Error(DeletedQueue, "queue", queue)
}

// Leftover returns what ReportDeleted, SetLeftover or SetUnreadNode has said.
func Leftover(l *Leftovers, queue string) (why error) {
	deleted, _ := l.deleted.Load(queue)
	if at, ok := deleted.(time.Time); ok && time.Since(at) < deletionShows {
		return errors.New(DeletedQueue)
	}

	found, _ := l.queues.Load(queue)
	if found == nil {
		found, _ = l.unread.Load(queue)
	}
	why, _ = found.(error)
	return why
}
