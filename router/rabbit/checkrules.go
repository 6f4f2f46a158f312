package rabbit

import (
	"cmp"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/transport/port"
)

// unlimited is a delivery limit that no message reaches, for brokers that have no word for
// it.
const unlimited = 1_000_000_000

// work has the rules for the queue that a service consumes from.
func (k *checker) work(q queueInfo) {
	_, routed := q.text("dead-letter-exchange")
	toDLQ := k.routeDeadLetters(q)
	if n, ok := q.deliveryLimit(); ok && q.Type == "quorum" && !routed {
		k.add(q.Name, port.Fault, fmt.Sprintf("drops a message at its delivery limit of %d%s, because it has no dead-letter exchange: %s",
			n, q.setBy("delivery-limit", n), toDLQ))
	}
	if q.Type == "classic" {
		k.add(q.Name, port.Remark, "is a classic queue, which counts no deliveries: a message that kills its reader comes back forever; use a quorum queue with another name")
	}
	if single, _ := q.Arguments["x-single-active-consumer"].(bool); single && q.Type == "classic" && q.server < 4 {
		k.add(q.Name, port.Remark, "can crash in RabbitMQ 3 when its single active consumer is cancelled: "+
			"consume with OrderBy or a Concurrency of 1, or use a quorum queue")
	}
	if n, ok := q.number("message-ttl"); ok && !routed {
		k.add(q.Name, port.Fault, fmt.Sprintf("drops messages after %s%s, because it has no dead-letter exchange: %s",
			time.Duration(n)*time.Millisecond, q.setBy("message-ttl", n), toDLQ))
	}
	if q.Type == "quorum" && q.delaysReturns() {
		k.add(q.Name, port.Remark, q.delayedRetryAdvice())
	}
	k.overflow(q)
	strategy, _ := q.text("dead-letter-strategy")
	if strategy == "at-least-once" && q.dropsHead() {
		k.add(q.Name, port.Remark, "can lose dead letters, because the strategy at-least-once"+
			q.setBy("dead-letter-strategy", strategy)+" needs the overflow reject-publish: "+q.rejectingPublishes())
	}
}

// routeDeadLetters says how a work queue keeps what the broker takes out of it.
func (k *checker) routeDeadLetters(q queueInfo) string {
	name := cmp.Or(k.dlq, DeadLetterQueue(q.Name))
	policy := q.policy(map[string]any{"dead-letter-exchange": "", "dead-letter-routing-key": name})
	if k.dlq != "" {
		return policy
	}

	return fmt.Sprintf("create queue %q, restart the service, which then collects it, and run: %s", name, policy)
}

// letters has the rules for a dead letter queue.
func (k *checker) letters(q queueInfo) {
	if n, ok := q.deliveryLimit(); ok && q.Type == "quorum" && n < unlimited {
		loss := "loses a dead letter when its readers have crashed with it " + times(n) + q.setBy("delivery-limit", n)
		if q.keepsCounts {
			loss += ", or once if it died of a delivery limit"
		}
		k.add(q.Name, port.Fault, loss+": "+q.withoutLimit())
	}
	if n, ok := q.number("message-ttl"); ok {
		k.add(q.Name, port.Fault, fmt.Sprintf("drops dead letters after %s%s: %s",
			time.Duration(n)*time.Millisecond, q.setBy("message-ttl", n), q.without("message-ttl")))
	}
	k.overflow(q)
}

func times(n int64) string {
	if n <= 0 {
		return "once"
	}
	return fmt.Sprintf("%d times", n+1)
}

// retry has the rules for the retry queue of one step.
func (k *checker) retry(q queueInfo, step time.Duration) {
	switch n, ok := q.number("message-ttl"); {
	case !ok:
		k.add(q.Name, port.Fault, fmt.Sprintf("has no TTL, so messages stay in it: when it is empty, delete it and declare it with x-message-ttl %d", step.Milliseconds()))
	case n != step.Milliseconds():
		k.add(q.Name, port.Remark, fmt.Sprintf("delays by %s, not by %s as its name says: change its TTL%s",
			time.Duration(n)*time.Millisecond, step, q.setBy("message-ttl", n)))
	}
	exchange, routed := q.text("dead-letter-exchange")
	key, _ := q.text("dead-letter-routing-key")
	if !routed || exchange == "" && key != k.queue {
		k.add(q.Name, port.Fault, fmt.Sprintf("does not lead back to %q: when it is empty, delete it and declare it with x-dead-letter-exchange \"\" and x-dead-letter-routing-key %q", k.queue, k.queue))
	}
	if q.DeadLettering > 0 {
		k.add(q.Name, port.Fault, fmt.Sprintf("has %d messages that are older than its TTL and cannot leave: queue %q is missing, full or down", q.DeadLettering, k.queue))
	}
	k.overflow(q)
}

// overflow has the rules for all queues.
func (k *checker) overflow(q queueInfo) {
	for _, limit := range []string{"max-length", "max-length-bytes"} {
		n, ok := q.number(limit)
		if ok && q.dropsHead() {
			k.add(q.Name, port.Fault, fmt.Sprintf("drops its oldest messages beyond a %s of %d%s, although they are confirmed: %s",
				limit, n, q.setBy(limit, n), q.rejectingPublishes()))
		}
	}
	if n, ok := q.number("expires"); ok {
		k.add(q.Name, port.Fault, fmt.Sprintf("is deleted with its messages if it is not used for %s%s: %s",
			time.Duration(n)*time.Millisecond, q.setBy("expires", n), q.without("expires")))
	}
}

// queueInfo is the management API's description of a queue.
type queueInfo struct {
	Name      string        `json:"name"`
	Type      string        `json:"type"`
	Policy    string        `json:"policy"`
	Arguments queueSettings `json:"arguments"`
	// OperatorPolicy applies beside Policy. For most settings that both have, the stricter value counts.
	OperatorPolicy string `json:"operator_policy"`
	// Policies has the result of policy and operator policy.
	Policies queueSettings `json:"effective_policy_definition"`
	// DeadLettering counts dead letters that have not arrived yet (quorum queues, at least
	// once).
	DeadLettering int64 `json:"messages_dlx"`

	// The definitions of Policy and OperatorPolicy. They are nil unless the queue has both, and the user may read them.
	definition, operatorDefinition queueSettings

	server      int  // major version
	keepsCounts bool // see version.keepsCounts
	vhost       string
}

// text returns a setting. The argument counts before the policy.
func (q *queueInfo) text(name string) (string, bool) {
	if s, ok := q.Arguments["x-"+name].(string); ok {
		return s, true
	}
	s, ok := q.Policies[name].(string)
	return s, ok
}

// dropsHead reports whether a full queue drops its oldest messages. In a quorum queue, the policy counts before the
// argument, and reject-publish-dlx is not supported and means drop-head.
func (q *queueInfo) dropsHead() bool {
	overflow, _ := q.text("overflow")
	if q.Type != "quorum" {
		return overflow != "reject-publish" && overflow != "reject-publish-dlx"
	}

	policy, _ := q.Policies["overflow"].(string)
	return cmp.Or(policy, overflow) != "reject-publish"
}

// number returns a limit. The smaller one of argument and policy counts.
func (q *queueInfo) number(name string) (int64, bool) {
	a, inArguments := whole(q.Arguments["x-"+name])
	p, inPolicies := whole(q.Policies[name])
	switch {
	case inArguments && inPolicies:
		return min(a, p), true
	case inArguments:
		return a, true
	}
	return p, inPolicies
}

func whole(v any) (int64, bool) {
	if n, ok := v.(int64); ok { // from AMQP
		return n, true
	}
	f, ok := v.(float64)
	return int64(f), ok
}

// deliveryLimit returns the limit that the broker applies. From 4.0 on, the default is 20,
// and -1 means none unless argument and policy differ. Before, -1 drops a message that comes
// back. (See resolve_delivery_limit in rabbit_quorum_queue.erl.)
func (q *queueInfo) deliveryLimit() (int64, bool) {
	n, ok := q.number("delivery-limit")
	if q.server < 4 {
		return n, ok
	}
	if !ok {
		return 20, true
	}
	a, inArguments := whole(q.Arguments["x-delivery-limit"])
	if p, inPolicies := whole(q.Policies["delivery-limit"]); n < 0 && inArguments && inPolicies {
		n = max(a, p)
	}
	return n, n >= 0
}
