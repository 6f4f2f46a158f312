package order

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// GroupHeader, "sekali_group", names the group of a message, such as the ID of an order.
	GroupHeader = wire.HeaderGroup
	// NumberHeader, "sekali_number", is its place in the group, from 1. The outbox sets it if it is missing.
	NumberHeader = wire.HeaderNumber
	// StreamHeader, "sekali_stream", makes the outbox count several topics together. Without it, each topic has its own
	// numbers. It is not sent.
	StreamHeader = wire.HeaderStream
	// CounterHeader, "sekali_counter", names the counter that gave NumberHeader. The outbox sets it with the number, and
	// other producers may. A group stops if it gets numbers of two counters.
	CounterHeader = wire.HeaderCounter
)

// Config of an ordered consumer. The zero value reads what the outbox writes.
type Config struct {
	// Group is a key rule, such as "json:/order_id", see inbox.ParseKey. Defaults to GroupHeader.
	Group string
	// Number is a key rule, such as "json:/version". Defaults to NumberHeader.
	Number string
	// FromZero makes 0 the first number of a group, as Axon counts. Defaults to false: the first number is 1, as the
	// outbox counts, and a group that gets a 0 waits.
	FromZero bool
	// MaxHeld limits the held messages of the consumer. Instances see each other's with a short delay. Further early
	// messages wait as delayed retries. Defaults to 100,000.
	MaxHeld int
	// ViaQueue sends each held message back to the queue at its turn, which takes up to a second. Set it if the
	// subscriber puts values of a message into its context. Defaults to false: a held message runs in the
	// delivery of its predecessor, with the values of that context.
	ViaQueue bool
}

// By returns the Order of a consumer. Errors in c are reported when the consumer starts.
func (s *Store) By(c Config) settle.Ordering { return ordering{s, c} }

type ordering struct {
	store  *Store
	config Config
}

const (
	opStart = "start ordering"
	// workTimeout limits the checks at start, and each step outside of a claim.
	workTimeout = 30 * time.Second
)

var errObserve = errors.New("mode Observe handles duplicates, which have no place in an order: use mode Enforce")

// Bind implements settle.Ordering.
func (o ordering) Bind(ctx context.Context, to settle.Ordered) (settle.Sequencer, error) {
	by, err := o.config.rules()
	if o.config.MaxHeld < 0 {
		err = errors.Join(err, fmt.Errorf("MaxHeld is %d: must not be negative", o.config.MaxHeld))
	}
	if o.store == nil {
		err = errors.Join(err, errors.New("the store is nil: open one with order.Open"))
	}
	if err != nil {
		return nil, driver.ConfigErrorf(opStart, "%w", err)
	}

	c := &consumer{Store: o.store, Ordered: to, config: o.config, rules: by, first: 1}
	if c.config.FromZero {
		c.first = 0
	}
	c.config.MaxHeld = cmp.Or(c.config.MaxHeld, 100_000)
	if err := c.prepare(ctx); err != nil {
		return nil, err
	}
	if err := c.record(ctx); err != nil {
		return nil, wrap(opStart, err)
	}

	go c.sweepJob().Run(ctx)
	return c, nil
}
