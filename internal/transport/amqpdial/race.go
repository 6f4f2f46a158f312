package amqpdial

import (
	"context"
	"errors"
	"net"
	"os"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	// headStart is how long a node may take before the next one is tried beside it. A frozen node accepts TCP
	// connections, so only a login shows that it works.
	headStart = time.Second
	// A silent address is tried again, because a load balancer may choose another node. The wait exceeds the 3 s
	// for which RabbitMQ delays the refusal of a login.
	balancerTries = 2
	balancerWait  = 4 * time.Second
)

type dialFunc func(ctx context.Context, target string) (node, error)

type attempt struct {
	node node
	err  error
}

// race dials targets with staggered starts, and returns the first connection. While an attempt hangs, it makes up to
// extra more. dial must return when its context ends.
func race(ctx context.Context, targets []string, extra int, dial dialFunc) (node, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	results := make(chan attempt, len(targets)+extra)
	next := time.NewTimer(0)
	defer next.Stop()

	var failure error
	for started, running := 0, 0; started < len(targets) || running > 0; {
		select {
		case <-next.C:
			go func(target string) {
				n, err := dial(ctx, target)
				results <- attempt{n, err}
			}(targets[started%len(targets)])

			running++
			if started++; started < len(targets) {
				next.Reset(headStart)
			} else if started < cap(results) {
				next.Reset(balancerWait)
			}
		case result := <-results:
			if running--; result.err == nil {
				go closeLosers(results, running)
				return result.node, nil
			}

			if failure == nil || unreachable(failure) && !unreachable(result.err) {
				failure = result.err
			}
			if started < len(targets) {
				next.Reset(0)
			}
		}
	}

	return node{}, failure
}

func closeLosers(results <-chan attempt, n int) {
	for range n {
		if result := <-results; result.err == nil {
			_ = result.node.conn.CloseDeadline(time.Now().Add(headStart))
		}
	}
}

// unreachable reports whether a node gave no answer. The refusal of another node says more.
func unreachable(err error) bool {
	if e, ok := errors.AsType[*net.OpError](err); ok {
		return e.Op == "dial"
	}
	if e, ok := errors.AsType[*amqp.Error](err); ok {
		return e.Code == amqp.FrameError
	}

	_, unknown := errors.AsType[*net.DNSError](err)
	return unknown || errors.Is(err, os.ErrDeadlineExceeded)
}
