package rabbit

import (
	"errors"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// What became of a message that could not be published. Every error of a publish wraps
// exactly one of these, or ErrClosed together with ErrNotSent or ErrUnknown.
var (
	// ErrUnroutable: no queue is bound for the message. It is in no queue.
	ErrUnroutable = newNoRoute("no queue is bound for it, so the broker returned the message")
	// ErrRefused: the broker refused the message, because a queue is full, a permission is
	// missing, or a property is not allowed. At least one queue does not have it.
	ErrRefused = broker.Refused.Errorf("the broker refused the message")
	// ErrNoExchange: the exchange does not exist.
	ErrNoExchange = newNoRoute("the exchange does not exist")
	// ErrTooLarge: headers, properties, a name or the body are larger than the broker allows.
	ErrTooLarge = broker.Refused.Errorf("larger than the broker allows")
	// ErrBadHeader: a header has a type that AMQP cannot carry without loss. Nothing was sent.
	ErrBadHeader = broker.Refused.Errorf("header cannot be sent")
	// ErrNotSent: the message was not sent, because there was no connection within the
	// timeout, the broker accepted no messages, or the connection broke at an earlier message of
	// the call. A second publish makes no copy.
	ErrNotSent = broker.NotSent.Errorf("not sent")
	// ErrUnknown: the message was sent and not confirmed, because the connection broke or the
	// timeout was over. A second publish may make a copy, which an idempotent consumer skips.
	ErrUnknown = broker.Unknown.Errorf("sent, but not confirmed: it may be in its queues")
	// ErrClosed: the publisher, subscriber or connection was closed.
	ErrClosed = broker.ErrClosed
)

// ErrNoQueue means that a queue does not exist.
var ErrNoQueue = newNoRoute("the queue does not exist")

// noRouteError is a broker.ErrNoRoute in other words.
type noRouteError struct{ text string }

func newNoRoute(text string) error { return &noRouteError{text} }

func (e *noRouteError) Error() string { return e.text }
func (e *noRouteError) Unwrap() error { return broker.ErrNoRoute }

// orDeclared is the advice where a Topology applies.
const orDeclared = "create it, or have it declared: in a service remove NoDeclare, and elsewhere set Topology"

// errRetry: the message did not reach the broker, because the channel had died. The next
// channel gets it, so this error never leaves the package.
var errRetry = errors.New("the channel died before the message was sent")
