package kafka

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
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

func (b *transport) dial(ctx context.Context) (*connection, error) {
	c := &connection{}
	c.ended, c.end = context.WithCancelCause(ctx)

	err := b.probeSeeds(c)
	if err == nil {
		c.client, err = b.newClient(kgo.WithContext(c.ended))
	}
	if err != nil {
		c.end(err)
		c.watching.Wait()
		return nil, err
	}
	if err := b.logIn(ctx, c.client); err != nil {
		c.Close()
		return nil, err
	}
	if err := reachAdvertised(ctx, c.client); err != nil {
		c.Close()
		return nil, fmt.Errorf("connect to Kafka: no node answers at the address that it advertises: "+
			"if this lasts, correct advertised.listeners (%w)", err)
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

// reachAdvertised returns nil if a node answers at its own address. The hosts of the URL only serve to find the nodes.
func reachAdvertised(ctx context.Context, client *kgo.Client) error {
	nodes := client.DiscoveredBrokers()
	ask := func(ctx context.Context, node int) (kmsg.Response, error) {
		request := kmsg.NewPtrMetadataRequest()
		request.Topics = []kmsg.MetadataRequestTopic{} // nil would ask for all topics

		return nodes[node].Request(ctx, request)
	}
	_, _, err := hostlist.Race[kmsg.Response]{
		Nodes: len(nodes), HeadStart: seedWait, Dial: ask, Close: func(kmsg.Response) {}, Combine: cmp.Or[error],
	}.Run(ctx)

	return err
}

// logIn makes a client's first request.
func (b *transport) logIn(ctx context.Context, client *kgo.Client) error {
	if err := client.Ping(ctx); err != nil {
		return fmt.Errorf("connect to Kafka: %w", b.explainConnect(ctx, client, err))
	}

	return nil
}

// Ended implements redial.Conn.
func (c *connection) Ended() context.Context { return c.ended }

// Close implements redial.Conn.
func (c *connection) Close() {
	c.end(broker.ErrClosed)
	c.client.Close()
	c.watching.Wait()
}
