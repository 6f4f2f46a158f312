package rabbit

import (
	"context"
	"errors"
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ownAnswer stands in for the channel in a handler's delivery. An answer from there would reach the broker before the
// commit, and again after it. So an ack waits for the commit, and a nack or reject fails the run.
type ownAnswer struct {
	loop    *loop
	failure atomic.Pointer[error]
}

// Ack implements amqp.Acknowledger.
func (a *ownAnswer) Ack(uint64, bool) error {
	if a.loop.logged.First("own answer") {
		a.loop.config.Logger.Warn("the handler settles its delivery, which Sekali does after the commit: "+
			"remove its calls of Ack, Nack and Reject, and return nil or an error", "queue", a.loop.config.Queue)
	}
	return nil
}

// Nack implements amqp.Acknowledger.
func (a *ownAnswer) Nack(tag uint64, _, requeue bool) error { return a.Reject(tag, requeue) }

// Reject implements amqp.Acknowledger.
func (a *ownAnswer) Reject(tag uint64, requeue bool) error {
	err := errors.New("the handler rejected the delivery")
	if !requeue {
		err = inbox.Permanent(err)
	}
	a.failure.Store(&err)
	return a.Ack(tag, false)
}

// withoutChannel keeps a handler from settling its delivery.
func (l *loop) withoutChannel(fn func(context.Context, amqp.Delivery) error) func(context.Context, amqp.Delivery) error {
	return func(ctx context.Context, d amqp.Delivery) error {
		own := &ownAnswer{loop: l}
		d.Acknowledger = own

		err := fn(ctx, d)
		if failure := own.failure.Load(); err == nil && failure != nil {
			return *failure
		}
		return err
	}
}

// batchWithoutChannel runs the handler of a batch in the same way.
func (l *loop) batchWithoutChannel(ds []amqp.Delivery, fn func() error) error {
	own := make([]ownAnswer, len(ds))
	for i := range ds {
		own[i].loop, ds[i].Acknowledger = l, &own[i]
	}

	err := fn()
	named, ok := err.(inbox.Failures) //nolint:errorlint // an error around it fails the whole batch
	if err != nil && !ok {
		return err
	}
	for i := range own {
		if failure := own[i].failure.Load(); failure != nil && named[i] == nil {
			if named == nil {
				named = make(inbox.Failures)
			}
			named[i], err = *failure, named
		}
	}
	return err
}
