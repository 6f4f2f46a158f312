package mill

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/stall"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

var _ port.OutageReporter = (*Broker)(nil)

// connections watches the application's subscribers and publishers. The zero value has none.
type connections struct {
	mu  sync.Mutex
	all []*connection
}

type connection struct {
	owner  string
	isLost func() bool
	since  time.Time // of the first look that found it lost; zero while it is connected
}

func (c *connections) add(owner string, isLost func() bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all = append(c.all, &connection{owner: owner, isLost: isLost})
}

// outage names the first connection that each call has found lost for stall.After.
func (c *connections) outage(now time.Time) (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, conn := range c.all {
		switch lasted := now.Sub(conn.since); {
		case !conn.isLost():
			conn.since = time.Time{}
		case conn.since.IsZero():
			conn.since = now
		case lasted >= stall.After && err == nil:
			err = fmt.Errorf("%s has had no broker for %s: see its log", conn.owner, lasted.Round(time.Second))
		}
	}

	return err
}

// Outage implements port.OutageReporter.
func (b *Broker) Outage() error {
	now := time.Now()
	return cmp.Or(b.subscribers.outage(now), b.host.Publishers.connections.outage(now))
}
