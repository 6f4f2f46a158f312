package activemq

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// The waits between two tries to connect.
const (
	reconnectFirst = 100 * time.Millisecond
	reconnectLimit = 3 * time.Second
)

// link keeps a connection for publishing, from its first use until the Broker is closed.
type link struct {
	broker  *Broker
	fault   fault
	start   sync.Once
	running sync.WaitGroup

	mu     sync.Mutex
	client *client       // of the last try
	err    error         // why that failed
	tried  chan struct{} // closed after the next one
}

func newLink(b *Broker, what string) *link {
	return &link{broker: b, fault: fault{broker: b, what: what}, tried: make(chan struct{})}
}

// get returns the connection. If there is none, it waits for one try. Its errors are broker.NotSent.
func (l *link) get(ctx context.Context) (*client, error) {
	l.start.Do(func() { l.running.Go(l.keep) })

	c, tried, _ := l.state()
	if c == nil || c.Ended().Err() != nil {
		select {
		case <-tried:
		case <-ctx.Done():
		case <-l.broker.closing.Done():
		}
	}

	c, _, err := l.state()
	switch {
	case l.broker.closing.Err() != nil:
		err = fmt.Errorf("the connection to ActiveMQ is %w", broker.ErrClosed)
	case c != nil:
		return c, nil
	case err == nil:
		err = fmt.Errorf("connect to ActiveMQ: %w", context.Cause(ctx))
	}

	return nil, broker.NotSent.Errorf("%w", err)
}

func (l *link) state() (*client, <-chan struct{}, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.client, l.tried, l.err
}

func (l *link) keep() {
	closing := l.broker.closing
	for waits := backoff.New(reconnectFirst, reconnectLimit); ; {
		conn, err := l.broker.dial(closing)
		l.mu.Lock()
		if l.client, l.err = nil, err; err == nil {
			l.client = newClient(conn, l.broker.config.Timeout)
		}
		close(l.tried)
		l.tried = make(chan struct{})
		l.mu.Unlock()

		if err == nil {
			l.fault.recovered()
			waits.Reset()
			select {
			case <-conn.Ended().Done():
			case <-closing.Done():
			}
			conn.Close()
			err = context.Cause(conn.Ended())
		}
		if closing.Err() != nil {
			return
		}

		l.fault.set(err)
		if backoff.Sleep(closing, waits.Next()) != nil {
			return
		}
	}
}

// wait returns when the connection is closed. The Broker must be closing.
func (l *link) wait() {
	l.start.Do(func() {})
	l.running.Wait()
}
