package kafka

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const pingEvery = 3 * time.Second

// connection is the client for administration. It ends when no node answers: franz-go would hide the outage.
type connection struct {
	client   *kgo.Client
	ended    context.Context
	end      context.CancelCauseFunc
	watching sync.WaitGroup
}

func (b *Broker) dial(ctx context.Context) (*connection, error) {
	c := &connection{}
	c.ended, c.end = context.WithCancelCause(ctx)

	var err error
	if c.client, err = b.newClient(kgo.WithContext(c.ended)); err != nil {
		c.end(err)
		return nil, err
	}
	if err := c.client.Ping(ctx); err != nil {
		defer c.Close()
		return nil, fmt.Errorf("connect to Kafka: %w", explainConnect(ctx, c.client, err))
	}

	c.watching.Go(func() {
		for backoff.Sleep(c.ended, pingEvery) == nil {
			// The first ping may only find a socket that the node has closed.
			if err := c.client.Ping(c.ended); err != nil && c.client.Ping(c.ended) != nil {
				c.end(fmt.Errorf("no node answers: %w", err))
			}
		}
	})

	return c, nil
}

// Ended implements redial.Conn.
func (c *connection) Ended() context.Context { return c.ended }

// Close implements redial.Conn.
func (c *connection) Close() {
	c.end(broker.ErrClosed)
	c.client.Close()
	c.watching.Wait()
}
