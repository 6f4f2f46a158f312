package hostlist

import (
	"context"
	"errors"
	"time"
)

// Race dials nodes with staggered starts. A frozen node accepts TCP connections, so only a login shows that it works.
type Race[C any] struct {
	// Nodes is the number of nodes, and First the index of the node to begin with.
	Nodes, First int
	// HeadStart is how long a node may take before the next node is tried beside it.
	HeadStart time.Duration
	// Repeats is the number of further attempts, RepeatWait apart, while an attempt hangs.
	Repeats    int
	RepeatWait time.Duration
	// Dial must return when its context ends. The connection must outlive that context.
	Dial func(ctx context.Context, node int) (C, error)
	// Close takes each connection that came too late.
	Close func(C)
	// Combine makes one error from the errors of all attempts. Defaults to errors.Join.
	Combine func(...error) error
}

// FailoverHeadStart suits brokers whose nodes may each have their own queues, so that a slow node is worth a wait.
const FailoverHeadStart = 3 * time.Second

type attempt[C any] struct {
	conn C
	node int
	err  error
}

// Run returns the first connection, and the index of its node.
func (r Race[C]) Run(ctx context.Context) (conn C, node int, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	results := make(chan attempt[C], r.Nodes+r.Repeats)
	next := time.NewTimer(0)
	defer next.Stop()

	var errs []error
	for started := 0; started < r.Nodes || len(errs) < started; {
		select {
		case <-next.C:
			node := (r.First + started) % r.Nodes
			go func() {
				conn, err := r.Dial(ctx, node)
				results <- attempt[C]{conn, node, err}
			}()

			started++
			if started < r.Nodes {
				next.Reset(r.HeadStart)
			} else if started < cap(results) {
				next.Reset(r.RepeatWait)
			}
		case result := <-results:
			if result.err == nil {
				go r.closeLosers(results, started-len(errs)-1)
				return result.conn, result.node, nil
			}

			errs = append(errs, result.err)
			if started < r.Nodes {
				next.Reset(0)
			}
		}
	}

	if r.Combine != nil {
		return conn, 0, r.Combine(errs...)
	}

	return conn, 0, errors.Join(errs...)
}

func (r Race[C]) closeLosers(results <-chan attempt[C], running int) {
	for range running {
		if result := <-results; result.err == nil {
			r.Close(result.conn)
		}
	}
}
