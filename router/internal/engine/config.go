package engine

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Config is converted from router.Config, which explains the fields.
type Config struct {
	Topics          rabbit.Topics
	Topology        *rabbit.Topology
	Concurrency     int
	Prefetch        int
	OrderBy         func(msg *message.Message) string
	StartTimeout    time.Duration
	CloseTimeout    time.Duration
	Outbox          middleware.Outbox
	Calls           *calls.Ledger
	CallConcurrency int
	Stack           middleware.StackConfig
	Connection      rabbit.ConnectionConfig
	PassDeadLetters bool
	Logger          *slog.Logger
}

func (c Config) withDefaults(b *inbox.Inbox) (Config, error) {
	var err error
	if c.Concurrency < 0 || c.CallConcurrency < 0 || c.StartTimeout < 0 || c.CloseTimeout < 0 {
		err = fmt.Errorf("Concurrency is %d, CallConcurrency %d, StartTimeout %s, CloseTimeout %s: must not be negative",
			c.Concurrency, c.CallConcurrency, c.StartTimeout, c.CloseTimeout)
	}
	c.Concurrency = cmp.Or(c.Concurrency, 1)
	c.CallConcurrency = cmp.Or(c.CallConcurrency, 100)
	c.StartTimeout = cmp.Or(c.StartTimeout, 30*time.Second)
	c.CloseTimeout = cmp.Or(c.CloseTimeout, DefaultCloseTimeout)
	c.Logger = secret.Logger(c.Logger)
	c.Stack.Logger = cmp.Or(c.Stack.Logger, c.Logger)
	if c.Outbox == nil {
		c.Outbox = c.Stack.Outbox
	}
	c.Stack.Outbox = c.Outbox

	if b == nil {
		err = errors.Join(err, errors.New("inbox is nil: open one first, for instance with pginbox.Open"))
	} else if n := b.MaxConnections(); n > 0 && n < c.Concurrency {
		c.Logger.Warn("concurrency lowered to the connections of the pool: "+
			"for more, raise db.SetMaxOpenConns and db.SetMaxIdleConns, or MaxConns of a pgxpool",
			"concurrency", c.Concurrency, "connections", n, "effective", n)
		c.Concurrency = n
	}
	return c, err
}
