// Package pump is the part of a subscriber that no broker changes: the limit on unsettled messages, lanes, delivering a
// nacked message again, and the graceful shutdown. A transport only takes messages from its broker, and acknowledges.
package pump

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Source begins to read a topic or queue; starting ends with the StartTimeout. The subscriber then calls run, which
// pushes messages until feed.Stopping ends, and returns when all of them are done and the broker is released.
type Source func(starting context.Context, name string, feed *Feed) (run func(), err error)

// Subscriber is a message.Subscriber as broker.Broker describes it.
type Subscriber struct {
	config broker.SubscriberConfig
	source Source
	logger *slog.Logger

	stopDelay time.Duration // see DelayStops

	mu      sync.Mutex // no subscription begins while Close waits for them
	closing context.Context
	close   context.CancelFunc
	running sync.WaitGroup

	handlers  map[string]Handler // by topic; mu guards it
	abandoned atomic.Int64
	feeds     sync.Map // the topic of each running *Feed
}

// New returns a subscriber that also stops when parent ends.
func New(parent context.Context, c broker.SubscriberConfig, logger *slog.Logger, source Source) *Subscriber {
	c.Concurrency = max(1, c.Concurrency)
	c.StartTimeout = cmp.Or(c.StartTimeout, 30*time.Second)
	c.CloseTimeout = cmp.Or(c.CloseTimeout, 25*time.Second)

	s := &Subscriber{config: c, source: source, logger: logger, handlers: make(map[string]Handler)}
	s.closing, s.close = context.WithCancel(parent)

	return s
}

// Subscribe implements message.Subscriber.
func (s *Subscriber) Subscribe(ctx context.Context, name string) (<-chan *message.Message, error) {
	s.mu.Lock()
	if s.closing.Err() != nil {
		s.mu.Unlock()
		return nil, fmt.Errorf("subscribe to %q: %w", name, broker.ErrClosed)
	}
	s.running.Add(1)
	handler := s.handlers[name]
	s.mu.Unlock()

	stopping, stop := context.WithCancel(ctx)
	unlink := context.AfterFunc(s.closing, stop)
	feed := s.feedUntil(stopping, handler)
	s.feeds.Store(feed, name)
	end := func() {
		stop()
		unlink()
		feed.wait()
		s.feeds.Delete(feed)
		s.abandoned.Add(feed.abandoned)
		s.running.Done()
	}

	starting, cancel := context.WithTimeout(stopping, s.config.StartTimeout)
	defer cancel()
	run, err := s.source(starting, name, feed)
	if err != nil {
		end()
		return nil, fmt.Errorf("subscribe to %q: %w", name, err)
	}

	go func() {
		defer end()
		run()
	}()

	return feed.out, nil
}

// Close implements message.Subscriber.
func (s *Subscriber) Close() error {
	s.mu.Lock()
	s.close()
	s.mu.Unlock()
	s.running.Wait()

	return nil
}
