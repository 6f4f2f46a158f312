package health

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
)

// RetiredConsumer has no handler any more, and keeps its claims.
type RetiredConsumer struct {
	Database string    `json:"inbox"`
	Consumer string    `json:"retired"`
	Since    time.Time `json:"since"`
}

// rebuildTakes is how long after a move of its positions a consumer's lag is taken for a rebuild.
const rebuildTakes = 7 * 24 * time.Hour

// dropRetired removes the rows of retired consumers for which nothing waits.
func (h *Health) dropRetired() {
	h.Queues = slices.DeleteFunc(slices.Clone(h.Queues), func(q queues.Queue) bool {
		unstorable := q.Broker != nil && len(q.Broker.UnstorableIn) > 0
		return q.State == dlq.Retired && h.abandoned(q) == 0 && q.Dead() == 0 && !unstorable
	})
}

// abandoned counts the messages of a retired consumer that no other reader of its queue will take.
func (h Health) abandoned(q queues.Queue) int64 {
	n := q.Retries.Count + q.Retries.Pending + q.Retries.Behind + q.Stored.Ready
	switch {
	case q.Broker == nil:
	case h.hasSuccessor(q):
		n -= int64(q.Broker.Retrying)
	case q.Broker.Consumers == 0:
		n += int64(q.Broker.Waiting + q.Broker.Scheduled)
	}

	return n
}

// hasSuccessor reports whether a consumer that is not retired has the same queue.
func (h Health) hasSuccessor(q queues.Queue) bool {
	return slices.ContainsFunc(h.Queues, func(o queues.Queue) bool {
		other := o.Inbox != q.Inbox || o.Consumer != q.Consumer
		return other && o.Queue == q.Queue && o.Consumer != "" && o.State != dlq.Retired
	})
}

// AbandonedAdvice says what to do about the messages of a retired consumer. It is empty if there are none.
func (h Health) AbandonedAdvice(q queues.Queue) advice.Text {
	if q.State != dlq.Retired || h.abandoned(q) == 0 {
		return nil
	}

	fix := "deploy its handler again"
	if q.Broker != nil && q.Broker.Waiting+q.Broker.Scheduled > 0 {
		fix = "delete its queue on the broker if they are not needed, or " + fix
	}

	return advice.Textf("the consumer is retired, so nothing handles its %s: %s", advice.Plural(h.abandoned(q), "message"), fix)
}

func (h Health) addAbandoned(p *problem.List) {
	for _, q := range h.Queues {
		if text := h.AbandonedAdvice(q); text != nil {
			p.Addf(q.Problem(problem.InConsumer, problem.KindUnread), "%s: %s", q.Label(), text)
		}
	}
}

// offerRetirements marks the consumers of a database whose handlers may have been removed.
func (h *Health) offerRetirements(ctx context.Context, d system.Database) {
	if d.Inbox == nil || slices.ContainsFunc(h.Recovering, func(r Recovering) bool { return r.Database == d.Name }) {
		return
	}

	for _, rows := range [][]queues.Queue{h.Queues, h.Endpoints} {
		for i, q := range rows {
			if q.Inbox == d.Name {
				rows[i].MayRetire = h.looksRemoved(q) && !h.mayRebuild(ctx, d, q)
				rows[i].MayBeRenamed = rows[i].MayRetire && h.hasRunningSibling(q)
			}
		}
	}
}

// looksRemoved reports that a consumer is a problem because no instance runs it, and that no other cause is known.
func (h Health) looksRemoved(q queues.Queue) bool {
	down := q.Consumer != "" && q.Down() && q.State != Unused && q.Processes == 0
	connected := q.Broker != nil && q.Broker.Consumers > 0 && !h.hasSuccessor(q)
	crashes := slices.ContainsFunc(h.Restarts, func(r Restarts) bool { return r.Database == q.Inbox && r.Service == q.Service })

	return down && !connected && !crashes && !q.Diagnosed && q.HandBack == nil && len(q.Stops) == 0
}

// hasRunningSibling reports whether the service of a queue reads another queue.
func (h Health) hasRunningSibling(q queues.Queue) bool {
	return q.Queue != "" && slices.ContainsFunc(h.Queues, func(other queues.Queue) bool {
		return other.Inbox == q.Inbox && other.Service == q.Service && len(other.Instances) > 0
	})
}

// mayRebuild reports whether an operator may have stopped the consumer to move its positions. That begins with a pause.
func (h Health) mayRebuild(ctx context.Context, d system.Database, q queues.Queue) bool {
	if hasPositions(q) && q.State == dlq.PausedByOperator {
		return true
	}

	moved, err := positionsMoved(ctx, d, q)
	waiting, complete := q.Waiting()
	catchesUp := h.At.Sub(moved) < rebuildTakes && (waiting > 0 || !complete)

	return err != nil || moved.After(q.Since) || catchesUp
}

func hasPositions(q queues.Queue) bool {
	return queues.MayHavePositions(q.Queue, queues.TraitsOf(q.Status))
}

// positionsMoved returns when an operator last moved a consumer's positions, as far as the latest actions tell, or zero.
func positionsMoved(ctx context.Context, d system.Database, q queues.Queue) (time.Time, error) {
	if !hasPositions(q) {
		return time.Time{}, nil
	}

	actions, err := private.Of(d.Inbox).Actions(ctx, 0)
	for _, a := range actions {
		if a.Action == audit.ActionSetOffset && a.Consumer == q.Consumer {
			return a.At, nil
		}
	}

	return time.Time{}, err
}
