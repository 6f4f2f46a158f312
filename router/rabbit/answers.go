package rabbit

import (
	"math"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// ackLinger is how long acks wait for others after the last frame, or after the first of them.
const ackLinger = 25 * time.Millisecond

// answers settles the deliveries of one channel, many with one frame: the broker's work depends more on the number of
// frames than on that of messages.
type answers struct {
	to     amqp.Acknowledger
	needed sync.WaitGroup // by deliveries whose answer is not sent, and by calls

	mu      sync.Mutex
	highest uint64      // of the tags that were taken
	open    []uint64    // tags up to highest that have no answer, in rising order
	ready   []answer    // to be sent
	sent    []answer    // empty; its memory is used again
	due     urgency     // of ready
	timer   *time.Timer // runs while acks wait
	sending bool
	held    bool // nothing is sent, see hold

	inherited uint64 // tags up to this one may belong to an earlier consumer

	arrivals map[uint64]time.Time // of the deliveries that have no answer, also if they were not taken yet
}

// answer settles one delivery.
type answer struct {
	tag uint64
	ack bool
	// spare is the part of the prefetch that no worker needs. If it is not 0, an ack waits for others while any are
	// at work. A crash then repeats the message, so it must have a claim.
	spare int
}

// urgency says which answers must be sent now.
type urgency int

const (
	dueNone     urgency = iota
	dueJoinable         // those below the lowest open tag
	dueAll
)

// take notes a delivery that must be settled. A channel numbers its deliveries without gaps, so one that was skipped
// is open, too: it belongs to another consumer.
func (s *answers) take(tag uint64) {
	s.needed.Add(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.highest < tag {
		s.highest++
		s.open = append(s.open, s.highest)
	}
}

// settle answers on the channel that brought the delivery. If another goroutine is sending, it
// also sends this answer. late counts answers that did nothing, because the channel had died.
func (s *answers) settle(a answer, late *atomic.Int64) {
	s.mu.Lock()
	defer s.mu.Unlock()

	i, open := slices.BinarySearch(s.open, a.tag)
	if !open {
		return
	}
	s.open = slices.Delete(s.open, i, i+1)
	delete(s.arrivals, a.tag)
	s.ready = append(s.ready, a)

	if due := s.urgency(a); due != dueNone {
		s.flush(due, late)
	} else if len(s.ready) == 1 {
		s.wait(late)
	}
}

// hold keeps all answers back until release, so that the broker has no reason to send more than it has room for now.
func (s *answers) hold() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = true
}

// release sends the answers that hold has kept back.
func (s *answers) release(late *atomic.Int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = false
	s.flush(dueAll, late)
}

// hasTaken reports whether any delivery was taken.
func (s *answers) hasTaken() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.highest > 0
}

// lowestOpen returns the tag of the oldest delivery that has no answer, or 0.
func (s *answers) lowestOpen() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.open) == 0 {
		return 0
	}
	return s.open[0]
}

// inherit notes the tag of a delivery to a consumer that was replaced.
func (s *answers) inherit(tag uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inherited = max(s.inherited, s.highest, tag)
}

// unanswered counts the taken deliveries that certainly fill the prefetch of the present consumer.
func (s *answers) unanswered() (n int64) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, tag := range s.open {
		if tag > s.inherited {
			n++
		}
	}
	for _, a := range s.ready {
		if a.tag > s.inherited {
			n++
		}
	}
	return n
}

// urgency says what must be sent after an answer.
func (s *answers) urgency(a answer) urgency {
	if len(s.open) == 0 || !a.ack || a.spare == 0 {
		return dueAll
	}

	joinable := 0
	for _, a := range s.ready {
		if a.tag < s.open[0] {
			joinable++
		}
	}
	switch full := len(s.ready) >= a.spare; { // workers would run out of messages
	case joinable > 0 && (full || joinable >= a.spare/3):
		return dueJoinable
	case full:
		return dueAll
	}
	return dueNone
}

// wait starts the timer anew.
func (s *answers) wait(late *atomic.Int64) {
	if s.timer != nil {
		s.timer.Reset(ackLinger)
		return
	}
	s.timer = time.AfterFunc(ackLinger, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.flush(dueAll, late)
	})
}

// flush sends what is due. Only one goroutine sends at a time, or a joined ack could overtake a nack. The caller holds mu.
func (s *answers) flush(due urgency, late *atomic.Int64) {
	s.due = max(s.due, due)
	if s.sending || s.held {
		return
	}

	s.sending = true
	for s.due != dueNone && !s.held {
		for n := 0; s.due == dueAll && n < len(s.ready); { // the other messages of a batch are about to be settled, too
			n = len(s.ready)
			s.mu.Unlock()
			runtime.Gosched()
			s.mu.Lock()
		}
		if s.held { // since the lock was released, and its caller may have counted these answers as not sent
			break
		}

		lowest := uint64(math.MaxUint64)
		if len(s.open) > 0 {
			lowest = s.open[0]
		}
		now := s.sent
		s.ready = slices.DeleteFunc(s.ready, func(a answer) bool {
			goes := s.due == dueAll || a.tag < lowest
			if goes {
				now = append(now, a)
			}
			return goes
		})
		s.due = dueNone
		if len(s.ready) > 0 {
			s.wait(late)
		} else if s.timer != nil {
			s.timer.Stop()
		}

		s.mu.Unlock()
		late.Add(s.send(now, lowest))
		s.needed.Add(-len(now))
		s.mu.Lock()
		s.sent = now[:0]
	}
	s.sending = false
}

// send sends answers, and returns how many failed. One frame can acknowledge all deliveries up
// to a tag, if that is below the lowest one that is not settled.
func (s *answers) send(ready []answer, lowest uint64) (failed int64) {
	count := func(n int64, err error) {
		if err != nil {
			failed += n
		}
	}
	joined, last := int64(0), uint64(0)
	for _, a := range ready {
		switch {
		case !a.ack:
			count(1, s.to.Nack(a.tag, false, true))
		case a.tag < lowest:
			joined, last = joined+1, max(last, a.tag)
		default:
			count(1, s.to.Ack(a.tag, false))
		}
	}
	if joined > 0 {
		count(joined, s.to.Ack(last, joined > 1))
	}
	return failed
}

// retire cancels a consumer that has a successor on its channel. What it got meanwhile goes back, unless keep chooses
// it. keep may be nil.
func (s *answers) retire(
	ch *amqp.Channel, tag string, deliveries <-chan amqp.Delivery, keep func(*amqp.Delivery) bool,
) (kept []amqp.Delivery, err error) {
	if err := ch.Cancel(tag, false); err != nil {
		return nil, err
	}
	for d := range deliveries { // closed by Cancel
		if keep != nil && keep(&d) {
			kept = append(kept, d)
			continue
		}
		s.take(d.DeliveryTag)
		s.settle(answer{tag: d.DeliveryTag}, new(atomic.Int64))
	}
	return kept, nil
}
