package rabbit

// A queue with key lanes must have one consumer at a time: a second one would get the later messages of a key while the
// first still has earlier ones. x-single-active-consumer cannot be added to an existing queue, and a quorum queue ignores
// an exclusive consumer. So a subscription consumes only if the broker counts no consumer, and it has got a lease.
//
// Each of the two covers a gap in the other. The count holds off a successor until the broker has taken the messages of
// a frozen process back, although its lease has ended. The lease decides between processes that count at the same time, and
// holds when a quorum queue falsely counts no consumer because its leader is slow.
//
// A lost lease stops nothing, and a process that thaws needs no fence. It has only messages that its successor also gets
// from their beginning, and claims skip what the other one has committed.

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/stall"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

const (
	// turnLease is how long the queue of a killed process has no consumer.
	turnLease = 10 * time.Second
	// turnPoll is how often a standby counts the consumers.
	turnPoll = 500 * time.Millisecond
	// countTimeout is the broker's limit for asking the leader of a quorum queue. After it, the broker answers with zeros.
	countTimeout = 250 * time.Millisecond
)

var (
	errNotOurTurn = errors.New("another consumer reads the queue")
	errStranger   = errors.New("the queue has lanes, and a consumer that does not take turns, so this instance stands by: " +
		"stop what reads the queue without Options.Lane, or an instance that has lost its database")
	errSecondConsumer = errors.New("the queue has a second consumer, so its lanes can lose their order: " +
		"stop what reads it without Options.Lane")
)

// keyLanes takes turns with the other instances on a queue that has key lanes.
type keyLanes struct {
	turn  port.Turn
	link  *link // counts the consumers
	queue string

	// These belong to the goroutine that takes deliveries, see notePriority.
	firstPriority      *uint8
	warnedOfPriorities bool
}

// keyLanesOf returns nil for a queue without key lanes.
func keyLanesOf(s *Subscriber, queue string) *keyLanes {
	if s.turnOf == nil {
		return nil
	}
	turn := s.turnOf(wire.QueueName(s.conn.vhost, queue))
	if turn == nil {
		return nil
	}

	return &keyLanes{turn: turn, link: s.conn.consume, queue: queue}
}

// heldTurn is the lease of one session.
type heldTurn struct {
	port.Turn

	holder string
}

// takeTurn returns nil for a queue without key lanes. If conn may not consume, the error is errNotOurTurn.
func (k *keyLanes) takeTurn(ctx context.Context, conn *amqp.Connection) (*heldTurn, error) {
	if k == nil {
		return nil, nil
	}
	if err := k.checkUnread(ctx); err != nil {
		return nil, err
	}

	// If this process freezes before its basic.consume, the broker closes conn before the lease ends.
	t := &heldTurn{Turn: k.turn, holder: rand.Text()}
	has, err := t.Take(ctx, t.holder, 3*conn.Config.Heartbeat+turnLease)
	if err == nil && !has {
		return nil, errNotOurTurn
	}
	if err == nil {
		err = k.checkUnread(ctx) // the first count is older than the lease
	}
	if err != nil {
		t.release()
		return nil, err
	}

	return t, nil
}

// checkUnread returns errNotOurTurn unless the broker has truly counted no consumer.
func (k *keyLanes) checkUnread(ctx context.Context) error {
	began := time.Now()
	q, err := k.count(ctx)
	if err != nil {
		return err
	}

	mayBeFalse := q.Messages == 0 && time.Since(began) >= countTimeout
	if q.Consumers > 0 || mayBeFalse {
		return errNotOurTurn
	}

	return nil
}

func (k *keyLanes) count(ctx context.Context) (amqp.Queue, error) {
	return k.link.declaredOn(ctx, k.queue, k.link.onIdleChannel)
}

// awaitUnread returns when the queue has no consumer or cannot be counted, or when the subscription stops. It reports a
// consumer that has had no lease for longer than the broker needs to drop a frozen process.
func (k *keyLanes) awaitUnread(stopping context.Context, alive *stall.Meter) {
	defer k.turn.Report(nil)

	leaseSeen, asked := time.Now(), time.Now()
	for {
		q, err := k.count(stopping)
		if err != nil || q.Consumers == 0 {
			return
		}
		alive.Note(nil) // a rolling deploy stops the active instance only after this one is ready

		if time.Since(asked) >= letter.LeaveAfter/6 {
			asked = time.Now()
			if k.mayBeTaken(stopping) {
				leaseSeen = asked
				k.turn.Report(nil)
			} else if asked.Sub(leaseSeen) >= 2*letter.LeaveAfter {
				k.turn.Report(errStranger)
			}
		}
		if backoff.Sleep(stopping, turnPoll) != nil {
			return
		}
	}
}

// mayBeTaken is false only if the database says that no one has the lease.
func (k *keyLanes) mayBeTaken(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, turnLease/4)
	defer cancel()
	taken, err := k.turn.IsTaken(ctx)

	return taken || err != nil
}

// holdTurn renews the lease until the channel is closed, which returns all its deliveries. Only then may another begin.
func (k *keyLanes) holdTurn(t *heldTurn, ch *amqp.Channel) {
	defer t.release()
	defer t.Report(nil)

	open := whileOpen(context.Background(), ch)
	var renewAt time.Time
	for open.Err() == nil {
		if now := time.Now(); !now.Before(renewAt) && t.keepFor(turnLease, turnLease/4) {
			renewAt = now.Add(turnLease / 2)
		}
		if q, err := k.count(open); q.Consumers > 1 {
			t.Report(errSecondConsumer)
		} else if err == nil {
			t.Report(nil)
		}
		_ = backoff.Sleep(open, turnLease/4) // the loop's condition sees the end
	}
}

// keepFor reports whether it has kept the lease. If that runs out, the broker's count protects the queue. A stop does not
// interrupt it, or a late renewal could undo the release.
func (t *heldTurn) keepFor(d, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	has, _ := t.Keep(ctx, t.holder, d)

	return has
}

func (t *heldTurn) release() {
	if t != nil {
		t.keepFor(0, time.Second)
	}
}
