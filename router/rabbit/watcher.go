package rabbit

import (
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// watchEvery is how often a watcher looks at its session. That asks no server.
const watchEvery = time.Second

// watcher suspends a session whose consumer cannot work, so that its messages return to the queue.
//
// A delivery can wait in many places: for a worker, for its lane, in the circuit breaker, to store its retry, or in a
// statement that the database never answers. Most of them cannot tell why they wait. So the watcher relies on none of
// them. It only measures how long the oldest delivery has been unsettled, and then asks the consumer for the reason.
type watcher struct {
	subscription *subscription
	session      *session

	// Copies of package letter's limits, because a watcher can outlive its subscriber and a test that changes them.
	leaveAfter   time.Duration
	suspendAfter time.Duration

	oldest      uint64    // the lowest unsettled delivery tag, or 0
	oldestSince time.Time // when it became the lowest
	askedAt     time.Time // when the database was last asked

	declared         *declaration     // nil until it is read; it cannot change while the session lasts
	keepsDuringPause bool             // it has decided not to leave for an operator, and has logged that
	warned           once.Set[string] // by the reason to stay in an outage
}

func newWatcher(s *subscription, ses *session) *watcher {
	return &watcher{subscription: s, session: ses, leaveAfter: letter.LeaveAfter, suspendAfter: letter.SuspendAfter}
}

// watch returns when the session ends.
func (w *watcher) watch() {
	for backoff.Sleep(w.session.until, watchEvery) == nil {
		w.look(w.subscription.suspension.consumer.Load())
	}
}

func (w *watcher) look(consumer *inbound.Consumer) {
	waited := w.longestWait()

	var pause error
	if consumer.Pause != nil {
		pause = consumer.Pause()
	}
	byOperator := errors.Is(pause, inbox.ErrPaused)
	// A consumer without a circuit breaker, such as the collector, is known only after a delivery had to wait for it.
	mayBeBlocked := pause != nil || consumer.Pause == nil

	// Most deliveries are settled before askAfter, so a consumer that works sends no request for the watcher.
	askAfter := w.leaveAfter / 6
	mayBeLost := consumer.AwaitDatabase != nil && waited >= askAfter && time.Since(w.askedAt) >= askAfter

	switch {
	case byOperator && !w.keepsDuringPause:
		w.leaveForOperator(consumer.Probe)
	case mayBeBlocked && waited >= w.suspendAfter:
		w.leaveLate()
	case mayBeLost && !byOperator:
		err := consumer.AwaitDatabase(w.session.until, w.leaveAfter-askAfter)
		w.askedAt = time.Now()
		if err != nil && w.session.until.Err() == nil {
			w.leaveEarly(err)
		}
	}
}

// longestWait returns at least how long the oldest delivery has been unsettled.
func (w *watcher) longestWait() time.Duration {
	oldest := w.session.lowestOpen()
	if oldest == 0 || oldest != w.oldest {
		w.oldest = oldest
		w.oldestSince = time.Now()
		return 0
	}
	return time.Since(w.oldestSince)
}

// leaveForOperator suspends the session, unless that could cost its queue, messages or their order. The operator may
// count, purge or replace the queue, and none of that reaches prefetched messages.
func (w *watcher) leaveForOperator(probe inbound.Probe) {
	if !errors.Is(probe(w.session.until), inbox.ErrPaused) {
		return
	}
	declared, answered := w.declaration()
	if !answered {
		return
	}

	if declared.returnsAreHarmless() && !w.wouldReorder() {
		w.session.suspend(errSuspended)
		return
	}
	w.keepsDuringPause = true
	w.subscription.log.Warn("the paused consumer keeps its prefetched messages, because leaving this queue could lose or " +
		"reorder messages: stop the service before you purge or replace the queue")
}

// leaveLate suspends a session that could not leave earlier, before the broker's consumer timeout returns its messages
// again and again.
func (w *watcher) leaveLate() {
	w.oldestSince = time.Now() // if it stays, it waits as long before it asks again
	if w.subscription.mustSuspend(w.session.until) {
		w.subscription.suspension.noteLeave()
		w.session.suspend(errSuspended)
	}
}

// leaveEarly suspends the session of a consumer that has lost its database, unless it has a reason to stay.
func (w *watcher) leaveEarly(lost error) {
	s := w.subscription
	if reason := w.reasonToStay(); reason != "" {
		if w.warned.First(reason) {
			s.log.Warn("the database is unavailable, but this instance keeps its messages for now, because "+reason, "err", lost)
		}
		return
	}

	s.log.Warn("the database is unavailable, so this instance gives its messages back for other instances", "err", lost)
	s.suspension.noteLeave()
	if w.mustAwaitRuns() {
		w.session.suspend(errSuspended)
	} else {
		w.session.suspend(errAbandoned)
	}
}

// reasonToStay returns "" if giving the messages back is known to cost neither the queue, nor a message, nor their order.
func (w *watcher) reasonToStay() string {
	s := w.subscription
	holdsReturned := w.session.lastReturned.Load() >= w.oldest
	if holdsReturned && s.suspension.leftWithin(w.suspendAfter) {
		return "they were returned recently, and each return can count towards a delivery limit"
	}
	if w.wouldReorder() {
		return "they would lose their order"
	}

	const noAnswer = "the broker does not answer"
	declared, answered := w.declaration()
	if !answered {
		return noAnswer
	}
	// An application with lanes needs its queue to last, so that stands in for a declaration that the user may not read.
	harmless := declared.returnsAreHarmless() || declared.hidden && s.hasLanes()
	if !harmless {
		return "the queue is not known to last without a consumer, and to keep returned messages in their places"
	}

	// The last consumer of a quorum queue would cost its messages a return, and no one would take them over. A queue with a
	// single active consumer does not count those that wait, so its consumer always leaves.
	if !declared.isSharedQuorum() || s.keyLanes != nil { // a standby with key lanes is no consumer
		return ""
	}
	queue, err := s.owner.conn.consume.declared(w.session.until, s.queue)
	if err != nil {
		return noAnswer
	}
	if queue.Consumers <= 1 {
		return "no other instance consumes from the queue"
	}
	return ""
}

// mustAwaitRuns reports whether the channel must stay open until the handlers have ended. On a silent database, that
// takes until their Deadline.
func (w *watcher) mustAwaitRuns() bool {
	if w.session.sawNearLimit.Load() { // such a message is renewed, which needs its channel
		return true
	}

	// The next instance would wait in vain for the claim of a hanging run, and retry its message behind later ones.
	// That costs no order if lanes wait for their retries, or if the instances share the queue anyway.
	s := w.subscription
	shared := !s.ordered || w.declared.isSharedQuorum()
	return !shared && !s.hasLanes()
}

// wouldReorder reports whether returning the prefetched messages would change their order. A quorum queue puts a returned
// message behind those that were returned before it. That keeps the order only if this consumer has all of them, which
// it has not while they run alone.
func (w *watcher) wouldReorder() bool {
	s := w.subscription
	return s.ordered && w.session.prefetch.Load() < int64(s.owner.config.Prefetch)
}

// declaration asks the broker only once, because each question can put errors into its log.
func (w *watcher) declaration() (declared declaration, answered bool) {
	if w.declared == nil {
		s := w.subscription
		read, err := s.owner.conn.consume.readDeclaration(w.session.until, s.queue)
		if err != nil {
			return declaration{}, false
		}
		w.declared = &read
	}
	return *w.declared, true
}
