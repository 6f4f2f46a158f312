//go:build long

package move

import (
	"regexp"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAStackMovesToAServiceAndBack(t *testing.T) {
	testkit.Postgres(t)
	t.Chdir("../..")
	const shop = "./upgrade/move/shop"
	checkout := release.BuildInModule(t, release.Checkout, shop, "long")
	cli := release.BuildInModule(t, release.Checkout, "github.com/sekali-mq/sekali/cmd/sekali", "")

	stacks := map[release.Version]string{
		release.Checkout: checkout,
		release.Previous: release.BuildInModule(t, release.Previous, shop, "long,released"),
	}

	for version, stack := range stacks {
		for name, on := range map[string]func(*testing.T) site{"amqp": onRabbitMQ, "kafka": onKafka} {
			t.Run(version.Short()+"/"+name, func(t *testing.T) {
				t.Parallel()
				w := newWorld(t, on(t), programs{stack: stack, service: checkout, cli: cli})

				service, queues := w.moveOver()
				w.moveBack(service, queues)
				t.Logf("%d orders, %d effects", len(w.orders), w.count("effects"))
			})
		}
	}
}

var refusal = regexp.MustCompile(`belongs to queue "(.+?)".*accept-queue '([a-z]+)' '/watermill/`)

// moveOver returns the running service, and the old queue of each consumer.
func (w *world) moveOver() (*process.Process, map[string]string) {
	stack := w.start(w.stack, "stack")
	first := w.leavePending("sekali_outbox_later")
	stopTraffic := w.traffic()
	defer stopTraffic()

	refused := w.start(w.service, "service") // step 2
	testkit.Until(w.t, "the first start is refused", func() bool { return !refused.Alive() })
	before := make(map[string]string)
	after := make(map[string]string)
	for _, m := range refusal.FindAllStringSubmatch(refused.Log.String(), -1) {
		before[m[2]] = m[1]
		after[m[2]] = "/watermill/" + m[2]
	}
	if len(after) != 2 {
		w.t.Fatalf("want a command for both consumers:\n%s", refused.Log.String())
	}

	w.accept(after) // step 3
	w.leaveFailures("sekali_outbox_later")
	service := w.start(w.service, "service") // step 4
	w.overlap("service", "stack")
	w.stop(stack)
	w.accept(after) // step 5

	w.exec("DELETE FROM faults")
	w.change("dlq", "redrive", "--queue", w.stock)
	stopTraffic()
	w.audit()
	w.resend(service, first)

	return service, before
}

func (w *world) moveBack(service *process.Process, queues map[string]string) {
	first := w.leavePending("sekali_queued")
	stopTraffic := w.traffic()
	defer stopTraffic()

	w.accept(queues)                                          // step 1
	service.Until(w.t, "its relay has stopped", func() bool { // step 2
		return strings.Contains(service.Log.String(), "the consumers were moved back") && w.count("sekali_outbox_relay WHERE id = 1") == 0
	})
	w.order("behind", w.leaveFailures("sekali_queued"))
	w.await("sekali_queued WHERE behind = 1", 1)

	stack := w.start(w.stack, "stack") // step 3
	w.overlap("stack", "service")
	w.stop(service)

	status, _ := w.sekali("status")
	testkit.Says(w.t, status, "no longer uses service.Watermill", "accept-queue")
	w.accept(queues) // step 4

	w.exec("DELETE FROM faults")
	w.start(w.stack, "redrive").AwaitSuccess(w.t) // step 5
	stopTraffic()
	w.audit()
	w.resend(stack, first)
	w.stop(stack)
}

func (w *world) accept(queues map[string]string) {
	for consumer, queue := range queues {
		w.change("inbox", "accept-queue", consumer, queue)
	}
}

// leavePending leaves a timer, an unsent event, a dead letter, and a retry in a table. It returns a finished order.
func (w *world) leavePending(retries string) string {
	finished := w.order("plain", "")
	w.await("effects WHERE id = '"+finished+"'", 2)

	w.exec("INSERT INTO faults VALUES ('" + w.prefix + "mails', false)")
	w.await("sekali_outbox WHERE payload = '"+w.order("plain", "")+"'", 1)
	w.leaveFailures(retries)

	return finished
}

// leaveFailures leaves a dead letter and a retry, and returns the retry's order.
func (w *world) leaveFailures(retries string) string {
	w.await("sekali_dead_letters WHERE message_key = '"+w.order("dead", "")+"'", 1)
	retry := w.order("retry", "")
	w.await(retries+" WHERE payload = '"+retry+"'", 1)

	return retry
}

// overlap waits until each version in turn has handled further orders.
func (w *world) overlap(roles ...string) {
	for _, role := range roles {
		handled := "effects WHERE kind = 'stock' AND role = '" + role + "'"
		w.await(handled, w.count(handled)+5)
	}
}
