package intake

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Subscription is one call of a Watermill subscriber's Subscribe.
type Subscription struct {
	// Context is the argument for Subscribe. It outlives the feed, so that the acks of running handlers count.
	Context context.Context
	// Cancel ends Context.
	Cancel context.CancelFunc
	// Messages is the result of Subscribe.
	Messages <-chan *message.Message
	// Unreadable has further messages of the subscription, which must be settled in the same way. It may be nil.
	Unreadable <-chan *message.Message
	// StockAMQP says that the subscriber is watermill-amqp's, see watermillcheck.RejectPhantom.
	StockAMQP bool

	unsettled sync.WaitGroup
	acks      pendingAcks
}

// NewSubscription returns a Subscription without Messages, whose Context has the values of ctx.
func NewSubscription(ctx context.Context) *Subscription {
	s := &Subscription{}
	s.Context, s.Cancel = context.WithCancel(context.WithoutCancel(ctx))

	return s
}

// release nacks a message when the subscription ends. An earlier nack would only bring it here again.
func (s *Subscription) release(msg *message.Message) {
	context.AfterFunc(s.Context, func() { msg.Nack() })
}

// Settle waits for the messages that a Reader has taken, and for their acks. Call it after Read has returned.
func (s *Subscription) Settle() {
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.unsettled.Wait()
		s.acks.wait()
	}()

	s.Drain(done)
	<-done
}

// Drain takes what still comes, until done or Messages is closed. These messages return to the Pub/Sub at Cancel.
// Some subscribers cannot close while a send waits on their channel.
func (s *Subscription) Drain(done <-chan struct{}) {
	for {
		select {
		case msg, open := <-s.Messages:
			if !open {
				return
			}
			s.release(msg)
		case <-done:
			return
		}
	}
}

// closeWait limits each of the two waits of Close.
const closeWait = 3 * time.Second

// Close calls closeSubscribers, which may hang, and then cancels their subscriptions. In the other order, watermill-sql
// would roll back the acks of its batch.
func Close(closeSubscribers func(), logger *slog.Logger, subscriptions ...*Subscription) {
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		closeSubscribers()
	}()

	Await(closed, closeWait)
	for _, s := range subscriptions {
		s.Cancel()
	}
	if !Await(closed, closeWait) {
		logger.Warn("a subscriber does not close, so its last messages may come again")
	}
}

// Await reports whether done was closed in time.
func Await(done <-chan struct{}, limit time.Duration) bool {
	select {
	case <-done:
		return true
	case <-time.After(limit):
		return false
	}
}
