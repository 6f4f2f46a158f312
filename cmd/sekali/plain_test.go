package main

import (
	"context"
	"crypto/rand"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	transport "github.com/sekali-mq/sekali/middleware/broker"
)

// orderKeys returns the routing keys of n orders.
func orderKeys(n int) []string {
	return slices.Repeat([]string{"order.paid", "order.cancelled"}, n/2)
}

func TestATeamWithoutSekaliGetsItsLettersBackInOrder(t *testing.T) {
	t.Parallel()
	for i, queueType := range []string{"classic", "quorum"} {
		t.Run(queueType, func(t *testing.T) {
			t.Parallel()
			team := newPlainTeam(t, places[1+i], queueType)
			keys := orderKeys(1000)
			team.fail(nil, keys...)

			collected := team.collect(1000).wants(exitDone, "created the tables", "Next: sekali dlq list")
			list := team.call("dlq", "list").wants(exitDone,
				"Message ID: m-999, routing key: order.cancelled", `Body: {"order": 999, "token": "xxxxx"}`)
			for i, row := range team.call("dlq", "list", "--oldest", "--limit", "0", "--json").wants(exitDone).lines() {
				if row["message_id"] != plainID(i) || row["routing_key"] != keys[i] || row["body_start"] == nil {
					t.Fatalf("letter %d is %v", i, row)
				}
			}

			for _, r := range []result{
				collected, list, team.call("dlq", "show", "1"), team.call("dlq", "redrive", "--queue", "orders", "--dry-run"),
				team.redrive("--dry-run", "--ramp"), team.redrive("--dry-run", "--as-new", "--verdict", "unknown"), team.call("status"),
			} {
				if strings.Contains(r.both, "inbox") {
					t.Errorf("sekali %v speaks of inboxes:\n%s", r.args, r.both)
				}
			}

			if sent := team.redrive().wants(exitDone); strings.Contains(sent.both, "routing key") {
				t.Errorf("a warning about keys that are kept:\n%s", sent.both)
			}
			team.expect(true, keys...)
			team.awaitDepth("audit", 1000) // the first deliveries
			team.awaitDepth("orders.dead", 0)
		})
	}
}

func TestALetterKeepsItsRoutingKeyThroughASecondDeath(t *testing.T) {
	t.Parallel()
	team := newPlainTeam(t, places[0], "quorum")
	testkit.Declare(t, team.channel, nil, "copied", "blind")
	keys := []string{"order.paid", "", "order.cancelled"}
	team.fail(amqp.Table{"CC": []any{"copied"}, "BCC": []any{"blind"}}, keys...)

	for _, ack := range []bool{false, true} {
		team.collect(3)
		team.call("dlq", "count").wants(exitDone, "3")
		team.redrive().wants(exitDone)
		team.expect(ack, keys...)
	}
	team.awaitDepth("copied", 0)
	team.awaitDepth("blind", 0)
}

func TestThePlanNamesRoutingKeysThatCannotBeKept(t *testing.T) {
	t.Parallel()
	for _, queueType := range []string{"classic", "quorum"} {
		t.Run(queueType, func(t *testing.T) {
			t.Parallel()
			team := newPlainTeam(t, places[0], queueType)
			team.fail(nil, "order.paid", "order.cancelled", "order.shipped", "order.late")
			team.collect(4)
			testkit.Declare(t, team.channel, nil, "order.paid")
			_, err := team.channel.QueueDeclare("order.shipped", false, false, true, false, nil)
			testkit.Must(t, err)

			warnings := []string{
				`1 letter will arrive with the routing key "orders" instead of "order.paid", because another queue has the key as its name`,
				`1 letter will arrive with the routing key "orders" instead of "order.shipped", because the broker does not say`,
			}
			if plan := team.redrive("--dry-run").wants(exitDone, warnings...); strings.Contains(plan.both, "order.late") {
				t.Errorf("the plan names a key that is safe:\n%s", plan.both)
			}
			console := team.console()
			console.get("queue?name=orders", warnings...)
			console.get("letter?id=1", warnings[0])
			console.post("send", "pick=1&pick=2&why=x&option=accept-unknown", http.StatusConflict, warnings[0])

			testkit.Declare(t, team.channel, nil, "order.late")
			team.redrive().wants(exitDone, `"order.late", "order.paid"`)
			team.expect(true, "orders", "order.cancelled", "orders", "orders")
			for _, other := range []string{"order.paid", "order.shipped", "order.late"} {
				team.awaitDepth(other, 0)
			}
		})
	}
}

func TestTheConsoleCollectsAndRedrivesForATeamWithoutSekali(t *testing.T) {
	t.Parallel()
	team := newPlainTeam(t, places[0], "classic")
	team.fail(nil, "order.paid")
	team.collect(1) // the console then knows the dead letter queue
	team.call("dlq", "park", "1", "--why", "x").wants(exitDone)
	_, err := team.channel.QueuePurge("audit", false)
	testkit.Must(t, err)

	keys := orderKeys(40)
	team.fail(amqp.Table{"round": "2"}, keys...)
	console := team.console()
	testkit.Until(t, "the console has collected all", func() bool { // one request has a time limit
		console.post("collect", "queue=orders", http.StatusOK)
		return team.call("dlq", "count", "--collected").out == "41\n"
	})

	list := console.get("letters", "Message ID: m-39", "routing key: order.cancelled", `{"order": 39, "token": "xxxxx"}`)
	queue := console.get("queue?name=orders", "40 would be sent", `value="accept-unknown"`)
	for line := range strings.Lines(list + queue + console.get("") + console.get("letter?id=2")) {
		if strings.Contains(line, " inbox") {
			t.Errorf("the console speaks of inboxes: %s", line)
		}
	}

	form := "died-in=orders&why=fixed&shown=" + found(t, queue, shownField)
	console.post("send", form, http.StatusConflict, "may have been processed")
	console.post("send", form+"&option=accept-unknown", http.StatusOK)
	team.expect(true, keys...)
}

func TestCollectCreatesNoTablesBesideOthers(t *testing.T) {
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		dsn := p.dsn(t)
		c := caller{t: t, env: []string{"SEKALI_AMQP_URL=" + testkit.NewVirtualHost(t)}}
		c.call("inbox", "migrate", "--inbox", dsn).wants(exitDone)
		c.call("dlq", "collect", "orders.dead", "--db", dsn).wants(exitFailed, "sekali dlq migrate")
	})
}

func TestShowNamesNoQueueThatAServiceWithStoredRetriesLacks(t *testing.T) {
	t.Parallel()
	l := newLaneShop(newShop(t, places[0]), testkit.NewVirtualHost(t))
	l.start()
	l.failing.Store("7-placed", errNoItem)
	l.send("7-placed")
	l.awaitRows("sekali_dead_letters", 1)

	l.call("dlq", "show", "1").wants(exitDone, "Collected from its service, which keeps dead letters in the database")
}

func TestCollectKeepsTheOrderOfABrokerWhoseServicesHaveQueuesInATable(t *testing.T) {
	t.Parallel()
	server := memorybroker.New(memorybroker.Faults{})
	scheme := "memory" + strings.ToLower(rand.Text())
	transport.Register(scheme, func(string, transport.URLConfig) (transport.Broker, error) {
		return withLetterQueue{onlyDLQ{server.Connect("")}}, nil
	})
	for i := range 200 {
		dead := message.NewMessage(plainID(i), nil)
		testkit.Must(t, server.Connect("").ToQueues().PublishEach(t.Context(), "orders.dlq", dead)[0])
	}

	s := newShop(t, places[0])
	s.call("migrate", "queues", "--apply").wants(exitDone)
	testkit.Until(t, "all are collected", func() bool {
		s.call("dlq", "collect", "orders.dlq", "--until-empty", "--broker", scheme+"://").wants(exitDone)
		return testkit.Count(t, s.db, "SELECT count(*) FROM sekali_dead_letters") == 200
	})
	for i, row := range s.call("dlq", "list", "--oldest", "--limit", "0", "--json").wants(exitDone).lines() {
		if row["message_id"] != plainID(i) {
			t.Fatalf("letter %d is %v", i, row)
		}
	}
}

// withLetterQueue is a broker that has every queue.
type withLetterQueue struct{ onlyDLQ }

func (withLetterQueue) Count(context.Context, string) (transport.Count, error) {
	return transport.Count{}, nil
}
