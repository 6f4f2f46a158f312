package rabbit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/router/internal/dropin"
)

// session is one channel with a consumer. Delivery tags belong to it.
type session struct {
	conn       *amqp.Connection
	ch         *amqp.Channel
	active     atomic.Bool // a delivery came since the last probe
	tag        string
	prefetch   atomic.Int64 // of the consumer
	deliveries <-chan amqp.Delivery
	kept       chan amqp.Delivery // of earlier consumers, see replace
	closed     <-chan *amqp.Error
	cancels    *cancelWatch
	since      time.Time
	guard      deletionGuard
	noStream   bool            // see isStream
	open       context.Context //nolint:containedctx // ends when the channel dies
	until      context.Context //nolint:containedctx // ends when the channel dies or the subscription stops
	answers

	wanted       context.Context // the parent of until; ends when the subscription stops or is suspended
	suspend      context.CancelCauseFunc
	sawNearLimit atomic.Bool   // see watcher.mustAwaitRuns
	lastReturned atomic.Uint64 // the tag of the latest redelivery, or 0

	sawSuspect bool        // the queue had counted suspectReturns for one of its deliveries
	sawLetter  atomic.Bool // see noteLetter
	wayOut     wayOut
}

// open opens a channel and consumes on it.
func (s *subscription) open(ctx context.Context) (*session, error) {
	conn, err := s.owner.conn.consume.get(ctx)
	if err != nil {
		return nil, err
	}
	turn, err := s.keyLanes.takeTurn(ctx, conn)
	if err != nil {
		return nil, err
	}
	s.pace.shift(usual)
	ses, prefetch := &session{conn: conn, since: time.Now()}, s.window()
	ses.wayOut.news = make(chan struct{}, 1)
	ses.guard = s.owner.conn.firstGuard(conn, s.queue)

	wait, accepted, release := linger.Liftable(s.stopping, ctx)
	defer release()
	patient, endWait := s.consumerWait(wait, ses)
	defer endWait()
	err = bounded(patient, func() error {
		err := s.openChannel(wait, ses, prefetch, accepted)
		if ses.guard.refusedBy(err) {
			ses.guard = quorumGuard
			err = s.openChannel(wait, ses, prefetch, accepted)
		}
		return err
	}, func() { _ = ses.ch.Close() })
	if err != nil {
		if patient.Err() == nil { // otherwise the consumer may still come, so the lease must run out
			turn.release()
		}
		return nil, s.explain(err)
	}
	if turn != nil {
		s.sessions.Go(func() { s.keyLanes.holdTurn(turn, ses.ch) })
	}
	ses.wanted, ses.suspend = context.WithCancelCause(s.stopping)
	ses.until = whileOpen(ses.wanted, ses.ch)
	if s.isStream(ctx, ses) {
		go ses.end()
		return nil, s.explain(errStream)
	}
	s.latest.Store(ses)

	return ses, nil
}

// openChannel gives a session its channel and its first consumer.
func (s *subscription) openChannel(ctx context.Context, ses *session, prefetch int, accepted func()) (err error) {
	if ses.ch, err = ses.conn.Channel(); err != nil {
		return fmt.Errorf("open channel: %w", err)
	}

	ses.to = ses.ch
	ses.closed = ses.ch.NotifyClose(make(chan *amqp.Error, 1))
	ses.cancels = watchCancels(ses.ch)
	ses.open = whileOpen(context.WithoutCancel(ctx), ses.ch)
	if ses.tag, ses.deliveries, err = s.startConsumer(ctx, ses, prefetch, accepted); err != nil {
		_ = ses.ch.Close()
	}
	return err
}

var errStream = errors.New("the queue is a stream, and a stream cannot take a message back: " +
	"use a quorum queue or a classic queue")

var consumerNumber atomic.Uint64

// nextTag returns a consumer tag that sorts after the earlier ones. A quorum queue takes back the messages of a lost
// channel in the order of its tags, and those of a replaced consumer are the older ones.
func nextTag(name string) string { return fmt.Sprintf("%s-%010d", name, consumerNumber.Add(1)) }

// startConsumer calls accepted when the broker has confirmed the consumer. No time limit may apply from then on: later
// answers wait behind a whole prefetch of deliveries, which a new attempt would only fetch again.
func (s *subscription) startConsumer(
	ctx context.Context, ses *session, prefetch int, accepted func(),
) (tag string, deliveries <-chan amqp.Delivery, err error) {
	if err := ses.ch.Qos(prefetch, 0, false); err != nil {
		return "", nil, fmt.Errorf("set prefetch: %w", err)
	}
	if ctx.Err() != nil { // the deliveries of an abandoned attempt would delay the next attempt
		return "", nil, context.Cause(ctx)
	}

	ses.prefetch.Store(int64(prefetch))
	s.pace.spare.Store(0)
	s.pace.batchSpare.Store(int64(prefetch / 2))
	if spare := prefetch - s.owner.config.Concurrency; spare >= s.owner.config.Concurrency {
		s.pace.spare.Store(int64(spare))
	}
	own := cmp.Or(s.dropin, &dropin.Settings{})
	tag = nextTag(cmp.Or(own.Tag, s.owner.conn.config.Name))
	deliveries, err = ses.guard.consume(ses.ch, s.queue, tag, prefetch, own.Exclusive, s.owner.config.ConsumeArguments, accepted)
	if err != nil {
		return "", nil, err
	}
	return tag, s.spool(ses, deliveries, ses.noteArrival), nil
}

// widen ends the careful start, and replaces the consumer, see carefulStart and sizeFit.
func (s *subscription) widen(ses *session) error {
	s.careful.active = false
	return s.replace(ses, nil)
}

// replace replaces the consumer by one with the present prefetch. Of the deliveries that were not taken yet, those
// that keep chooses come first; the others go back.
func (s *subscription) replace(ses *session, keep func(*amqp.Delivery) bool) error {
	limit, cancel := context.WithTimeout(s.stopping, s.owner.config.StartTimeout)
	defer cancel()
	ctx, accepted, release := linger.Liftable(s.stopping, limit)
	defer release()
	patient, endWait := s.consumerWait(ctx, ses)
	defer endWait()
	if s.readsLetters(ses) {
		keep = func(*amqp.Delivery) bool { return true }
	}

	prefetch := s.window()
	var tag string
	var deliveries <-chan amqp.Delivery
	var kept []amqp.Delivery
	ses.needed.Add(1)
	err := bounded(patient, func() (err error) {
		defer ses.needed.Done()
		if tag, deliveries, err = s.startConsumer(ctx, ses, prefetch, accepted); err == nil {
			kept, err = ses.retire(ses.ch, ses.tag, ses.deliveries, keep)
		}
		return err
	}, nil)
	if errors.Is(err, context.DeadlineExceeded) {
		s.log.Warn("the broker has not changed the prefetch in time: for large messages on a slow network, lower Prefetch")
	}
	if err != nil {
		return err
	}

	all := make(chan amqp.Delivery, len(ses.kept)+len(kept))
	for len(ses.kept) > 0 {
		all <- <-ses.kept
	}
	ses.inherit(0)
	for _, d := range kept {
		ses.inherit(d.DeliveryTag)
		all <- d
	}
	ses.tag, ses.deliveries, ses.kept = tag, deliveries, all
	return nil
}

// incoming returns the channel with the next delivery.
func (ses *session) incoming() <-chan amqp.Delivery {
	if len(ses.kept) > 0 {
		return ses.kept
	}
	return ses.deliveries
}

// streamOffset is an argument of a stream's consumers, and a header of its deliveries.
const streamOffset = "x-stream-offset"

// isStream asks the broker whether the queue is a stream. The header x-stream-offset does not prove it: a message
// that was forwarded from a stream has it, too.
//
// AMQP does not tell the type of a queue. A stream reports no consumers although the session is one, but so does a
// quorum queue whose leader answers late. So a count of 0 is followed by a consumer that every queue refuses, and that
// takes no message: a stream because it has no prefetch limit, and other queues because of its offset. The count comes
// first, because the broker logs a refusal as an error.
func (s *subscription) isStream(ctx context.Context, ses *session) bool {
	if ses.noStream {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, s.owner.config.StartTimeout)
	defer cancel()

	err := s.owner.conn.consume.onChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		q, err := ch.QueueDeclarePassive(s.queue, true, false, false, false, nil)
		if err == nil && q.Consumers == 0 {
			_, err = ch.Consume(s.queue, "", false, false, false, false, amqp.Table{streamOffset: "next"})
		}
		return err
	})

	refusal, isRefusal := errors.AsType[*amqp.Error](err)
	refused := isRefusal && refusal.Code == amqp.PreconditionFailed
	stream := refused && !strings.Contains(refusal.Reason, "invalid arg '"+streamOffset)
	ses.noStream = !stream && (err == nil || refused || isCode(err, amqp.AccessRefused))
	return stream
}

// cancel ends the consumer, and yields the deliveries that were not taken. Collect them with subscription.gather.
func (ses *session) cancel() iter.Seq[amqp.Delivery] {
	return func(yield func(amqp.Delivery) bool) {
		ses.needed.Go(func() { _ = ses.ch.Cancel(ses.tag, false) })
		late := time.After(closeTimeout)
		for {
			select {
			case d, ok := <-ses.incoming():
				if !ok || !yield(d) {
					return
				}
			case <-late: // the broker does not answer; it returns the others when the channel is closed
				return
			}
		}
	}
}

// end closes the channel when all deliveries are settled. The broker returns those that
// never will be. If a call used the channel after that, the broker would close the connection.
func (ses *session) end() {
	ses.needed.Wait()
	_ = ses.ch.Close()
	ses.suspend(nil) // frees the context
}

var (
	errCancelled = errors.New("the broker cancelled the consumer, because the queue was deleted or moved: " +
		"find lost messages with sekali reconcile")
	errTimedOut = errors.New("the broker cancelled the consumer, and still lists the queue; unless it was just deleted, " +
		"the cause is its consumer timeout: raise consumer-timeout, or lower Prefetch")
)

// whyLost asks the broker about a cancelled consumer, because a cancel carries no reason.
func (s *subscription) whyLost(ses *session) error {
	why := ses.why()
	if !errors.Is(why, errCancelled) {
		return why
	}
	ctx, cancel := context.WithTimeout(s.stopping, overdue)
	defer cancel()

	switch err := s.owner.conn.FindQueue(ctx, s.queue); {
	case err == nil:
		return errTimedOut
	case errors.Is(err, ErrNoQueue):
		return why
	default:
		return fmt.Errorf("the broker cancelled the consumer: %w", err)
	}
}

// why returns the reason why the deliveries ended.
func (ses *session) why() error {
	if ses.cancels.cancelled() {
		return errCancelled
	}
	select {
	case e := <-ses.closed:
		if e != nil {
			return e
		}
	default:
	}
	return amqp.ErrClosed
}

// explain names the queue and the likely fix.
func (s *subscription) explain(err error) error {
	if ae, ok := errors.AsType[*amqp.Error](err); ok {
		switch ae.Code {
		case amqp.NotFound:
			if nodeIsDown(err) {
				return fmt.Errorf("consume from queue %q: %w (%s)", s.queue, errUnavailable, ae.Reason)
			}
			return fmt.Errorf("consume from queue %q: %w: %s (%s)", s.queue, ErrNoQueue, orDeclared, ae.Reason)
		case amqp.AccessRefused:
			return fmt.Errorf("consume from queue %q: %w: another consumer has it exclusively, or the user may not read it", s.queue, err)
		case amqp.ResourceLocked:
			return fmt.Errorf("consume from queue %q: %w: it belongs to another connection", s.queue, err)
		}
	}
	return fmt.Errorf("consume from queue %q: %w", s.queue, err)
}

// errChannelClosed is the cause of a context of whileOpen.
var errChannelClosed = fmt.Errorf("%w", context.Canceled)

// whileOpen returns a context that ends with ctx, or when ch is closed.
func whileOpen(ctx context.Context, ch *amqp.Channel) context.Context {
	ctx, cancel := context.WithCancelCause(ctx)
	closes := ch.NotifyClose(make(chan *amqp.Error, 1))
	go func() {
		<-closes //nolint:errcheck // the session reports the cause
		cancel(errChannelClosed)
	}()
	return ctx
}
