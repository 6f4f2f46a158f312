package rabbit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// upkeepEvery is how often a link looks for what its consumers need.
const upkeepEvery = 8 * time.Second

// upkeep notices queues, exchanges and bindings that are deleted while consumers run. It declares those of a Topology
// again, and keeps the others for Ready.
type upkeep struct {
	link  *link
	start sync.Once

	mu        sync.Mutex
	consumers []*needs
	missing   error
}

// add watches the needs of a consumer until it ends.
func (u *upkeep) add(n *needs) {
	u.mu.Lock()
	u.consumers = append(u.consumers, n)
	u.mu.Unlock()

	context.AfterFunc(n.until, func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		u.consumers = slices.DeleteFunc(u.consumers, func(other *needs) bool { return other == n })
	})
	u.start.Do(func() { go u.run() })
}

func (u *upkeep) running() []*needs {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Clone(u.consumers)
}

// fault returns what was missing at the last check.
func (u *upkeep) fault() error {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.missing
}

func (u *upkeep) run() {
	for backoff.Sleep(u.link.ctx, upkeepEvery) == nil {
		if !u.link.open() {
			continue
		}
		conn, err := u.link.get(u.link.ctx)
		if err != nil {
			continue
		}

		missing := u.check(conn)
		if missing != nil && u.fault() == nil {
			u.link.owner.config.Logger.Error("consumers need what is missing on the broker", "err", missing)
		}

		u.mu.Lock()
		u.missing = missing
		u.mu.Unlock()
	}
}

// check repairs what it may, and returns what is still missing.
func (u *upkeep) check(conn *amqp.Connection) error {
	in := &inspection{conn: conn, present: make(map[string]bool)}
	defer in.close()

	var errs []error
	for _, n := range u.running() {
		if n.declare != nil {
			if name := n.deleted(in); name != "" {
				errs = append(errs, u.repair(n.until, n, name))
			}
			continue
		}

		for _, b := range n.bindings {
			if in.notFound(func(ch *amqp.Channel) error { return lookForExchange(ch, b.Exchange) }) {
				errs = append(errs, fmt.Errorf("exchange %q was deleted: create it again, and bind %q to it", b.Exchange, n.queue))
			}
		}
	}

	return errors.Join(errs...)
}

// repair declares all that a consumer needs, because name was deleted.
func (u *upkeep) repair(ctx context.Context, n *needs, name string) error {
	ctx, cancel := context.WithTimeout(ctx, port.BindingTimeout(repairTimeout, len(n.bindings)))
	defer cancel()

	if err := n.declare(ctx); err != nil {
		if n.until.Err() != nil {
			return nil
		}
		return fmt.Errorf("%q was deleted, and cannot be declared again: %w", name, err)
	}

	u.link.owner.config.Logger.Warn("a queue or exchange was deleted, and is declared again", "name", name, "queue", n.queue)
	return nil
}
