package redial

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
	FirstWait   = 100 * time.Millisecond
	LongestWait = 3 * time.Second
)

// Conn is a pointer to a connection.
type Conn interface {
	comparable
	// Ended ends with the connection, and has the cause.
	Ended() context.Context
	Close()
}

// Link keeps a connection, from its first use until the transport is closed.
type Link[C Conn] struct {
	closing context.Context
	dial    func(context.Context) (C, error)
	fault   Fault
	start   sync.Once
	running sync.WaitGroup

	mu    sync.Mutex
	conn  C             // of the last try
	err   error         // why that try failed
	tried chan struct{} // closed after the next try
}

// NewLink does not connect yet. closing ends when the transport is closed.
func NewLink[C Conn](closing context.Context, fault Fault, dial func(context.Context) (C, error)) *Link[C] {
	return &Link[C]{closing: closing, dial: dial, fault: fault, tried: make(chan struct{})}
}

// Get returns the connection. If there is none, it waits for one try. Its errors are broker.NotSent.
func (l *Link[C]) Get(ctx context.Context) (C, error) {
	l.start.Do(func() { l.running.Go(l.keep) })

	var none C
	c, tried, _ := l.state()
	if c == none || c.Ended().Err() != nil {
		select {
		case <-tried:
		case <-ctx.Done():
		case <-l.closing.Done():
		}
	}

	c, _, err := l.state()
	switch {
	case l.closing.Err() != nil:
		err = fmt.Errorf("the connection to %s is %w", l.fault.Of.Product, broker.ErrClosed)
	case c != none:
		return c, nil
	case err == nil:
		err = fmt.Errorf("connect to %s: %w", l.fault.Of.Product, context.Cause(ctx))
	}

	return none, broker.NotSent.Errorf("%w", err)
}

// Current returns the connection if it works. It neither waits nor connects.
func (l *Link[C]) Current() (C, bool) {
	var none C
	c, _, _ := l.state()

	return c, c != none && c.Ended().Err() == nil
}

func (l *Link[C]) state() (C, <-chan struct{}, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.conn, l.tried, l.err
}

func (l *Link[C]) keep() {
	for waits := backoff.New(FirstWait, LongestWait); ; {
		conn, err := l.dial(l.closing)
		l.mu.Lock()
		l.conn, l.err = conn, err
		close(l.tried)
		l.tried = make(chan struct{})
		l.mu.Unlock()

		if err == nil {
			l.fault.Recovered()
			waits.Reset()
			select {
			case <-conn.Ended().Done():
			case <-l.closing.Done():
			}
			conn.Close()
			err = context.Cause(conn.Ended())
		}
		if l.closing.Err() != nil {
			return
		}

		l.fault.Set(err)
		if backoff.Sleep(l.closing, waits.Next()) != nil {
			return
		}
	}
}

// Wait returns when the connection is closed. The transport must be closing.
func (l *Link[C]) Wait() {
	l.start.Do(func() {})
	l.running.Wait()
}
