package cli

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestOperatorsSeePendingMessagesAsNoFailure(t *testing.T) {
	t.Parallel()
	l := newLaneShop(newShop(t, places[1]), testkit.NewVirtualHost(t))
	publish := l.startOnExchange(new(testkit.Log))

	early := service.NotYet(errors.New("the order is not placed"), time.Hour)
	for _, order := range []string{"1234", "2", "3"} {
		for _, step := range []string{"paid", "shipped"} {
			l.failing.Store(order+"-"+step, early)
			publish(order+step, order, step)
		}
	}
	l.awaitRows("sekali_queued WHERE behind = 2", 3)
	l.awaitRows("sekali_queued WHERE behind = 0 AND holder = '' AND due_at > now()", 3)

	l.call("status").wants(exitDone, "Pending after NotYet, which is no failure: 6 messages").lacks("Waiting for a retry", "Failures")
	l.call("retries", "list", "--lane", "1234").wants(exitDone, "1234paid", "1234shipped", "Pending until").lacks("failed", "behind  ")
	l.call("explain", "1234").wants(exitDone, "is pending: not yet: the order is not placed").lacks("If it needs one of them")
	for _, v := range l.consoles(l.caller) {
		v.sees("", http.StatusOK, "Pending after NotYet, which is no failure: 6 messages")
		v.sees("key?key=1234", http.StatusOK, "is pending", "order.shipped")
		v.sees("retries", http.StatusOK, "pending", "1234shipped")
	}

	l.failing.Delete("1234-paid")
	l.failing.Delete("1234-shipped")
	l.call("retries", "run", l.firstPendingOf("1234"), "--why", "it is settled").wants(exitDone)
	l.awaitRows("processed_messages", 2)
	l.wantsEvents("1234", "processed order.paid", "processed order.shipped")
}

func (l *laneShop) firstPendingOf(lane string) (id string) {
	l.t.Helper()
	testkit.Must(l.t, l.db.QueryRow("SELECT id FROM sekali_queued WHERE behind = 0 AND lane_name = $1", lane).Scan(&id))

	return id
}

func TestExplainNamesNotYetForAMessageThatBlocksItsLane(t *testing.T) {
	t.Parallel()
	l := newLaneShop(newShop(t, places[1]), testkit.NewVirtualHost(t))
	publish := l.startOnExchange(new(testkit.Log))

	l.failing.Store("1234-paid", errNoAnswer)
	publish("id-a", "1234", "paid")
	publish("id-b", "1234", "placed")
	l.awaitRows("sekali_queued WHERE behind = 1", 1)

	l.call("explain", "1234").wants(exitDone, "Later messages of a lane wait", "service.NotYet")
	for _, v := range l.consoles(l.caller) {
		v.sees("key?key=1234", http.StatusOK, "service.NotYet")
	}
}
