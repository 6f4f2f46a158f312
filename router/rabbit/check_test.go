package rabbit_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// checkSteps are the delays of the retry queues that an older release has left.
var checkSteps = []time.Duration{200 * time.Millisecond, time.Hour}

// checker returns the check of a transport on the rig's connection. Closing the connection is enough to end it.
func (r *rig) checker() port.QueueChecker {
	r.Helper()
	b, err := rabbit.NewBroker(r.conn, rabbit.PublisherConfig{})
	r.must(err)
	checker, ok := broker.As[port.QueueChecker](b)
	if !ok {
		r.Fatal("the transport checks no queues")
	}

	return checker
}

// check asks with or without the management API.
func (r *rig) check(queue string, all bool) []port.Finding {
	r.Helper()
	c := port.QueueCheck{DeadLetterQueue: rabbit.DeadLetterQueue(queue), RetrySteps: checkSteps}
	if all {
		c.Management = testkit.RabbitMQManagement(r)
	}
	found, err := r.checker().CheckQueue(context.Background(), queue, c)
	r.must(err)
	return found
}

// policy sets a policy for one queue.
func (r *rig) policy(queue, definition string) {
	r.Helper()
	body := fmt.Sprintf(`{"pattern": "^%s$", "definition": %s, "apply-to": "queues"}`, queue, definition)
	r.put("/api/policies/"+r.vhost()+"/operators", body)
}

// has fails unless a finding about the queue has that severity and contains all parts.
func (r *rig) has(found []port.Finding, queue string, severity port.Severity, parts ...string) {
	r.Helper()
	for _, f := range found {
		if f.Queue != queue || f.Severity != severity {
			continue
		}
		missing := false
		for _, part := range parts {
			missing = missing || !strings.Contains(f.Text, part)
		}
		if !missing {
			return
		}
	}
	r.Errorf("no %s of queue %q says %q:\n%v", severity, queue, parts, found)
}

func (r *rig) hasNoFault(found []port.Finding) {
	r.Helper()
	for _, f := range found {
		if f.Severity == port.Fault {
			r.Errorf("a fault of queue %q: %s", f.Queue, f.Text)
		}
	}
}

func TestCheckFindsNoFaultInQueuesOfTopology(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, kind := range []string{"quorum", "classic"} {
		r := newRig(t)
		queue := r.declaredByTopology(kind)
		found := r.check(queue, true)
		if kind == "classic" {
			r.has(found, queue, port.Remark, "counts no deliveries")
			found = found[1:]
		}
		if len(found) > 0 {
			t.Errorf("%s: %v", kind, found)
		}
		// Without the API, the findings say what was not checked.
		found = r.check(queue, false)
		r.hasNoFault(found)
		if len(found) != 4 || found[0].Severity != port.NotChecked {
			t.Errorf("%s, without the API: %v", kind, found)
		}
	}
}

// declaredByTopology returns a queue of a Topology, beside the retry queues of checkSteps.
func (r *rig) declaredByTopology(kind string) string {
	r.Helper()
	queue := testkit.Name(r)
	sub := r.subscriber(rabbit.SubscriberConfig{Topology: &rabbit.Topology{QueueType: kind}})
	r.must(sub.SubscribeInitialize(queue))
	for _, step := range checkSteps {
		r.oldRetryQueue(queue, kind, step)
	}

	return queue
}

func TestCheckNamesWhatLosesMessages(t *testing.T) {
	t.Parallel()
	quorum := amqp.Table{"x-queue-type": "quorum"}
	with := func(more amqp.Table) amqp.Table {
		t := amqp.Table{"x-queue-type": "quorum"}
		maps.Copy(t, more)
		return t
	}
	r := newRig(t)

	// No queue exists.
	queue := testkit.Name(t)
	for _, all := range []bool{true, false} {
		found := r.check(queue, all)
		r.has(found, queue, port.Fault, "does not exist")
		r.has(found, rabbit.DeadLetterQueue(queue), port.Fault, "does not exist")
	}

	// Everything is wrong.
	queue = testkit.Name(t)
	dlq, retry := rabbit.DeadLetterQueue(queue), wire.RetryQueue(queue, checkSteps[0])
	r.declare(queue, with(amqp.Table{"x-max-length": int64(10), "x-expires": int64(3_600_000)}))
	r.declare(dlq, quorum)
	r.declare(retry, with(amqp.Table{"x-message-ttl": int64(100), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "elsewhere"}))
	r.policy(strings.ReplaceAll(dlq, ".", `\\.`), `{"delivery-limit": 5, "message-ttl": 60000}`)
	var found []port.Finding
	r.eventually("the policy is in force", func() bool {
		found = r.check(queue, true)
		return strings.Contains(fmt.Sprint(found), "6 times")
	})
	r.has(found, queue, port.Fault, "max-length of 10", "reject-publish")
	r.has(found, queue, port.Fault, "not used for 1h0m0s")
	r.has(found, dlq, port.Fault, "crashed with it 6 times", "set_policy", `"delivery-limit":`, `"message-ttl":60000`)
	r.has(found, dlq, port.Fault, "drops dead letters after 1m0s", `policy "operators"`)
	r.has(found, retry, port.Remark, "delays by 100ms, not by 200ms")
	r.has(found, retry, port.Fault, "does not lead back")
	r.has(found, retry, port.Fault, `queue "elsewhere", which does not exist`)

	// No policy changes a limit that is an argument of the queue.
	queue = testkit.Name(t)
	r.declare(queue, with(amqp.Table{"x-delivery-limit": int64(3)}))
	r.declare(rabbit.DeadLetterQueue(queue), with(amqp.Table{"x-delivery-limit": int64(3)}))
	found = r.check(queue, true)
	r.has(found, queue, port.Fault, "delivery limit of 3", "no dead-letter exchange", "set_policy")
	r.has(found, rabbit.DeadLetterQueue(queue), port.Fault, "crashed with it 4 times", "argument x-delivery-limit", "declare it with")
}

func TestCheckNamesTheSourceOfASetting(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	dlq := rabbit.DeadLetterQueue("orders")
	r.declare("orders", amqp.Table{"x-queue-type": "quorum", "x-max-length": int64(10)})
	r.declare(dlq, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int64(1_000_000_000), "x-message-ttl": int64(90_000)})
	r.put("/api/policies/"+r.vhost()+"/team",
		`{"pattern": "dlq$", "apply-to": "queues", "definition": {"delivery-limit": 5, "message-ttl": 60000}}`)
	r.put("/api/operator-policies/"+r.vhost()+"/caps",
		`{"pattern": "^orders", "apply-to": "queues", "definition": {"expires": 3600000}}`)

	var found []port.Finding
	r.eventually("the policies are in force", func() bool {
		found = r.check("orders", true)
		return strings.Contains(fmt.Sprint(found), "6 times") && strings.Count(fmt.Sprint(found), "not used for") == 2
	})
	r.has(found, "orders", port.Fault, "max-length of 10 (set by the queue's argument x-max-length)", `'{"overflow":"reject-publish"}'`)
	r.has(found, "orders", port.Fault, `remove expires from operator policy "caps"`)
	r.has(found, dlq, port.Fault, `remove expires from operator policy "caps"`)
	r.has(found, dlq, port.Fault, `6 times (set by policy "team"): rabbitmqctl set_policy`)
	r.has(found, dlq, port.Fault, `1m0s (set by policy "team")`, `from policy "team"`, "declare it without x-message-ttl")
}

func TestCheckFollowsDeadLetters(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for exchange, want := range map[string]string{"missing": "does not exist", "unbound": "no queue is bound", "direct": `with key "letters"`, "good": ""} {
		queue := testkit.Name(t)
		dlq := rabbit.DeadLetterQueue(queue)
		r.declare(dlq, nil)
		r.declare(queue, amqp.Table{"x-queue-type": "quorum", "x-dead-letter-exchange": exchange, "x-dead-letter-routing-key": "letters"})
		if exchange != "missing" {
			r.must(r.raw.ExchangeDeclare(exchange, "direct", true, false, false, false, nil))
		}
		switch exchange {
		case "direct":
			r.must(r.raw.QueueBind(dlq, "other", exchange, false, nil))
		case "good":
			r.must(r.raw.QueueBind(dlq, "letters", exchange, false, nil))
		}
		found := r.check(queue, true)
		if want != "" {
			r.has(found, queue, port.Fault, "sends its dead letters to exchange", want)
		} else {
			r.hasNoFault(found)
		}
	}
}

// A retry queue whose messages do not leave it.
func TestCheckReportsStuckRetries(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	queue := r.declaredByTopology("quorum")
	_, err := r.raw.QueueDelete(queue, false, false, false)
	r.must(err)
	retry := wire.RetryQueue(queue, checkSteps[0])
	r.send(retry, amqp.Publishing{Body: []byte("stuck")})
	var found []port.Finding
	r.eventually("the message is reported", func() bool {
		found = r.check(queue, true)
		return strings.Contains(fmt.Sprint(found), "older than its TTL")
	})
	r.has(found, retry, port.Fault, "has 1 messages", queue)
}

func TestErrorsOfCheckContainNoPassword(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	queue := r.queue(nil)
	for _, url := range []string{"http://me:s3cret@127.0.0.1:1", "://me:s3cret@", "http://me:s3cret%zz@host", strings.Replace(testkit.RabbitMQManagement(t), "://", "://s3cret", 1)} {
		_, err := r.checker().CheckQueue(context.Background(), queue, port.QueueCheck{Management: url})
		if err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("got %v", err)
		}
	}
}
