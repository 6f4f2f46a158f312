package inbox

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// probe implements inboxlink.Prober. It inserts no claim, because the user's Begin hook may need a message.
func (b *Inbox) probe(ctx context.Context, consumer string, write bool) error {
	if b.planOf(consumer).registered {
		if _, err := b.mode(ctx, consumer); err != nil || !write {
			return err
		}
	}
	return b.onlyOutage(b.touch(ctx, consumer))
}

// touch writes the heartbeat of a consumer. Before the consumer is registered, it reads its row instead: middleware
// registers its consumer with the first message.
func (b *Inbox) touch(ctx context.Context, consumer string) error {
	if !b.planOf(consumer).registered {
		_, _, err := b.store.Consumer(ctx, consumer)
		return err
	}

	for _, heartbeat := range b.registry.processes() {
		if heartbeat.Consumer == consumer {
			return b.store.Report(ctx, heartbeat)
		}
	}
	return nil
}

// onlyOutage returns err if the database accepts no work. Claims may succeed after other errors, such as a missing grant.
func (b *Inbox) onlyOutage(err error) error {
	if err == nil || b.class(err) != driver.Down {
		return nil
	}
	return &Error{Op: "probe the database", Class: driver.Down, Err: err}
}

// awaitDatabase implements inboxlink.DatabaseWaiter.
//
// A full pool looks the same whether its connections serve slow handlers or hang on a silent server. But handlers
// give their connections back by Config.Deadline, so behind a full pool only a longer wait proves an outage.
func (b *Inbox) awaitDatabase(ctx context.Context, consumer string, patience time.Duration) error {
	tryLimit := patience / 2 // after a failover, the first try may hang on the former server
	gauge, hasPool := b.store.(sqldb.PoolGauge)
	switch {
	case b.lost.Load(): // otherwise a message would wait anew in each queue that it passes through
		patience = min(patience, sqldb.ReplyTimeout)
		tryLimit = patience
	case hasPool && gauge.PoolIsFull():
		patience = max(patience, b.config.Deadline+sqldb.ReplyTimeout)
		tryLimit = patience // a further try would lose its place among those who wait for a connection
	}

	end := time.Now().Add(patience)
	for {
		err := b.touchWithin(ctx, consumer, tryLimit)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err == nil || !time.Now().Before(end) {
			b.lost.Store(err != nil)
			return err
		}
		if err := pause(ctx, min(time.Second, time.Until(end))); err != nil {
			return err
		}
	}
}

// touchWithin returns an error if the database accepts no work, or has not answered within limit.
func (b *Inbox) touchWithin(ctx context.Context, consumer string, limit time.Duration) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	err := b.touch(limited, consumer)
	if err != nil && limited.Err() != nil {
		return &Error{Op: "probe the database", Class: driver.Down, Err: fmt.Errorf("no answer within %s", limit)}
	}
	return b.onlyOutage(err)
}
