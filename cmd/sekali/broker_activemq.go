package main

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

func (a *app) activeMQ(b *broker, list string) error {
	log := &muted{Handler: a.logger().Handler()}
	mq, err := activemq.New(list, activemq.Config{
		PubSub: a.virtualTopics, Timeout: max(b.timeout, 100*time.Millisecond), Logger: slog.New(log),
	})
	if err != nil {
		return usagef("%s: %s", b.from, errors.Unwrap(err)) // without the name of the Go function
	}
	a.opened = append(a.opened, mq)

	b.address = hostsOf(list)
	b.port, _ = transport.As[countingBroker](mq)
	b.probe = func(ctx context.Context) error {
		if _, err := b.port.Count(ctx, "sekali"); transport.ResultOf(err) == transport.NotSent { // any answer will do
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
