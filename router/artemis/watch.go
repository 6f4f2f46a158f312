package artemis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// standstill is a queue that has had messages, no consumer and no progress since some time.
type standstill struct {
	since time.Time
	acked int64
	// reported says that it has outlasted the node's redistribution-delay.
	reported bool
}

// watch looks at the queue on all nodes until the session ends: for messages that no consumer reads, for its deletion, and
// for consumers that have joined.
func (n *session) watch(ctx context.Context) {
	began := time.Now()
	consumers := n.info.Consumers
	var stills map[nodeName]standstill

	for backoff.Sleep(ctx, n.broker.config.Timeout/3) == nil {
		if len(n.broker.nodes) == 1 && !n.holdsBuckets.Load() {
			continue
		}
		all, err := n.broker.survey(ctx, n.address)
		if err != nil || ctx.Err() != nil {
			continue
		}

		var others []nodeQueues
		for _, on := range all {
			q, exists := n.among(on.queues)
			switch {
			case on.node.mayBe(n.node):
				unbalanced := q.Consumers > consumers || q.Consumers > 1 && time.Since(began) > rebalanceEvery
				if unbalanced && n.holdsBuckets.Load() {
					n.credit.runOut()
				}
				consumers = q.Consumers
			case exists:
				others = append(others, on)
			default:
				last, visited := n.visits.take(on.node)
				if visited && (!last.expendable || last.node.id != on.node.id) {
					n.reportLoss()
				}
			}
		}
		stills = n.reportUnread(ctx, others, stills)
	}
}

// reportUnread compares the other nodes with the last look. It goes by what moves, because a redistribution-delay
// does nothing outside a cluster, or with some kinds of load balancing.
func (n *session) reportUnread(
	ctx context.Context, others []nodeQueues, before map[nodeName]standstill,
) map[nodeName]standstill {
	now := make(map[nodeName]standstill)
	var unread []error
	for _, on := range others {
		q, _ := n.among(on.queues)
		if q.Consumers > 0 || q.due() == 0 {
			continue
		}
		still, known := before[on.node]
		if !known || still.acked != q.Acked {
			now[on.node] = standstill{since: time.Now(), acked: q.Acked}
			continue
		}

		why := fmt.Errorf("no consumer reads %s on the node %s: %s",
			advice.Plural(q.due(), "message"), on.node.address, history.UnreadNodeFix)
		if !still.reported {
			settings, _ := on.conn.manager.addressSettings(ctx, n.address) // the default is no redistribution
			still.reported = time.Since(still.since).Milliseconds() > settings.RedistributionDelay
			if still.reported {
				n.broker.config.Logger.Warn("an active node of Artemis is not read", "queue", n.name, "err", why)
			}
		}
		if still.reported {
			unread = append(unread, why)
		}
		now[on.node] = still
	}

	undecided := len(unread) == 0 && len(now) > 0 && before == nil // the last session's report stands
	if !undecided {
		history.SetUnreadNode(&n.broker.leftovers, n.name, errors.Join(unread...))
	}

	return now
}
