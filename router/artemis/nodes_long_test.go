//go:build long

package artemis_test

import (
	"io"
	"net"
	"net/url"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/service"
)

func fill(t *testing.T, address, queue string, count int) {
	t.Helper()
	b := connect(t, address, artemis.Config{})
	defer b.Close()
	for i := range count {
		testkit.Must(t, publish(t, b, queue, event(strconv.Itoa(i))))
	}
}

func TestTwoActiveNodes(t *testing.T) {
	t.Parallel()
	first := testkit.ArtemisURL(t)
	second := testkit.Start(t, "artemis").URL()
	both := first + "," + second

	t.Run("the service reports the unread node", func(t *testing.T) {
		t.Parallel()
		queue := testkit.Name(t)
		// Outside a cluster, the setting moves nothing.
		testkit.ManageArtemis(t, second, "broker", "addAddressSettings", queue, `{"redistributionDelay":0}`)
		s := startShop(t, both, queue, service.Options{})
		fill(t, second, queue, 20)

		s.log.Line(t, "WARN", "redistribution-delay", "20 messages")
		s.waitForStatus("", "redistribution-delay")
		s.waitForStatus(both, "redistribution-delay")
		testkit.Must(t, s.app.Ready())

		testkit.ManageArtemis(t, second, "queue."+queue, "removeAllMessages")
		s.waitForStatus(both, "")
	})

	t.Run("status reports a node that the service does not know", func(t *testing.T) {
		t.Parallel()
		queue := testkit.Name(t)
		s := startShop(t, first, queue, service.Options{})
		s.waitForStatus(second+","+first, "")

		fill(t, second, queue, 20)
		s.waitForStatus(both, "redistribution-delay")
	})

	t.Run("dead letters come from both", func(t *testing.T) {
		t.Parallel()
		queue := testkit.Name(t)
		fill(t, second, queue, 1)
		testkit.ManageArtemis(t, second, "queue."+queue, "sendMessagesToDeadLetterAddress", "")

		b := connect(t, both, artemis.Config{})
		dead := b.DeadLetterQueues(queue)[1]
		waitForCount(t, b, dead, 1)
		subscribe(t, b, dead, broker.SubscriberConfig{Queues: true})()
		waitForCount(t, b, dead, 0)
	})
}

func TestABackupAndASecondNameAreNoOtherNodes(t *testing.T) {
	t.Parallel()
	address := testkit.ArtemisURL(t)
	queue := testkit.Name(t)
	nodes := address + "," + forward(t, address, func(client, server net.Conn) { io.Copy(client, server) })
	for _, backup := range []func(net.Conn){func(net.Conn) {}, func(c net.Conn) { io.Copy(io.Discard, c) }} {
		u, _ := url.Parse(address)
		u.Host = serve(t, backup)
		nodes += "," + u.String()
	}

	fill(t, address, queue, 3)
	count, err := connect(t, nodes, artemis.Config{}).Count(t.Context(), queue)
	if err != nil || count != (broker.Count{Waiting: 3}) {
		t.Errorf("the count is %+v (%v)", count, err)
	}

	s := startShop(t, nodes, queue, service.Options{})
	testkit.Until(t, "all have run", func() bool { return s.handled.Load() == 3 })
	s.waitForStatus(nodes, "")
	if s.log.Count("Artemis") > 0 {
		t.Errorf("the log is\n%s", &s.log)
	}
}

func TestARestartOfANodeIsNoLoss(t *testing.T) {
	t.Parallel()
	server := testkit.Start(t, "artemis")
	other := testkit.ArtemisURL(t)
	log := new(testkit.Log)
	config := artemis.Config{Logger: log.Logger()}

	// The broker creates these queues, and may remove them at its start.
	alone := connect(t, server.URL(), config)
	var checks []func()
	for _, queue := range []string{"orders", "fleeting.orders"} {
		fill(t, server.URL(), queue, 1)
		next := subscribe(t, alone, queue, broker.SubscriberConfig{})
		next()
		waitForCount(t, alone, queue, 0)
		checks = append(checks, func() { fill(t, server.URL(), queue, 1); next() })
	}
	moving := testkit.Name(t)
	subscribe(t, connect(t, server.URL()+","+other, config), moving, broker.SubscriberConfig{})

	// This queue is deleted with a message, before its consumer is back.
	var cut atomic.Bool
	lossLog := new(testkit.Log)
	fill(t, server.URL(), "fleeting.full", 1)
	late := connect(t, gate(t, server.URL(), &cut), artemis.Config{Logger: lossLog.Logger()})
	held, err := trySubscribe(t, late, "fleeting.full", broker.SubscriberConfig{})
	testkit.Must(t, err)
	<-held
	cut.Store(true)

	server.Stop()
	log.Line(t, "connected to Artemis again", moving)
	server.Start()
	log.Line(t, "connected to Artemis again", "fleeting.orders")
	testkit.Until(t, "all queues are read again", func() bool { return alone.Ready() == nil })
	for _, check := range checks {
		check()
	}
	if log.Count(history.DeletedQueue) > 0 {
		t.Fatalf("a loss is reported:\n%s", log)
	}

	testkit.ManageArtemis(t, server.URL(), "broker", "destroyQueue", "fleeting.full", true)
	cut.Store(false)
	lossLog.Line(t, history.DeletedQueue)

	fill(t, server.URL(), moving, 2)
	log.Line(t, "2 messages", "redistribution-delay", moving)
	testkit.ManageArtemis(t, server.URL(), "broker", "destroyQueue", moving, true)
	log.Line(t, history.DeletedQueue, moving)
}

// gate returns a URL that takes no new connections while cut is set.
func gate(t *testing.T, address string, cut *atomic.Bool) string {
	return forward(t, address, func(client, server net.Conn) {
		if !cut.Load() {
			io.Copy(client, server)
		}
	})
}

func TestADeletionDuringAnOutageIsReportedUnderAnyNameOfTheNode(t *testing.T) {
	t.Parallel()
	address := testkit.ArtemisURL(t)
	queue := "fleeting." + testkit.Name(t)
	var firstCut, secondCut atomic.Bool
	secondCut.Store(true)
	log := new(testkit.Log)
	b := connect(t, gate(t, address, &firstCut)+","+gate(t, address, &secondCut), artemis.Config{Logger: log.Logger()})
	fill(t, address, queue, 1)
	subscribe(t, b, queue, broker.SubscriberConfig{})()
	waitForCount(t, b, queue, 0)

	firstCut.Store(true)
	testkit.ManageArtemis(t, address, "broker", "closeConsumerConnectionsForAddress", queue)
	log.Line(t, "does not work", queue)
	fill(t, address, queue, 1)
	testkit.ManageArtemis(t, address, "broker", "destroyQueue", queue, true)
	secondCut.Store(false)
	log.Line(t, history.DeletedQueue)
}
