package amqpdial

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/transport/hostlist"
)

const (
	// headStart is how long a node may take before the next one is tried beside it.
	headStart = time.Second
	// A silent address is tried again, because a load balancer may choose another node. The wait exceeds the 3 s
	// for which RabbitMQ delays the refusal of a login.
	balancerTries = 2
	balancerWait  = 4 * time.Second
)

type dialFunc func(ctx context.Context, target string) (node, error)

// race dials targets with staggered starts, and returns the first connection. While an attempt hangs, it makes up to
// extra more. dial must return when its context ends.
func race(ctx context.Context, targets []string, extra int, dial dialFunc) (node, error) {
	won, _, err := hostlist.Race[node]{
		Nodes: len(targets), HeadStart: headStart, Repeats: extra, RepeatWait: balancerWait,
		Dial:    func(ctx context.Context, i int) (node, error) { return dial(ctx, targets[i]) },
		Close:   func(n node) { _ = n.conn.CloseDeadline(time.Now().Add(headStart)) },
		Combine: firstRefusal,
	}.Run(ctx)

	return won, err
}

// firstRefusal returns the first error if no node has answered.
func firstRefusal(errs ...error) error {
	for _, err := range errs {
		if !unreachable(err) {
			return err
		}
	}

	return cmp.Or(errs...)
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
