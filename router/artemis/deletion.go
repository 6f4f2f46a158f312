package artemis

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// visit is a subscription's last session on a node.
type visit struct {
	node  nodeName
	began time.Time
	// expendable says that the broker removes the queue when it is empty, and that this loses nothing.
	expendable bool
}

// visits are the nodes on which a subscription's queue must exist. The caller of take judges the queue's
// absence, so a deletion is reported once.
type visits struct {
	mu  sync.Mutex
	all []visit
}

func (v *visits) add(latest visit) {
	v.mu.Lock()
	defer v.mu.Unlock()

	v.all = slices.DeleteFunc(v.all, func(old visit) bool { return old.node.mayBe(latest.node) })
	v.all = append(v.all, latest)
}

func (v *visits) take(node nodeName) (visit, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()

	i := slices.IndexFunc(v.all, func(old visit) bool { return old.node.mayBe(node) })
	if i < 0 {
		return visit{}, false
	}
	found := v.all[i]
	v.all = slices.Delete(v.all, i, i+1)

	return found, true
}

// expendable is false for a topic's queue, which misses events while it does not exist.
func (q queueInfo) expendable() bool {
	return q.AutoDelete && q.Durable && q.Routing == anycast && q.Name == q.Address
}

// noteVisit records that the queue exists on the session's node.
func (n *session) noteVisit(ctx context.Context) {
	n.node = nodeName{address: n.conn.address}
	if len(n.broker.nodes) > 1 || n.info.expendable() {
		n.node, _ = n.broker.identify(ctx, n.conn) // without an ID, every absence is reported
	}
	n.visits.add(visit{node: n.node, began: time.Now(), expendable: n.info.expendable()})

	if !n.previous.mayBe(n.node) {
		n.broker.config.Logger.Warn("the queue is now read on another active node of Artemis: the messages of the former "+
			"node come only when it is back, in a cluster with a redistribution-delay of 0 or more",
			"queue", n.name, "node", n.node.address, "former", n.previous.address)
	}
	n.previous = n.node
}

// judgeAbsence reports a loss if a new connection has not found the queue on a node that had it.
func (s *subscription) judgeAbsence(ctx context.Context, c *connection, found lookup, attachErr error) {
	isAbsent := found.created || errors.Is(attachErr, errNoQueue)
	if !isAbsent || s.previous.address == "" {
		return
	}

	node, _ := s.broker.identify(ctx, c) // without an ID, every absence is reported
	last, visited := s.visits.take(node)
	if !visited {
		return
	}

	keptItsData := node.id != "" && node.id == last.node.id
	if last.expendable && keptItsData && !s.leftMessages && c.startedAfter(ctx, last) {
		s.broker.config.Logger.Info("Artemis has removed the empty queue at its start", "queue", s.name)
		return
	}
	s.reportLoss()
}

// startedAfter reports whether the node is known to have started since a visit.
func (c *connection) startedAfter(ctx context.Context, v visit) bool {
	var uptime int64
	err := c.manager.call(ctx, &uptime, "broker", "getUptimeMillis")

	return err == nil && uptime < time.Since(v.began).Milliseconds()
}

// reportLoss tells operators that the queue of a topic was deleted.
func (s *subscription) reportLoss() {
	history.ReportDeleted(&s.broker.leftovers, s.broker.config.Logger, s.name)
}
