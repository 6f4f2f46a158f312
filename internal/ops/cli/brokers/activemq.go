package brokers

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

func activeMQ(a *invocation.App, b *Broker, list string) error {
	log := &muted{Handler: a.Logger().Handler()}
	mq, err := activemq.New(list, activemq.Config{
		PubSub: a.VirtualTopics, Timeout: max(b.Timeout, 100*time.Millisecond), Logger: slog.New(log),
	})
	if err != nil {
		return exit.Usagef("%s: %s", b.from, errors.Unwrap(err)) // without the name of the Go function
	}
	a.Opened = append(a.Opened, mq)

	b.Address = HostsOf(list)
	b.Port, _ = transport.As[countingBroker](mq)
	b.Probe = func(ctx context.Context) error {
		if _, err := b.Port.Count(ctx, "sekali"); transport.ResultOf(err) == transport.NotSent { // any answer will do
			return err
		}
		log.heard.Store(true)
		return nil
	}

	return nil
}

// muted drops the warnings of the first connection, whose error ends the command.
type muted struct {
	slog.Handler

	heard atomic.Bool
}

// Enabled implements slog.Handler.
func (m *muted) Enabled(ctx context.Context, level slog.Level) bool {
	return m.heard.Load() && m.Handler.Enabled(ctx, level)
}
