package cli

import (
	"context"
	"crypto/rand"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func (c caller) retire(consumer string, flags ...string) result {
	c.t.Helper()
	return c.call(append([]string{"inbox", "retire", consumer, "--why", "removed"}, flags...)...)
}

func (c caller) wantsNoOfferToRetire() {
	c.t.Helper()
	if out := c.call("status").wants(exitLeft).out; strings.Contains(out, "not needed") {
		c.t.Errorf("status offers to retire the consumer:\n%s", out)
	}
}

// removed registers a consumer whose only instance has ended.
func (s *shop) removed(c inbox.Consumer) {
	s.t.Helper()
	c.Service = "shop"
	testkit.Must(s.t, s.box.Register(s.t.Context(), c))
	s.process(c.Name, "old")
	s.box.Ended(s.t.Context(), c.Name)
}

func TestARetirementKeepsClaimsAndEndsWithTheNextHeartbeat(t *testing.T) {
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		s := newShop(t, p)
		s.removed(inbox.Consumer{Name: "mail", Queue: wire.QueueName(wire.Application, "mail"), KeyRule: "header:event_id"})
		s.call("status").wants(exitLeft, "sekali inbox retire mail")
		s.retire("mail").wants(exitFailed, "--leave-behind")
		s.retire("mail", "--leave-behind").wants(exitDone, "Its claims stay")
		s.retire("mail").wants(exitFailed, "retired already")
		s.call("status").wants(exitDone, "Retired since", "Healthy")
		s.call("inbox", "stats").wants(exitDone, "retired")
		s.call("actions").wants(exitDone, "retire", "removed", "left behind")

		s.exec(p.aged)
		letters, err := dlq.Open(t.Context(), s.db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"stock": s.box}})
		testkit.Must(t, err)
		_, err = private.Of(letters).Retain(t.Context(), retention.Config{Claims: 36 * time.Hour, Letters: 24 * time.Hour})
		testkit.Must(t, err)
		if !s.claimed("mail", "old") {
			t.Error("the purge has deleted a claim of the retired consumer")
		}

		store := inboxlink.Of(s.box).Store
		returned := inbox.Process{Consumer: "mail", Name: "other/1"}
		testkit.Must(t, store.Report(t.Context(), returned))
		s.retire("mail", "--leave-behind").wants(exitFailed, "still runs on other/1")
		returned.Ended = true
		testkit.Must(t, store.Report(t.Context(), returned))
		s.call("status").wants(exitLeft, "absent")
		s.call("inbox", "rename", "mail", "post", "--stopped", "--why", "x").wants(exitDone)
		s.call("status").wants(exitLeft, "absent")
	})
}

func TestRemovedEndpointsAndJobsAreRetired(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	job := identity.OncePrefix + "report"
	s.removed(inbox.Consumer{Name: job, KeyRule: identity.RequestRule})
	s.call("status").wants(exitDone)
	s.call("pause", job, "--why", "x").wants(exitDone)
	s.removed(inbox.Consumer{Name: "checkout", KeyRule: identity.RequestRule})

	s.call("status").wants(exitLeft, "sekali inbox retire checkout")
	s.retire("checkout").wants(exitDone)
	s.retire(job).wants(exitDone, "stays paused")
	s.call("status").wants(exitDone)
}

func TestStoredMessagesAndTimersPreventARetirement(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("outbox", "queues")
	s.removed(inbox.Consumer{Name: "bank", Queue: "/artemis/bank", KeyRule: "header:event_id"})
	s.schedule("bank", time.Now().Add(time.Hour))
	s.retire("bank").wants(exitFailed, "1 scheduled")

	db, err := queued.Open(t.Context(), s.db)
	testkit.Must(t, err)
	row := queued.Row{Message: message.NewMessage("a", nil), Key: "a"}
	testkit.Must(t, queued.NewQueue(db, "artemis", "bank").Put(t.Context(), time.Hour, row))
	s.retire("bank", "--leave-behind").wants(exitFailed, "1 stored message")
}

func TestHeldMessagesPreventARetirement(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	o := newEmptyDesk(t, places[0]).ordered()
	o.send("a", 2)
	o.holds(1, 1)
	o.halt()
	o.retire(o.topic.Name, "--leave-behind").wants(exitFailed, "1 held message")
}

func TestUnfinishedCallsPreventARetirement(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.courier()
	d.uncertain("a")
	d.stop()
	d.exec("UPDATE sekali_calls SET consumer = 'orders.stock'")
	d.retire(d.queue, "--leave-behind").wants(exitFailed, "1 uncertain call")
	d.exec("UPDATE sekali_calls SET state = 'open'")
	d.retire(d.queue).wants(exitFailed, "1 unfinished call")
}

func TestTheRefusalsOfARetirementLeadToAHealthySystem(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.publish(d.queue, "before", "x")
	d.processed("before")
	retry, stop := d.retried()
	stop()
	testkit.Says(t, d.pages()("/"), "sekali inbox retire orders.stock")

	d.retire(d.queue, "--leave-behind").wants(exitFailed, "sekali dlq collect "+retry)
	d.collect(retry, 1)
	d.retire(d.queue, "--leave-behind").wants(exitFailed, "1 dead letter", "sekali dlq discard --queue orders.stock")
	d.typed("dlq discard --queue orders.stock --why x --yes").wants(exitDone)
	d.retire(d.queue).wants(exitDone, "delete it on the broker")
	d.call("status").wants(exitDone, "Healthy")
	testkit.Says(t, d.pages()("/"), "Healthy")

	d.publish(d.queue, "late", "x")
	d.until("the queue fills", func() bool { return d.depth(d.queue) == 1 })
	d.call("status").wants(exitLeft, "nothing handles its 1 message", "delete its queue")
	_, err := d.channel.QueueDelete(d.queue, false, false, false)
	testkit.Must(t, err)
	d.call("status").wants(exitDone, "Healthy")
	d.call("inbox", "check").wants(exitDone)
	d.typed("inbox purge orders.stock --keep 30d --why x --yes").wants(exitDone)

	stop, err = d.start(d.queue)
	testkit.Must(t, err)
	d.publish(d.queue, "before", "x")
	d.publish(d.queue, "after", "x")
	d.processed("after")
	stop()
	if n := d.handled("before"); n != 1 {
		t.Errorf("a message ran %d times", n)
	}
	d.call("status").wants(exitLeft, "absent")
}

func TestAConsumerOfAJMSBrokerIsRetired(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, brokerURL := range map[string]func(testing.TB) string{"ActiveMQ": testkit.ActiveMQURL, "Artemis": testkit.ArtemisURL} {
		t.Run(name, func(t *testing.T) {
			url := brokerURL(t)
			s := newShop(t, places[0])
			s.env = append(s.env, "SEKALI_BROKER_URL="+url)
			config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: silent.Logger}
			app, err := service.Open(t.Context(), sqliteinbox.Database(s.db, sqliteinbox.Config{}), url, config)
			testkit.Must(t, err)
			defer app.Close()

			topic := service.Topic[int]{Name: "retire" + rand.Text()}
			service.Handle(app, topic, func(context.Context, int) error { return nil }, service.Options{})
			testkit.Must(t, app.Start(t.Context()))
			testkit.Must(t, app.Stop(t.Context()))

			testkit.Until(t, "the offer", func() bool { return strings.Contains(s.call("status").out, "not needed") })
			s.call(s.call("status").pasted("sekali inbox retire")...).wants(exitDone)
			s.call("status").wants(exitDone, "Healthy")
		})
	}
}

func TestARetiredConsumerOfKafkaIsNotRecoveredAndCanReturn(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	s.stopAfter(10)

	handle := s.handle
	s.handle = func(*service.App) {}
	s.start()
	s.publish(s.orders, 11, 20)
	s.awaitCount(10, "SELECT count(*) FROM sekali_sent")
	status := s.call("status").wants(exitLeft)
	s.paste(status, "sekali inbox retire").wants(exitFailed, "10 waiting messages")
	s.paste(status, "sekali inbox retire", "--leave-behind").wants(exitDone, "positions stay")
	s.call("status").wants(exitDone, "Healthy")
	s.call("reconcile").wants(exitDone, "no known consumer reads", "all consumers are retired")
	s.call("replay", "--dry-run").wants(exitDone, "all consumers are retired")

	s.backUp()
	s.restore()
	s.call("recover", "stock", "--dry-run").wants(exitDone, "is retired, and gets no replay")
	s.recoverHeld().wants(exitDone, "Recovered")
	s.stop()

	s.handle = handle
	s.produce(s.orders.Name, 1, 10)
	s.produce(s.orders.Name, 21, 21)
	s.start()
	s.awaitCount(21, "SELECT count(*) FROM effects")
	s.stop()
	s.awaitCount(21, "SELECT count(DISTINCT n) FROM effects")
	s.call("status").wants(exitLeft, "absent")
}

func TestNoRetirementIsOfferedDuringARebuildOrHandBack(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.stopAfter(3)

	s.call("pause", s.consumer(), "--why", "rebuild").wants(exitDone)
	s.wantsNoOfferToRetire()
	s.set("--to", "oldest", "--rebuild").wants(exitDone)
	s.call("resume", s.consumer(), "--why", "rebuild").wants(exitDone)
	s.wantsNoOfferToRetire()
	s.retire(s.consumer()).wants(exitFailed, "positions were moved")

	testkit.Exec(t, s.db, "DELETE FROM sekali_actions")
	s.call("offsets", "hand-back", s.consumer(), "--why", "rollback").wants(exitDone)
	s.wantsNoOfferToRetire()
	s.retire(s.consumer(), "--leave-behind").wants(exitFailed, "not handed back yet")
}
