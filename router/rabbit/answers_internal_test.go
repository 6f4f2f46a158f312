package rabbit

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
)

// ledger is a broker's view of one channel. It fails the test if a frame settles what it must not.
type ledger struct {
	*testing.T
	answers

	late  atomic.Int64
	delay func() // before a frame arrives; may be nil

	lock      sync.Mutex
	unsettled map[uint64]bool
	answered  map[uint64]bool // by tag, whether it was an ack
	frames    int
}

func newLedger(t *testing.T) *ledger {
	l := &ledger{T: t, unsettled: map[uint64]bool{}, answered: map[uint64]bool{}}
	l.to = l
	return l
}

func (l *ledger) Reject(tag uint64, _ bool) error      { return l.frame(tag, false, false) }
func (l *ledger) Nack(tag uint64, multi, _ bool) error { return l.frame(tag, multi, false) }
func (l *ledger) Ack(tag uint64, multi bool) error     { return l.frame(tag, multi, true) }

func (l *ledger) frame(tag uint64, multiple, ack bool) error {
	if l.delay != nil {
		l.delay()
	}
	l.lock.Lock()
	defer l.lock.Unlock()

	if l.frames++; !l.unsettled[tag] {
		l.Errorf("delivery %d is settled twice", tag)
	}
	for covered := range l.unsettled {
		if covered != tag && (!multiple || covered > tag) {
			continue
		}
		if was, ok := l.answered[covered]; !ok || was != ack {
			l.Errorf("the frame for %d (ack: %t) covers %d (answered: %t, ack: %t)", tag, ack, covered, ok, was)
		}
		delete(l.unsettled, covered)
	}
	return nil
}

// deliver takes a delivery, unless it belongs to another consumer.
func (l *ledger) deliver(tag uint64, ours bool) {
	l.lock.Lock()
	l.unsettled[tag] = true
	l.lock.Unlock()
	if ours {
		l.take(tag)
	}
}

func (l *ledger) answer(a answer) {
	l.lock.Lock()
	l.answered[a.tag] = a.ack
	l.lock.Unlock()
	l.settle(a, &l.late)
}

func (l *ledger) expect(when string, frames, unsettled int) {
	l.Helper()
	synctest.Wait()
	l.lock.Lock()
	defer l.lock.Unlock()
	if l.frames != frames || len(l.unsettled) != unsettled {
		l.Errorf("%s: %d frames and %d unsettled, want %d and %d", when, l.frames, len(l.unsettled), frames, unsettled)
	}
}

// Deliveries run for any time, are nacked, are taken late or never, or get no answer. Frames are slow.
func TestJoinedAckCoversOnlyWhatWasAcked(t *testing.T) {
	t.Parallel()
	for seed := range uint64(150) {
		synctest.Test(t, func(t *testing.T) {
			r, l := rand.New(rand.NewPCG(seed, 0)), newLedger(t)
			wire := rand.New(rand.NewPCG(seed, 1)) // one goroutine sends at a time
			l.delay = func() { time.Sleep(time.Duration(wire.IntN(3)) * time.Millisecond) }
			spare, longest, left := r.IntN(40), 1+r.IntN(60), 0

			var handlers sync.WaitGroup
			for tag := uint64(1); tag <= 80; tag++ {
				time.Sleep(time.Duration(r.IntN(2)) * time.Millisecond)
				fate, takes := r.IntN(100), time.Duration(r.IntN(longest))*time.Millisecond
				l.deliver(tag, fate > 5 || fate == 0)
				if fate <= 1 {
					left++
					continue
				}

				a := answer{tag: tag, ack: r.IntN(10) > 0, spare: spare * min(1, r.IntN(10))}
				handlers.Go(func() {
					if time.Sleep(takes); fate <= 5 {
						l.take(tag)
					}
					l.answer(a)
				})
			}
			handlers.Wait()
			time.Sleep(time.Second)

			l.lock.Lock()
			defer l.lock.Unlock()
			if len(l.unsettled) != left || t.Failed() {
				t.Errorf("seed %d: %d deliveries are unsettled, want %d", seed, len(l.unsettled), left)
			}
		})
	}
}

func TestAckWaitsOnlyWithAClaimAndWhileOthersAreAtWork(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l, s := newLedger(t), &subscription{}
		s.pace.spare.Store(wideSpare)
		ack := func(tag uint64, claimed bool) {
			it := &item{tag: tag}
			it.settlement.Claimed.Store(claimed)
			l.answer(s.answer(it, true))
		}

		l.deliver(1, true)
		ack(1, true)
		l.expect("a lone message", 1, 0)

		for tag := range uint64(7) {
			l.deliver(2+tag, true)
		}
		ack(2, false)
		l.expect("without a claim", 2, 6)

		ack(3, true)
		ack(4, true)
		time.Sleep(ackLinger - 1)
		l.expect("with a claim", 2, 6)
		time.Sleep(time.Nanosecond)
		l.expect("after linger", 3, 4)

		ack(6, true)
		time.Sleep(ackLinger)
		l.expect("behind a slow message", 4, 3)

		ack(5, true)
		ack(7, true)
		ack(8, true)
		l.expect("after the last one", 5, 0)
		l.needed.Wait()
	})
}

// The clock is not real, so the figures are exact.
func TestAckFramesPerMessage(t *testing.T) {
	t.Parallel()
	const workers, messages = 32, 3200
	for name, c := range map[string]struct{ overtaken, most int }{
		"in order":       {1, messages / 32},
		"a little mixed": {8, messages / 32},
		"mixed":          {16, messages / 4},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, l := rand.New(rand.NewPCG(1, 0)), newLedger(t)
			var running []uint64
			for next := uint64(1); next <= messages || len(running) > 0; time.Sleep(200 * time.Microsecond) {
				for ; next <= messages && len(running) < workers; next++ {
					l.deliver(next, true)
					running = append(running, next)
				}
				i := r.IntN(min(c.overtaken, len(running)))
				l.answer(answer{tag: running[i], ack: true, spare: wideSpare})
				running = slices.Delete(running, i, i+1)
			}

			if l.frames > c.most || len(l.unsettled) > 0 {
				t.Errorf("%s: %d frames leave %d unsettled, want at most %d and none", name, l.frames, len(l.unsettled), c.most)
			}
		})
	}
}

func TestABatchSharesAckFramesInWhateverOrderItsGoroutinesWake(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const batch = settle.BatchMessages
		s, l := new(subscription), newLedger(t)
		s.pace.batchSpare.Store(batch)
		items := make([]item, 2*settle.BatchMessages)
		for i := range items {
			items[i].tag = uint64(i + 1)
			items[i].settlement.Batched.Store(true)
			l.deliver(items[i].tag, true)
		}

		r := rand.New(rand.NewPCG(1, 0))
		for _, first := range []int{0, batch} {
			for _, i := range r.Perm(batch) {
				l.answer(s.answer(&items[first+i], true))
			}
		}
		if l.frames > 7 || len(l.unsettled) > 0 {
			t.Errorf("%d frames leave %d unsettled, want at most 7 and none", l.frames, len(l.unsettled))
		}
	})
}

// ackCounter counts the acks of one goroutine for another.
type ackCounter struct {
	*ledger // nil: only Ack is called

	acks atomic.Int64
}

func (c *ackCounter) Ack(uint64, bool) error {
	c.acks.Add(1)
	return nil
}

// A collector cancels its consumer when its prefetch is full. An ack that left after that count would make the broker send
// a letter that crosses the cancel, and RabbitMQ 4.3 can drop that letter.
func TestAnAnswerThatIsCountedAsHeldIsNotSent(t *testing.T) {
	t.Parallel()

	for range 20_000 {
		broker := new(ackCounter)
		s := &answers{to: broker}
		s.take(1)

		var settling sync.WaitGroup
		settling.Go(func() { s.settle(answer{tag: 1, ack: true}, new(atomic.Int64)) })
		runtime.Gosched()
		s.hold()
		held := s.unanswered()
		settling.Wait()

		if sent := broker.acks.Load(); held+sent != 1 {
			t.Fatalf("one answer was counted as held %d times, and sent %d times", held, sent)
		}
	}
}
