package cli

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

func TestARedriveKeepsItsRoutingKeyAlsoIfAQueueHasThatName(t *testing.T) {
	t.Parallel()
	team := newPlainTeam(t, places[0], "quorum")
	testkit.Declare(t, team.channel, nil, "order.paid")
	team.fail(nil, "order.paid")
	team.collect(1)

	team.redrive().wants(exitDone).lacks("routing key")
	team.expect(true, "order.paid")
	team.awaitDepth("order.paid", 0)
}

func TestThePlanNamesLettersWhoseRoutingKeyIsUnknown(t *testing.T) {
	t.Parallel()
	team := newPlainTeam(t, places[0], "classic")
	testkit.Must(t, team.channel.Publish("", "orders.dead", false, false, amqp.Publishing{MessageId: plainID(0)}))
	team.awaitDepth("orders.dead", 1)
	team.call("dlq", "collect", "orders.dead", "--until-empty", "--died-in", "orders").wants(exitDone)

	const warning = `1 letter will arrive with the routing key "orders", because no header records`
	team.redrive("--dry-run").wants(exitDone, warning)
	console := team.console()
	console.get("queue?name=orders", warning)
	console.get("letter?id=1", warning)
	console.post("send", "pick=1&why=x&option=accept-unknown", http.StatusConflict, warning)

	team.redrive().wants(exitDone, warning)
	team.expect(true, "orders")
}

func TestAConsumerCanRetryARedriveByItsExchangeAndRoutingKey(t *testing.T) {
	t.Parallel()
	for _, queueType := range []string{"classic", "quorum"} {
		t.Run(queueType, func(t *testing.T) {
			t.Parallel()
			team := newPlainTeam(t, places[0], queueType)
			team.fail(nil, "order.paid")
			team.collect(1)
			team.redrive().wants(exitDone)

			d := <-team.orders
			retry := amqp.Publishing{MessageId: d.MessageId, Headers: d.Headers, Body: d.Body}
			testkit.Must(t, team.channel.Publish(d.Exchange, d.RoutingKey, false, false, retry))
			testkit.Must(t, d.Ack(false))

			team.expect(true, "order.paid")
			team.awaitDepth("audit", 1) // the first delivery
		})
	}
}

func TestTheManualsOperatorMayRedriveToAConsumerWithoutSekali(t *testing.T) {
	t.Parallel()
	team := newPlainTeam(t, places[0], "classic")
	team.fail(nil, "order.paid")
	team.collect(1)

	page := strings.ReplaceAll(rolesPage(t, "RabbitMQ"), `orders\.stock`, "orders")
	_, operator, _ := strings.Cut(page, "add_user sekali_operator")
	granted := permissions.FindStringSubmatch(operator)
	team.redrive("--amqp", testkit.NewUser(t, team.url, granted[2], granted[3], granted[4])).wants(exitDone)
	team.expect(true, "order.paid")
}

func TestASecondDeathReachesOnlyTheDeadLetterQueueOfItsRoutingKey(t *testing.T) {
	t.Parallel()
	team := newPlainTeam(t, places[0], "classic")
	testkit.Declare(t, team.channel, nil, "other.dead")
	testkit.Must(t, team.channel.QueueBind("other.dead", "orders", "dlx", false, nil))
	team.fail(nil, "order.paid")
	team.collect(1)

	team.redrive().wants(exitDone)
	team.expect(false, "order.paid")
	team.collect(1)
	team.call("dlq", "collect", "other.dead", "--until-empty").wants(exitDone, "Collected 0 letters")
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
		caller{t: t, env: []string{"SEKALI_INBOX=" + dsn}}.create("inbox")
		c.call("dlq", "collect", "orders.dead", "--db", dsn).wants(exitFailed, "sekali migrate --apply")
	})
}

func TestShowNamesNoQueueThatAServiceLacks(t *testing.T) {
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
	s.create("queues")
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
