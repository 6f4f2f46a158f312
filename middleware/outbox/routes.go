package outbox

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A reader that starts late must get "placed" before "paid", although they are two topics. But a topic that no one ever
// reads must hold up no other, and a relay cannot tell the two cases apart. It learns whether a topic has a queue only
// by sending a message, which it cannot take back. So it follows these rules:
//
//  1. After the first message of a topic, it waits for the broker's answer before it sends anything newer.
//  2. A message that no queue takes is parked: it moves to sekali_outbox_aside, where no page has to read past it. The
//     later messages of its topic follow it there. So does a message of a topic that is not known to have a queue,
//     because the same reader may be missing for it. Until it has been tried, all newer messages follow, too.
//  3. It sends the parked messages of all topics together, in the order of their writing. It leaves a topic out if the
//     broker has just returned the topic's oldest message.
//  4. Before it sends a parked message of a topic that is not known to have a queue, it tries those oldest messages
//     again. Meanwhile it holds a lock that a reader also takes while it binds its topics.
//
// This file has what a relay remembers. parts.go has rules 1 and 2, parked_send.go rules 3 and 4, and
// parked_table.go the statements. Another relay needs only the table to continue.

const (
	// maxAnswered limits the topics that get the care of rules 1 and 2, because each costs a round trip. Some programs put
	// an ID into their topics.
	maxAnswered = 1000
	// maxProbed limits the topics whose oldest messages are tried together.
	maxProbed = 100
)

// routes is what a relay knows about the queues of topics. All topics are percent-encoded.
type routes struct {
	// answered has the topics for which the broker has last confirmed a message (true), or has failed in another way than
	// for lack of a queue (false).
	answered map[string]bool
	// parked has the topics whose new messages must be parked. It includes each topic that has parked rows.
	parked map[string]*parkedTopic

	findAt     time.Time // when the table is searched for parked topics again
	isAdopting bool      // rows still lack their parked_for, so the order of the parked rows is not known yet
	adoptedID  int64     // the rows up to this ID have it

	probeAt     time.Time
	probeWaits  *backoff.Backoff
	pausedUntil time.Time // no parked message is sent before
	lockedSince time.Time // zero unless the last attempt to lock the bindings has failed
}

// parkedTopic is a topic whose messages go through sekali_outbox_aside.
type parkedTopic struct {
	name    string
	oldest  position // no parked row of the topic comes before it
	isEmpty bool     // its last parked row has left

	// noRoute is the broker's answer to its oldest message, or nil if the topic takes part in the next page.
	noRoute       error
	unroutedSince time.Time
	probedAt      time.Time
	hasWarned     bool
	lacksReason   bool // some of its rows have outboxrow.BehindReason

	sampled      position // see relay.probeOtherHeaders
	hasUnsampled bool
}

func newRoutes() routes {
	return routes{
		answered:   make(map[string]bool),
		parked:     make(map[string]*parkedTopic),
		probeWaits: backoff.New(failFirst, failLimit),
	}
}

// lacksQueue reports whether a message that failed with err waits for a queue.
func lacksQueue(err error) bool {
	return errors.Is(err, broker.ErrNoRoute) && inbox.ClassOf(err) != driver.Permanent
}

// add notes that a topic has parked rows, or is about to get some.
func (rs *routes) add(topic string) *parkedTopic {
	t := rs.parked[topic]
	if t == nil {
		t = &parkedTopic{name: topic}
		rs.parked[topic] = t
	}
	t.isEmpty = false
	t.hasUnsampled = true

	return t
}

// isRouted reports whether a topic is taken to have a queue.
func (rs *routes) isRouted(topic string) bool {
	return rs.answered[topic] || len(rs.answered) >= maxAnswered
}

func (rs *routes) isUnrouted(topic string) bool {
	t := rs.parked[topic]
	return t != nil && t.noRoute != nil
}

// isFirstOfTopic is for rule 1.
func (rs *routes) isFirstOfTopic(r *row) bool {
	_, isAnswered := rs.answered[r.topic]
	return !isAnswered && len(rs.answered) < maxAnswered
}

// mustPark applies rule 2 to a row of sekali_outbox. hasOlderTurn says that parked rows are about to be sent or tried.
func (rs *routes) mustPark(r *row, hasOlderTurn bool) bool {
	if rs.parked[r.topic] != nil {
		return true
	}

	isForOneQueue := strings.Contains(r.metadata, wire.HeaderQueue+"=") // a retry or a replay has no order among topics
	wouldWaitLong := rs.isAdopting || len(rs.parked) >= maxAnswered
	mayOvertake := hasOlderTurn || len(rs.parked) > 0 && !rs.isRouted(r.topic)

	return mayOvertake && !isForOneQueue && !wouldWaitLong
}

// doubt follows an unexpected return. The message's reader may be binding its topics right now, or may have lost its
// queue. So the topics that have had a queue must show that again, unless they are too many.
func (rs *routes) doubt() {
	if len(rs.parked) < maxProbed && len(rs.answered) < maxAnswered {
		clear(rs.answered)
	}
}

// note takes the broker's answer to a message.
func (rs *routes) note(topic string, err error) {
	if errors.Is(err, letter.ErrNotBegun) {
		return
	}
	if lacksQueue(err) {
		rs.noteNoRoute(topic, err)
		return
	}

	if len(rs.answered) < maxAnswered {
		rs.answered[topic] = rs.answered[topic] || err == nil
	}
	t := rs.parked[topic]
	if t == nil {
		return
	}
	t.noRoute = nil
	if err == nil {
		t.unroutedSince = time.Time{}
		t.hasWarned = false
		t.sampled = position{}
		t.hasUnsampled = true
	}
}

func (rs *routes) noteNoRoute(topic string, err error) {
	if rs.answered[topic] {
		rs.doubt()
	}
	delete(rs.answered, topic)

	if !rs.isUnrouted(topic) {
		rs.add(topic)
		rs.probeWaits.Reset()
		soon := time.Now().Add(failFirst)
		if rs.probeAt.Before(time.Now()) || rs.probeAt.After(soon) {
			rs.probeAt = soon
		}
	}
	rs.parked[topic].noRoute = err
	rs.parked[topic].probedAt = time.Now()
}

// unrouted returns the topics whose oldest messages the broker has returned. If there are more than maxProbed, they take turns.
func (rs *routes) unrouted() []*parkedTopic {
	topics := rs.matching(func(t *parkedTopic) bool { return t.noRoute != nil })
	slices.SortFunc(topics, func(a, b *parkedTopic) int {
		return cmp.Or(a.probedAt.Compare(b.probedAt), strings.Compare(a.name, b.name))
	})

	return topics[:min(len(topics), maxProbed)]
}

func (rs *routes) matching(matches func(*parkedTopic) bool) (topics []*parkedTopic) {
	for _, t := range rs.parked {
		if matches(t) {
			topics = append(topics, t)
		}
	}

	return topics
}

// unroutedNames returns the first few topics that no queue takes, for operators.
func (rs *routes) unroutedNames() (names []string) {
	for _, t := range rs.matching(func(t *parkedTopic) bool { return t.noRoute != nil }) {
		names = append(names, decode(t.name))
	}
	slices.Sort(names)

	return names[:min(len(names), 10)]
}
