package artemis

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"
)

// groupBuckets bounds what the broker remembers about a queue's groups. It hashes each group to a bucket, and gives a
// bucket to one consumer until that consumer leaves. The unusual number marks the queues that Sekali has created.
const groupBuckets = 1021

// rebalanceEvery is how long one of several consumers keeps its buckets. A quick restart of another consumer does not
// show in their count. The broker's own group-rebalance is no option: Artemis 2.31 forgets at a restart that it must
// pause for it, and then reorders groups.
const rebalanceEvery = 10 * time.Minute

const withoutBuckets = "stop its consumers, and set the queue's group-buckets to -1 on the broker"

// wantsBuckets is false if the operator has chosen a number. It is also false for a queue that selectors share, where
// the owner of a bucket would block the groups that match another selector.
func (b *transport) wantsBuckets(ctx context.Context, m *manager, s source) (bool, error) {
	if s.selector != "" || b.selected.Has(s.name) {
		return false, nil
	}

	settings, err := m.addressSettings(ctx, s.address)
	if errors.Is(err, errNoManage) {
		return false, nil
	}

	return settings.GroupBuckets < 0, err
}

func (q queueInfo) usesBuckets() bool { return q.GroupBuckets > 0 && !q.Exclusive }

// checkSelector warns of a selector on a queue that was created for a single application.
func (n *session) checkSelector() {
	if n.selector != "" && n.info.usesBuckets() {
		if n.warned.First("selector") {
			n.broker.config.Logger.Warn("with a selector, message groups can get stuck in this queue: "+withoutBuckets,
				"queue", n.name)
		}
	}
}

// noteGroup takes the JMSXGroupSeq of a message that has a group.
func (n *session) noteGroup(sequence *uint32) {
	if !n.info.usesBuckets() {
		return
	}

	n.holdsBuckets.Store(n.info.GroupBuckets == groupBuckets)
	if sequence != nil && *sequence == math.MaxUint32 {
		if n.warned.First("closed groups") {
			n.broker.config.Logger.Warn("a producer closes groups with a JMSXGroupSeq of -1, which can reorder other groups "+
				"among several instances: "+withoutBuckets, "queue", n.name)
		}
	}
}

// creditBalance counts the messages that a session holds or may still get. A link that closes at zero frees its
// buckets and returns no message, so nothing can be overtaken.
type creditBalance struct {
	mu      sync.Mutex
	open    int64
	runsOut bool
}

// add reports whether the credit may be issued.
func (c *creditBalance) add(credit uint32) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	if !c.runsOut {
		c.open += int64(credit)
	}

	return !c.runsOut
}

// runOut refuses all further credit.
func (c *creditBalance) runOut() {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.runsOut = true
}

// settle counts a finished message, after any credit that replaces it.
func (c *creditBalance) settle() (wasLast bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.open--

	return c.runsOut && c.open == 0
}
