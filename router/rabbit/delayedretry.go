package rabbit

import (
	"cmp"
	"context"
)

// From RabbitMQ 4.3 on, a quorum queue can have a delayed retry: it holds a returned message back, and delivers later
// ones meanwhile. Each stop returns the prefetched messages, so such a queue loses its order at every deploy.

// delayedRetryType returns the kind of the queue's delayed retry. Its policy counts before its argument.
func (q *queueInfo) delayedRetryType() string {
	policy, _ := q.Policies["delayed-retry-type"].(string)
	argument, _ := q.Arguments["x-delayed-retry-type"].(string)
	return cmp.Or(policy, argument, "disabled")
}

// delaysReturns reports whether the queue has a delayed retry.
func (q *queueInfo) delaysReturns() bool {
	hasDelay := q.Policies["delayed-retry-min"] != nil || q.Arguments["x-delayed-retry-min"] != nil
	return q.delayedRetryType() != "disabled" && hasDelay
}

// delayedRetryAdvice names the effect of a delayed retry, and the policy that turns it off.
func (q *queueInfo) delayedRetryAdvice() string {
	return "has a delayed retry" + q.setBy("delayed-retry-type", q.delayedRetryType()) +
		", so later messages overtake the prefetched ones at each stop or deploy; " +
		"if their order matters: " + q.policy(map[string]any{"delayed-retry-type": "disabled"})
}

// warnOfDelayedRetry warns if a subscription keeps the order of a queue that was declared with a delayed retry.
func (s *subscription) warnOfDelayedRetry(ctx context.Context) {
	if !s.ordered || s.forLetters {
		return
	}
	link := s.owner.conn.consume
	conn, err := link.get(ctx)
	if err != nil || !versionOf(conn.Properties["version"]).hasDelayedRetry() {
		return
	}

	declared, _ := link.readDeclaration(ctx, s.queue) // the start reports a broker that does not answer
	if declared.delaysReturns() {
		info := queueInfo{Name: s.queue, Arguments: queueSettings(declared.quorum), vhost: s.owner.conn.vhost}
		s.log.WarnContext(ctx, "the queue "+info.delayedRetryAdvice())
	}
}
