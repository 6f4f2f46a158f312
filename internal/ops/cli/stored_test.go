package cli

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// onBothBrokers runs a test on another team's queue in RabbitMQ, and in the process. c has the URL, if there is one.
func onBothBrokers(t *testing.T, test func(l *laneShop, c caller)) {
	t.Helper()
	t.Run("RabbitMQ", func(t *testing.T) {
		t.Parallel()
		everywhere(t, func(t *testing.T, s *shop) {
			l := newLaneShop(s, testkit.NewVirtualHost(t))
			l.readOnly(nil)
			test(l, l.withURL())
		})
	})
	t.Run("InProcess", func(t *testing.T) {
		t.Parallel()
		everywhere(t, func(_ *testing.T, s *shop) { test(newLaneShop(s, service.InProcess), s.caller) })
	})
}

func TestOneCommandSaysWhyAStoredOrderWaits(t *testing.T) {
	t.Parallel()
	onBothBrokers(t, func(l *laneShop, c caller) {
		l.start()
		l.block(errNoAnswer)
		secrets := []string{"opensesame", "delivery-secret"}

		c.call("explain", "1234").wants(exitDone, "Waiting in this lane", "the warehouse does not answer",
			"with the key 1234-placed", "1234-paid").lacks(secrets...)
		c.call("explain", "1234-placed").wants(exitDone, "will be retried at", "the warehouse does not answer")
		c.call("explain", "1234-paid").wants(exitDone, `waits behind "1234-placed"`)
		c.call("explain", "4321").wants(exitFailed, "check how it is written").lacks("retry queues")

		listed := c.call("retries", "list", "--consumer", "orders", "--json").wants(exitDone).lacks("retry queues").lines()
		if len(listed) != 2 || listed[0]["consumer"] != "orders" || listed[0]["lane"] != "1234" {
			l.t.Fatalf("the retries are %v", listed)
		}
		front, _ := listed[0]["id"].(string)
		c.call("retries", "show", front).wants(exitDone, "1 later message").lacks(secrets...)
		c.call("retries", "show", front, "--show-secrets", "--json").wants(exitDone).lacks("delivery-secret")

		status := c.call("status").lacks("nothing reads", ".dlq", "unreachable", "absent")
		status.wants(status.exit, "Waiting for a retry: 1 message", `Lane "1234": 1 message behind "1234-placed"`)

		for _, v := range l.consoles(c) {
			v.sees("key?key=1234", http.StatusOK,
				"Waiting in this lane", "the warehouse does not answer", "waits behind", "!cannot be searched")
			v.sees("retries?lane=1234", http.StatusOK, "1234-paid", "!cannot be searched")
			v.sees("retry?id="+front, http.StatusOK, "Run now", "!opensesame", "!delivery-secret")
			metrics := v.sees("metrics", http.StatusOK, `!kind="uncounted"`, `!kind="unreachable"`, `!kind="outbox_stuck"`)
			if !regexp.MustCompile(`(?m)^sekali_queue_retrying\{.*\} 1$`).MatchString(metrics) {
				l.t.Errorf("the metrics lack the retry:\n%s", metrics)
			}
		}

		c.call("pause", "orders", "--why", "a fix").wants(exitDone)
		c.call("retries", "show", front).wants(exitDone, "Its consumer is paused")
		l.failing.Clear()
		c.call("inbox", "retry-now", "orders", "--why", "fixed").wants(exitDone, "Due now: 1 message")
		c.call("resume", "orders", "--why", "fixed").wants(exitDone)
		l.wantHandled("1234-placed", "1234-paid")
	})
}

func TestAServiceSendsItsRedrives(t *testing.T) {
	t.Parallel()
	onBothBrokers(t, func(l *laneShop, c caller) {
		l.start()
		l.block(errNoItem)

		c.call("explain", "1234").wants(exitDone, "Waits behind dead letter 1", "no such item")
		c.call("dlq", "list", "--queue", "orders").wants(exitDone, "1234-placed")
		c.call("dlq", "count", "--fail-over", "5").wants(exitDone)
		for _, command := range []string{"status", "dlq list", "dlq count", "dlq kinds", "check"} {
			l.call(words(command)...).lacks("(unnamed)")
		}
		c.call("dlq", "show", "1").wants(exitDone, `later messages of "1234" wait behind this letter`).lacks("delivery-secret")
		l.call("dlq", "redrive", "1", "--dry-run").wants(exitDone, "1 would be sent").lacks("warning")

		paused := c.call("dlq", "redrive", "--queue", "orders", "--ramp", "-y", "--why", "a try", "--json").
			wants(exitLeft, "1 of 1 letters came back").line()
		l.failing.Clear()
		run, _ := paused["run"].(string)
		c.call("dlq", "redrive", "--resume", run, "--why", "fixed").wants(exitDone, "1 processed")
		l.wantHandled("1234-placed", "1234-paid")

		l.failing.Store("7-placed", errNoItem)
		l.send("7-placed")
		l.awaitRows("sekali_dead_letters WHERE state = 'waiting'", 1)
		c.call("explain", "7").wants(exitDone, "no such item")
		l.failing.Clear()
		l.call("dlq", "redrive", "--queue", "orders", "--why", "fixed").wants(exitDone, "1 sent")
		l.wantHandled("1234-placed", "1234-paid", "7-placed")
		l.awaitRows("sekali_queued", 0)
		c.call("explain", "1234").wants(exitDone, "History of 1234", "1234-placed", "1234-paid").lacks("waits")
		l.call("dlq", "redrive", "--queue", "orders", "--why", "again").wants(exitDone, "nothing to redrive")
	})
}

func TestAnEditOrADiscardOpensAStoredLane(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onBothBrokers(t, func(l *laneShop, c caller) {
		l.start()
		l.block(errNoItem)

		body := filepath.Join(l.t.TempDir(), "body.json")
		testkit.Must(l.t, os.WriteFile(body, []byte(`{"order":"1234","step":"corrected"}`), 0o600))
		c.call("dlq", "edit", "1", "--body", body, "--why", "a typo", "-y").wants(exitDone)
		c.call("dlq", "redrive", "1", "--why", "corrected").wants(exitDone, "1 sent")
		l.wantHandled("1234-corrected", "1234-paid")

		l.failing.Store("7-placed", errNoItem)
		l.send("7-placed", "7-paid")
		l.awaitRows("sekali_queued WHERE behind = 1", 1)
		l.awaitRows("sekali_dead_letters WHERE state = 'waiting'", 1)
		c.call("dlq", "discard", "2", "--why", "cancelled", "-y").wants(exitDone, "lane run without it")
		l.wantHandled("1234-corrected", "1234-paid", "7-paid")
	})
}

func TestEachConsoleHandsAStoredRedriveOver(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	l := newLaneShop(newShop(t, places[1]), testkit.NewVirtualHost(t))
	l.readOnly(nil)
	l.start()

	var want []string
	for i, v := range append(l.consoles(l.withURL()), l.consoles(l.caller)[0]) {
		id := string(rune('1' + i))
		l.failing.Store(id+"-placed", errNoItem)
		l.send(id + "-placed")
		l.awaitRows("sekali_dead_letters", i+1)
		l.failing.Clear()

		v.sees("send id="+id+"&why=fixed", http.StatusOK)
		want = append(want, id+"-placed")
		l.wantHandled(want...)
		l.awaitRows("sekali_run_leases", 0)
	}
}

func TestLettersThatNeedDifferentSendersGetARunEach(t *testing.T) {
	t.Parallel()
	l := newLaneShop(newShop(t, places[1]), testkit.NewVirtualHost(t))
	l.start()
	l.failing.Store("7-placed", errNoItem)
	l.failing.Store("8-placed", errNoItem)
	l.send("7-placed", "8-placed")
	l.awaitRows("sekali_dead_letters", 2)
	l.failing.Clear()
	l.exec("UPDATE sekali_dead_letters SET queue = 'mail', kind = 'other' WHERE message_key = '8-placed'")

	l.call("dlq", "redrive", "--queue", l.registered("mail"), "--why", "fixed").wants(exitUsage, "Give --amqp URL")
	l.withURL().call("dlq", "redrive", "--all", "-y", "--accept-unknown", "--why", "fixed").
		wants(exitLeft, "1 sent", `1 letter of queue "mail" cannot be sent`, "does not exist")
	l.wantHandled("7-placed")
}

func TestStatusCountsWhatIsLeftInOldRetryQueues(t *testing.T) {
	t.Parallel()
	l := newLaneShop(newShop(t, places[0]), testkit.NewVirtualHost(t))
	stop := l.startWithRetryQueues()

	c := l.withURL()
	c.call("explain", "1234").wants(exitFailed, "retry queues, which cannot be searched").lacks("check how it is written")
	v := loggedIn(c)
	v.sees("retries?key=1234", http.StatusOK, "which cannot be searched", "!No message matches")
	v.sees("key?key=1234", http.StatusOK, "which cannot be searched")
	stop()

	testkit.Must(t, l.raw.Publish("", "orders.retry.10m", false, false, amqp.Publishing{MessageId: "old"}))
	testkit.Until(t, "the old retry waits", func() bool { return testkit.Depth(t, l.raw, "orders.retry.10m") == 1 })
	l.start()
	l.block(errNoAnswer)
	testkit.Until(t, "the collector has subscribed, which a start needs", func() bool {
		q, err := l.raw.QueueDeclarePassive("orders.dlq", true, false, false, false, nil)
		testkit.Must(t, err)
		return q.Consumers > 0
	})
	_, err := l.raw.QueueDelete("orders.dlq", false, false, false)
	testkit.Must(t, err)

	status := c.call("status").lacks("there is no queue")
	status.wants(status.exit, "Waiting for a retry: 2 messages", "orders.retry.10m")
}

func TestTheRowsOfAServiceMoveToItsNewVirtualHost(t *testing.T) {
	t.Parallel()
	l := newLaneShop(newShop(t, places[0]), testkit.NewVirtualHost(t))
	stop := l.start()
	l.block(errNoItem)
	stop()

	l.call("inbox", "accept-queue", "orders", "/elsewhere/orders", "--why", "moved", "--leave-behind").wants(exitDone)
	if n := l.rows("sekali_queued WHERE broker = 'elsewhere'"); n != 2 {
		t.Errorf("%d rows have moved, want the hold and the message behind it", n)
	}
}

func TestStatusWaitsForAStandbyToTakeItsTurn(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	l := newLaneShop(newShop(t, places[1]), testkit.NewVirtualHost(t))
	l.start()()

	// This is the lease of an instance that was killed.
	l.exec("UPDATE sekali_turns SET holder = 'killed', ends_at = now() + interval '1 hour'")
	l.start()
	c := l.withURL()
	c.interruptAt = "waiting up to"
	c.call("status").lacks("absent", "start its service")

	c.interruptAt = ""
	endLease := func() { l.exec("UPDATE sekali_turns SET ends_at = now() WHERE holder = 'killed'") }
	c.progress = &watcher{text: "waiting up to", seen: endLease}
	c.callContext(t.Context(), "status").wants(exitDone, "waiting up to", "Healthy")

	l.start()
	l.withURL().call("status").wants(exitDone, "Healthy")
}

func TestCheckWantsOneQueueOfAService(t *testing.T) {
	t.Parallel()
	check := func(l *laneShop) result {
		return l.withURL().call("inbox", "check", "--management", testkit.RabbitMQManagement(l.t))
	}

	own := newLaneShop(newShop(t, places[0]), testkit.NewVirtualHost(t))
	own.start()
	check(own).wants(exitDone).lacks(".dlq", "retry queue")

	foreign := newLaneShop(newShop(t, places[0]), testkit.NewVirtualHost(t))
	foreign.readOnly(amqp.Table{
		"x-queue-type": "quorum", "x-message-ttl": time.Hour.Milliseconds(), "x-max-length": 1000, "x-delivery-limit": 50,
	})
	foreign.start()
	check(foreign).wants(exitLeft, "3 faults", "drops messages after 1h0m0s", "delivery limit of 50", "max-length of 1000",
		`create queue "orders.dlq"`, `"dead-letter-routing-key":"orders.dlq"`)
}

func TestEraseReachesStoredMessagesAndTheNamesOfTheirLanes(t *testing.T) {
	t.Parallel()
	onBothBrokers(t, func(l *laneShop, c caller) {
		stop := l.start()
		l.block(errNoItem)
		stop()

		c.call("erase", "1234", "-y", "--why", "asked").wants(exitLeft, "only the lane matches: 2 messages",
			"sekali erase '1234-paid'", "sekali erase '1234-placed'")
		c.call("erase", "1234-paid", "-y", "--why", "asked").wants(exitDone, "1 message from the list of retries")
		c.call("erase", "1234-placed", "-y", "--why", "asked").wants(exitDone, "1 dead letter")
		if n := l.rows("sekali_queued"); n != 0 {
			l.t.Errorf("%d rows still name the lane", n)
		}

		l.start()
		l.failing.Store("7-placed", errNoAnswer)
		l.send("7-placed", "7-paid")
		l.awaitRows("sekali_queued", 2)
		c.call("erase", "7-placed", "-y", "--why", "asked").wants(exitDone, "1 message from the list of retries")
		l.wantHandled("7-paid")
	})
}

func TestAStoppedServiceKeepsItsStoredMessagesThroughOperations(t *testing.T) {
	t.Parallel()
	onBothBrokers(t, func(l *laneShop, c caller) {
		stop := l.start()
		l.block(errNoAnswer)
		stop()

		c.call("inbox", "retire", "orders", "--why", "gone", "--leave-behind").wants(exitFailed, "run its handler until this is finished")
		if l.raw != nil {
			testkit.Declare(l.t, l.raw, nil, "sales")
		}
		c.call("inbox", "accept-queue", "orders", l.registered("sales"), "--why", "renamed", "--leave-behind").wants(exitDone, "2 ")
		listed := c.call("retries", "list", "--consumer", "orders", "--json").wants(exitDone).lines()
		if len(listed) != 2 || listed[1]["queue"] != "sales" || listed[1]["state"] != "behind" {
			l.t.Errorf("the retries are %v", listed)
		}
	})
}

func TestCollectTakesTheDeadLettersThatAStoppedServiceHasStored(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	l := newLaneShop(newShop(t, places[1]), testkit.NewVirtualHost(t))
	l.readOnly(nil)
	l.options.PassDeadLetters = true // otherwise a letter that cannot be stored stays in its lane, as a retry
	stop := l.start()
	c := l.withURL()
	c.call("dlq", "collect", "orders.dlq", "--until-empty").wants(exitDone, "Collected 0 letters")

	l.exec("ALTER TABLE sekali_dead_letters ADD CONSTRAINT refuses CHECK (queue <> 'orders')")
	l.failing.Store("7-placed", errNoItem)
	l.send("7-placed")
	l.awaitRows("sekali_queued WHERE topic = 'orders.dlq.unstorable'", 1)
	stop()
	l.exec("ALTER TABLE sekali_dead_letters DROP CONSTRAINT refuses")

	c.call("status").wants(exitLeft, "sekali dlq collect orders.dlq.unstorable")
	c.call("dlq", "collect", "orders.dlq.unstorable", "--until-empty").wants(exitDone, "Collected 1 letter")
	c.call("explain", "7").wants(exitDone, "no such item")
}
