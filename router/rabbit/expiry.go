package rabbit

// A policy can let the broker delete a queue that no one uses, with its messages, and AMQP does not show policies. A
// suspended consumer has left its queue, so it must keep using it in another way. Looking for a classic queue is enough.
// A quorum queue counts only consumers and basic.get, and a message that is taken and returned comes closer to its
// delivery limit, and can lose its place.
//
// So the suspended consumer visits the queue as a consumer without credit, to which the broker delivers nothing. A visit
// lasts only a moment, because a lasting consumer would keep other instances from a queue with lanes, or with a single
// active consumer.

import (
	"context"
	"errors"
	"sync"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/transport/amqpdial"
)

// expiryGuard keeps the queue of one suspended consumer from expiring.
type expiryGuard struct {
	link     *link
	queue    string
	declared *declaration // nil until it is read
	failures int          // of visits in a row
}

// afterLook takes the result of a look for the queue, and visits the queue if nothing else keeps it.
func (g *expiryGuard) afterLook(ctx context.Context, state amqp.Queue, lookErr error) {
	mayBeUnused := lookErr == nil && state.Consumers == 0 || errors.Is(lookErr, errHidden)
	if !mayBeUnused || g.isClassic(ctx) {
		return
	}

	err := g.link.visit(ctx, g.queue)
	if err == nil || ctx.Err() != nil {
		g.failures = 0
		return
	}

	g.failures++
	if g.failures == 2 { // the first failure may only have found an idle connection closed
		g.link.owner.config.Logger.WarnContext(ctx, "cannot keep the queue in use while it has no consumer, so an expires "+
			"policy would delete it with its messages: remove such a policy", "queue", g.queue, "err", err)
	}
}

// isClassic reports whether the queue is known to be a classic queue.
func (g *expiryGuard) isClassic(ctx context.Context) bool {
	if g.declared == nil {
		read, err := g.link.readDeclaration(ctx, g.queue)
		if err != nil {
			return false
		}
		g.declared = &read
	}

	return !g.declared.mayBeQuorum() && !g.declared.partial
}

// visit makes the broker count a queue as used.
func (l *link) visit(ctx context.Context, queue string) error {
	conn, err := l.get(ctx)
	if err != nil {
		return err
	}

	switch major := majorOf(conn.Properties["version"]); {
	case major >= 4:
		return l.visits.visit(ctx, l, queue)
	case major == 3:
		return l.visitWithoutCredit(ctx, queue)
	}

	return errors.New("the broker is not RabbitMQ 3 or later")
}

// visitWithoutCredit uses the argument with which RabbitMQ 3 serves its plugin for AMQP 1.0. RabbitMQ 4 ignores it.
func (l *link) visitWithoutCredit(ctx context.Context, queue string) error {
	ctx, cancel := context.WithTimeout(ctx, overdue)
	defer cancel()

	noCredit := amqp.Table{"x-credit": amqp.Table{"credit": int64(0), "drain": false}}

	return l.onChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		_, err := ch.Consume(queue, "", false, false, false, false, noCredit)
		return err
	})
}

// sharedVisitor is the one connection on which the suspended consumers of a link visit their queues. It opens at the
// first visit, and closes with the last suspension.
type sharedVisitor struct {
	mu      sync.Mutex
	users   int
	visitor *amqpdial.Visitor
}

func (s *sharedVisitor) join() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.users++
}

func (s *sharedVisitor) leave() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.users--
	if s.users == 0 {
		s.disconnect()
	}
}

func (s *sharedVisitor) disconnect() {
	if s.visitor != nil {
		s.visitor.Close()
		s.visitor = nil
	}
}

func (s *sharedVisitor) visit(ctx context.Context, l *link, queue string) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	if err := s.connect(ctx, l); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, overdue)
	defer cancel()
	err := s.visitor.Visit(ctx, queue)
	if err != nil {
		s.disconnect()
	}

	return err
}

func (s *sharedVisitor) connect(ctx context.Context, l *link) error {
	if s.visitor != nil || ctx.Err() != nil {
		return ctx.Err()
	}

	user, err := l.owner.credentials(ctx)
	if err != nil {
		return err
	}
	s.visitor, err = l.dialer.DialVisitor(ctx, user)

	return err
}
