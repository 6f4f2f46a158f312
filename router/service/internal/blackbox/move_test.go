package blackbox

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// TestAQueueIsReplacedUnderTraffic does what the runbook says: a quorum queue takes the place of a
// classic one while events come. For a while, both queues get each event, and two versions of the service
// run. There is one effect for each event.
func TestAQueueIsReplacedUnderTraffic(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const before, after = queue + "_classic", queue + "_quorum" // as rabbit.PubSub names them
	r.must(r.raw.ExchangeDeclare(queue, "fanout", true, false, false, false, nil))
	_, err := r.raw.QueueDeclare(before, true, false, false, false, nil)
	r.must(err)
	r.must(r.raw.QueueBind(before, "", queue, false, nil))

	var was, is events
	oldVersion := service.Config{Name: "shop", Hooks: was.hooks()}
	oldVersion.Router.Topics = rabbit.PubSub("classic")
	stopOld := r.start(r.store(4), oldVersion, effect)

	sent := 0
	send := func(done func() bool) {
		r.eventually("traffic", func() bool {
			for range 20 {
				p := event(fmt.Sprint("event-", sent), fmt.Sprint("effect-", sent))
				c, err := r.raw.PublishWithDeferredConfirmWithContext(t.Context(), queue, "", true, false, p)
				r.must(err)
				if ok, err := c.WaitContext(t.Context()); !ok || err != nil {
					t.Fatalf("not confirmed: %v", err)
				}
				sent++
			}
			return done()
		})
	}
	send(func() bool { return was.of(inbox.Processed) > 50 })

	// The first start of the new version creates the queue, and is refused.
	newVersion := service.Config{Name: "shop", Hooks: is.hooks()}
	newVersion.Router.Topics = rabbit.PubSub("quorum")
	newVersion.Router.Stack.Consumer = before
	first := r.service(r.store(4), newVersion, effect)
	r.says(r.refused(first).Error(), "accept-queue", before, after)
	onlyOld := sent
	send(func() bool { return r.ready(after) > 50 })

	moved := r.broker[strings.LastIndex(r.broker, "/"):] + "/" + after
	_, err = first.Inbox().Change(t.Context(), before, inbox.Change{Queue: &moved}, inbox.Note{Who: "test", Why: "now a quorum queue"})
	r.must(err)
	stopNew := r.start(r.store(4), newVersion, effect)
	func() { // the new version gets ahead, or the old one could win every claim
		was.brake.Lock()
		defer was.brake.Unlock()
		send(func() bool { return is.of(inbox.Processed) > 50 })
	}()
	send(func() bool { return was.of(inbox.Duplicate) > 50 })

	r.eventually("the old queue is empty", func() bool { return was.settled() == sent })
	stopOld()
	_, err = r.raw.QueueDelete(before, true, true, false) // fails if a message is left
	r.must(err)
	send(func() bool { return true })
	r.eventually("the new queue is empty", func() bool { return is.settled() == sent-onlyOld })
	stopNew()
	r.effects(sent)
}
