// Package outlet calls a Watermill publisher that may hang, panic, or drop the UUIDs that it knows.
package outlet

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// maxPublishing limits the calls of Publish that run at once, and so the goroutines that a hanging one can keep.
	maxPublishing = 64
	// closeWait limits each of the two waits of Close.
	closeWait = 3 * time.Second
)

// Outlet owns one publisher. It is safe for concurrent use.
type Outlet struct {
	publisher     message.Publisher
	pipeline      broker.TopicsPublisher // nil if the publisher confirms one message at a time
	dropsKnownIDs bool

	lifetime   context.Context // ends at Close
	end        context.CancelFunc
	close      func() error
	publishing chan struct{} // has one entry for each Publish that has not returned
}

// New returns the Outlet of p.
func New(p message.Publisher) *Outlet {
	o := &Outlet{publisher: p, dropsKnownIDs: watermillcheck.DropsKnownIDs(p), publishing: make(chan struct{}, maxPublishing)}
	o.pipeline = pipelineOf(p)
	o.lifetime, o.end = context.WithCancel(context.Background())
	o.close = sync.OnceValue(o.closePublisher)

	return o
}

// Distinct returns event in a form that the broker drops only if it is an exact repetition.
func (o *Outlet) Distinct(topic string, event *message.Message) *message.Message {
	if o.dropsKnownIDs {
		return copyid.Distinct(topic, event)
	}

	return event
}

// Send calls publish with the publisher. It returns when ctx ends, even if publish does not. A panic becomes an error.
func (o *Outlet) Send(ctx context.Context, publish func(message.Publisher) error) error {
	if err := o.admit(ctx); err != nil {
		return broker.NotSent.Errorf("%w", err)
	}

	result := make(chan error, 1)
	go func() {
		defer func() { <-o.publishing }()
		result <- o.protect(publish)
	}()

	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return fmt.Errorf("the Pub/Sub has not answered: %w", context.Cause(ctx))
	}
}

// admit takes a place in o.publishing.
func (o *Outlet) admit(ctx context.Context) error {
	if ctx.Err() == nil && o.lifetime.Err() == nil {
		select {
		case o.publishing <- struct{}{}:
			if o.lifetime.Err() == nil {
				return nil
			}
			<-o.publishing
		case <-ctx.Done():
		case <-o.lifetime.Done():
		}
	}

	if o.lifetime.Err() != nil {
		return broker.ErrClosed
	}

	return context.Cause(ctx)
}

func (o *Outlet) protect(call func(message.Publisher) error) (err error) {
	defer func() {
		if v := recover(); v != nil { // the caller could have recovered it, but not from this goroutine
			err = fmt.Errorf("the publisher panicked: %v", v)
		}
	}()

	return call(o.publisher)
}

// Close closes the publisher once. It lets running publishes end first, because few publishers can be closed during one.
func (o *Outlet) Close() error { return o.close() }

func (o *Outlet) closePublisher() error {
	o.end()

	limit, cancel := context.WithTimeout(context.Background(), closeWait)
	defer cancel()
	for range maxPublishing {
		select {
		case o.publishing <- struct{}{}:
		case <-limit.Done():
		}
	}

	closed := make(chan error, 1)
	go func() { closed <- o.protect(message.Publisher.Close) }()
	select {
	case err := <-closed:
		return err
	case <-time.After(closeWait):
		return fmt.Errorf("the publisher has not closed within %s", closeWait)
	}
}
