package artemis

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/router/internal/redial"
)

// peerWait is how long the first survey waits for a node that does not answer, as a backup behind a firewall does.
const peerWait = 2 * time.Second

// peers are the connections to all nodes of a URL that has several. They only ask questions. A node that takes no
// connection is no fault, because a backup takes none.
type peers struct {
	links  []*redial.Link[*connection]
	start  sync.Once
	tried  chan struct{}    // closed when each link has tried once, or after peerWait
	warned once.Set[string] // addresses
}

// newPeers does not connect yet.
func (b *transport) newPeers() *peers {
	p := &peers{tried: make(chan struct{})}
	if len(b.nodes) == 1 {
		return p
	}

	unreported := &redial.Faults{Product: "Artemis", Logger: slog.New(slog.DiscardHandler)}
	for _, n := range b.nodes {
		dial := func(ctx context.Context) (*connection, error) {
			c, err := n.connect(ctx, b.config)
			if needsOperator(err) {
				b.warnUnasked(n.address, err)
			}
			return c, err
		}
		p.links = append(p.links, redial.NewLink(b.closing, redial.Fault{Of: unreported}, dial))
	}

	return p
}

func (p *peers) connect(ctx context.Context) {
	defer close(p.tried)
	ctx, cancel := context.WithTimeout(ctx, peerWait)
	defer cancel()

	var tries sync.WaitGroup
	for _, l := range p.links {
		tries.Go(func() { _, _ = l.Get(ctx) })
	}
	tries.Wait()
}

// connected returns the connections that work now.
func (p *peers) connected(ctx context.Context) (all []*connection, err error) {
	p.start.Do(func() { go p.connect(context.WithoutCancel(ctx)) })
	select {
	case <-p.tried:
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	for _, l := range p.links {
		if c, ok := l.Current(); ok {
			all = append(all, c)
		}
	}

	return all, nil
}

func (b *transport) warnUnasked(address string, err error) {
	if b.peers.warned.First(address) {
		b.config.Logger.Warn("a node of Artemis refuses questions, so unread messages can go unnoticed",
			"node", address, "err", err)
	}
}

// nodeName identifies a node. A backup has the ID of its primary, and a node that has lost its data has a new ID.
type nodeName struct {
	address string
	id      string // empty if it is not known
}

// mayBe reports whether both nodes can be expected to have the same queues.
func (n nodeName) mayBe(other nodeName) bool {
	return n.address == other.address || n.id == other.id || n.id == "" || other.id == ""
}

// identify asks each connection once. Without the right for that, the ID stays empty.
func (b *transport) identify(ctx context.Context, c *connection) (nodeName, error) {
	if known := c.name.Load(); known != nil {
		return *known, nil
	}

	name := nodeName{address: c.address}
	switch err := c.manager.call(ctx, &name.id, "broker", "getNodeID"); {
	case err == nil:
	case !errors.Is(err, errNoManage):
		return name, err
	case len(b.nodes) > 1:
		b.warnUnasked(c.address, err)
	}
	c.name.Store(&name)

	return name, nil
}

// nodeQueues are the queues of one address on one active node.
type nodeQueues struct {
	conn   *connection
	node   nodeName
	queues []queueInfo
}

// survey asks each active node of the URL once, however many names it has. The node for events comes first.
func (b *transport) survey(ctx context.Context, address string) ([]nodeQueues, error) {
	shared, err := b.shared.Get(ctx)
	if err != nil {
		return nil, err
	}
	if len(b.nodes) == 1 {
		queues, err := shared.manager.queues(ctx, address)
		return []nodeQueues{{conn: shared, node: nodeName{address: shared.address}, queues: queues}}, err
	}

	others, err := b.peers.connected(ctx)
	if err != nil {
		return nil, err
	}

	var all []nodeQueues
	for _, c := range slices.Insert(others, 0, shared) {
		on := nodeQueues{conn: c}
		on.node, err = b.identify(ctx, c)
		if err == nil {
			if slices.ContainsFunc(all, func(asked nodeQueues) bool { return asked.node.mayBe(on.node) }) {
				continue
			}
			on.queues, err = c.manager.queues(ctx, address)
		}

		switch {
		case err == nil:
			all = append(all, on)
		case c == shared:
			return nil, err
		case errors.Is(err, errNoManage):
			b.warnUnasked(c.address, err)
		case c.ended.Err() == nil:
			return nil, fmt.Errorf("ask Artemis at %s: %w", c.address, err)
		}
	}

	return all, nil
}

// dialFor prefers a node that has letters for a collector, because the broker's dead letters stay on their node.
func (b *transport) dialFor(ctx context.Context, s source) (*connection, error) {
	if s.topic != "" || len(b.nodes) == 1 {
		return b.dial(ctx)
	}

	all, _ := b.survey(ctx, s.address) // without an answer, any node serves
	for _, on := range all {
		if count, err := on.count(ctx, s); err == nil && count.Waiting > 0 {
			i := slices.IndexFunc(b.nodes, func(n node) bool { return n.address == on.node.address })
			return b.nodes[i].connect(ctx, b.config)
		}
	}

	return b.dial(ctx)
}
