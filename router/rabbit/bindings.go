package rabbit

import (
	"context"
	"fmt"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// AMQP binds one routing key at a time. Suppose that a relay has the events "placed" and "paid" for a reader that is just
// starting. The broker can return "placed", and take "paid" a moment later. So a reader holds a lock while it binds, and a
// relay holds it while it tries events that have had no queue.
//
// The lock is an exclusive queue, which only one connection can declare. The broker deletes it when that connection
// ends, or when it expires. A user who may not declare it works without the lock.

const (
	// bindingLockExpiry frees the lock of a process that hangs.
	bindingLockExpiry = 20 * time.Second
	// bindingLockWait is how long a reader waits for the lock, before it binds without it.
	bindingLockWait = 5 * time.Second
	// bindingLockTimeout limits one request for the lock.
	bindingLockTimeout = 2 * time.Second
)

// TryLockBindings is for the relay of an outbox. It keeps starting subscribers from binding their queues until unlock is
// called, for at most 20 s. It returns false if one of them or another relay has the lock, or if the broker does not
// answer. Without the permission to configure the queue "sekali.bindings", it returns true, and locks nothing.
func (p *Publisher) TryLockBindings(ctx context.Context) (unlock func(), ok bool) {
	return p.wire.conn.publish.tryLockBindings(ctx)
}

func (l *link) tryLockBindings(ctx context.Context) (unlock func(), ok bool) {
	c := l.owner
	if c.bindingLockDenied.Load() {
		return func() {}, true
	}
	if !c.bindingLock.TryLock() { // the broker grants the lock to all channels of a connection
		return nil, false
	}

	err := l.askForLock(ctx, func(ch *amqp.Channel) error {
		const durable, autoDelete, exclusive = false, false, true
		args := amqp.Table{"x-queue-type": "classic", "x-expires": bindingLockExpiry.Milliseconds()}
		_, err := ch.QueueDeclare(wire.BindingLock, durable, autoDelete, exclusive, false, args)
		return err
	})
	if err == nil {
		return func() { l.unlockBindings(ctx) }, true
	}

	c.bindingLock.Unlock()
	if isCode(err, amqp.AccessRefused) && !c.bindingLockDenied.Swap(true) {
		c.config.Logger.InfoContext(ctx, "this user may not declare the lock that keeps events in order for a reader that "+
			"starts late: give it the configure permission on the queue", "queue", wire.BindingLock)
	}
	isImpossible := isCode(err, amqp.AccessRefused) || isCode(err, amqp.PreconditionFailed) // as at a limit of queues

	return func() {}, isImpossible
}

func (l *link) unlockBindings(ctx context.Context) {
	defer l.owner.bindingLock.Unlock()

	_ = l.askForLock(context.WithoutCancel(ctx), func(ch *amqp.Channel) error { // if it fails, the lock expires
		_, err := ch.QueueDelete(wire.BindingLock, false, false, false)
		return err
	})
}

func (l *link) askForLock(ctx context.Context, request func(ch *amqp.Channel) error) error {
	ctx, cancel := context.WithTimeout(ctx, bindingLockTimeout)
	defer cancel()

	return l.onIdleChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error { return request(ch) })
}

// awaitBindingLock returns without the lock if it stays taken: a start is more important than the order of a few events.
func (l *link) awaitBindingLock(ctx context.Context) (unlock func()) {
	waits := backoff.New(5*time.Millisecond, 100*time.Millisecond)
	for began := time.Now(); time.Since(began) < bindingLockWait; {
		if unlock, ok := l.tryLockBindings(ctx); ok {
			return unlock
		}
		if backoff.Sleep(ctx, waits.Next()) != nil {
			break
		}
	}

	return func() {}
}

// bind binds a queue. It takes the lock if the queue can get events with different routing keys.
func (l *link) bind(ctx context.Context, queue string, bindings []wire.Route) error {
	if len(bindings) > 1 || slices.ContainsFunc(bindings, wire.Route.IsPattern) {
		unlock := l.awaitBindingLock(ctx)
		defer unlock()
	}

	for _, b := range bindings {
		err := l.onIdleChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
			return ch.QueueBind(queue, b.Key, b.Exchange, false, nil)
		})
		if err != nil {
			return fmt.Errorf("bind queue %q to exchange %q: %w", queue, b.Exchange, explainDenied(err))
		}
	}

	return nil
}
