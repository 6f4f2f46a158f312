package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const paymentKey = "order.placed"

// payTeam has no service with Sekali. Its exchange "shop" delivers each payment to the queues "pay" and "audit".
type payTeam struct {
	caller

	url string
	ch  *amqp.Channel
}

func newPayTeam(t *testing.T, payArgs amqp.Table) *payTeam {
	t.Helper()
	p := &payTeam{url: testkit.NewVirtualHost(t)}
	p.caller = caller{t: t, env: []string{"SEKALI_AMQP_URL=" + p.url, "SEKALI_DB=" + places[0].dsn(t), "SEKALI_WHO=ada"}}
	p.ch = testkit.Channel(t, p.url)
	testkit.Must(t, p.ch.Confirm(false))

	testkit.Declare(t, p.ch, payArgs, "pay")
	testkit.Declare(t, p.ch, nil, "audit")
	testkit.Must(t, p.ch.ExchangeDeclare("shop", amqp.ExchangeTopic, true, false, false, false, nil))
	for _, queue := range []string{"pay", "audit"} {
		testkit.Must(t, p.ch.QueueBind(queue, "#", "shop", false, nil))
	}

	return p
}

func payment() amqp.Publishing {
	return amqp.Publishing{
		Body: []byte(`{"order":"größe-1"}`), Headers: amqp.Table{"tenant": "acme", "try": int64(7)},
		ContentType: "application/json", ContentEncoding: "utf-8", DeliveryMode: amqp.Persistent, Priority: 3,
		CorrelationId: "c-1", ReplyTo: "answers", MessageId: "m-1", Timestamp: time.Unix(1_790_000_000, 0),
		Type: "Shop.Payment, Shop", AppId: "web",
	}
}

// copyOf returns a delivery as an application publishes it again.
func copyOf(d amqp.Delivery) amqp.Publishing {
	return amqp.Publishing{
		Body: d.Body, Headers: maps.Clone(d.Headers),
		ContentType: d.ContentType, ContentEncoding: d.ContentEncoding, DeliveryMode: d.DeliveryMode, Priority: d.Priority,
		CorrelationId: d.CorrelationId, ReplyTo: d.ReplyTo, MessageId: d.MessageId, Timestamp: d.Timestamp,
		Type: d.Type, AppId: d.AppId,
	}
}

func (p *payTeam) publish(exchange, key string, msg amqp.Publishing) {
	p.t.Helper()
	confirm, err := p.ch.PublishWithDeferredConfirm(exchange, key, false, false, msg)
	testkit.Must(p.t, err)
	if !confirm.Wait() {
		p.t.Fatal("the broker refused a message")
	}
}

// place publishes the payment, and lets "audit" process it.
func (p *payTeam) place() {
	p.t.Helper()
	p.publish("shop", paymentKey, payment())
	testkit.Take(p.t, p.ch, "audit")
}

func (p *payTeam) reject(queue string) {
	p.t.Helper()
	testkit.Until(p.t, "a message in "+queue, func() bool {
		d, ok, err := p.ch.Get(queue, false)
		testkit.Must(p.t, err)
		if ok {
			testkit.Must(p.t, d.Reject(false))
		}
		return ok
	})
}

// park publishes a message to an error queue, and collects it.
func (p *payTeam) park(queue, key string, msg amqp.Publishing) {
	p.t.Helper()
	testkit.Declare(p.t, p.ch, nil, queue)
	testkit.Must(p.t, p.ch.ExchangeDeclare(queue, amqp.ExchangeFanout, true, false, false, false, nil))
	testkit.Must(p.t, p.ch.QueueBind(queue, "", queue, false, nil))
	p.publish(queue, key, msg)
	p.call("dlq", "collect", queue, "--until-empty").wants(exitDone, "Collected 1 letter")
}

func (p *payTeam) redrive(choice ...string) result {
	p.t.Helper()
	return p.call(append(strings.Fields("dlq redrive --accept-unknown --yes --why fixed"), choice...)...)
}

// wantsBack wants "pay" to get the original payment once, and nothing in "audit" or the other queues.
func (p *payTeam) wantsBack(key string, others ...string) amqp.Delivery {
	p.t.Helper()
	d := testkit.Take(p.t, p.ch, "pay")
	got := copyOf(d)
	maps.DeleteFunc(got.Headers, func(name string, _ any) bool {
		return strings.HasPrefix(name, "sekali-") || name == "x-delivery-count" || name == "x-acquired-count"
	})
	if !reflect.DeepEqual(got, payment()) || d.RoutingKey != key {
		p.t.Errorf("with the key %q, want %q:\n got %+v\nwant %+v", d.RoutingKey, key, got, payment())
	}
	p.wantsEmpty(append(others, "pay", "audit")...)

	return d
}

func (p *payTeam) wantsEmpty(queues ...string) {
	p.t.Helper()
	for _, queue := range queues {
		if n := testkit.Depth(p.t, p.ch, queue); n != 0 {
			p.t.Errorf("%s has %d messages", queue, n)
		}
	}
}

// deadLettersTo returns the arguments of a queue whose dead letters go to another.
func deadLettersTo(queue, queueType string) amqp.Table {
	return amqp.Table{"x-queue-type": queueType, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue}
}

func (p *payTeam) declareWait(queue, next, queueType string) {
	p.t.Helper()
	args := deadLettersTo(next, queueType)
	args["x-message-ttl"] = int32(1)
	testkit.Declare(p.t, p.ch, args, queue)
}

func TestALetterOfATTLLoopReturnsToTheQueueThatRejectedIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		queueType string
		waits     []string
	}{
		"classic":        {"classic", []string{"pay.wait"}},
		"quorum":         {"quorum", []string{"later"}},
		"classic, tiers": {"classic", []string{"delay-5s", "delay-1m", "pay.retry.1h"}},
		"quorum, tiers":  {"quorum", []string{"a", "b"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPayTeam(t, deadLettersTo(c.waits[0], c.queueType))
			loop := slices.Concat(c.waits, []string{"pay"})
			for i, wait := range c.waits {
				p.declareWait(wait, loop[i+1], c.queueType)
			}

			p.place()
			for round := range 2 { // the letter fails again after its first redrive
				p.reject("pay")
				if len(c.waits) == 1 { // RabbitMQ 3.10 takes a second lap through several queues for a cycle, and drops the message
					p.reject("pay")
				}
				p.park("pay.parking", "", copyOf(testkit.Take(t, p.ch, "pay")))
				p.call("dlq", "show", "1").wants(exitDone, "rejected").lacks("TTL ran out")
				p.redrive("--queue", "pay").wants(exitDone)
				if round == 1 {
					p.wantsBack(paymentKey, c.waits...)
				}
			}
		})
	}
}

// The application acknowledges a failed message and publishes it to a wait queue, so the broker records no rejection.
func TestALetterThatOnlyWaitedNeedsItsQueue(t *testing.T) {
	t.Parallel()
	p := newPayTeam(t, nil)
	p.declareWait("pay.wait", "pay", "classic")
	testkit.Must(t, p.ch.QueueBind("pay.wait", paymentKey, "amq.direct", false, nil))
	p.place()
	p.publish("amq.direct", paymentKey, copyOf(testkit.Take(t, p.ch, "pay")))
	p.park("pay.parking", "", copyOf(testkit.Take(t, p.ch, "pay")))

	p.redrive("--all").wants(exitFailed, "name the missing queue", "dlq edit --queue pay.wait --to QUEUE")
	p.call("dlq", "edit", "--queue", "pay.wait", "--to", "pay", "--why", "it failed there").wants(exitDone)
	p.redrive("--all").wants(exitDone)
	p.wantsBack(paymentKey, "pay.wait")
}

func TestALetterThatExpiredInAWorkQueueReturnsToItsConsumer(t *testing.T) {
	t.Parallel()
	args := deadLettersTo("dead", "classic")
	args["x-message-ttl"] = int32(0) // unless a consumer takes it at once
	p := newPayTeam(t, args)
	testkit.Declare(t, p.ch, nil, "dead")
	p.place()
	testkit.Until(t, "it has expired", func() bool { return testkit.Depth(t, p.ch, "dead") == 1 })
	p.call("dlq", "collect", "dead", "--until-empty").wants(exitDone)

	p.redrive("--all").wants(exitFailed, "start its consumer")
	deliveries, err := p.ch.Consume("pay", "", true, false, false, false, nil)
	testkit.Must(t, err)
	p.redrive("--all").wants(exitDone)
	select {
	case d := <-deliveries:
		if d.RoutingKey != paymentKey {
			t.Errorf("routing key %q", d.RoutingKey)
		}
	case <-time.After(patience):
		t.Fatal("the letter did not come")
	}
	p.wantsEmpty("audit")
}

// adding returns a function that fails as a framework does which adds headers to the message.
func adding(headers amqp.Table) func(amqp.Delivery) amqp.Publishing {
	return func(d amqp.Delivery) amqp.Publishing {
		failed := copyOf(d)
		maps.Copy(failed.Headers, headers)
		return failed
	}
}

// wrapping returns a function that fails as EasyNetQ does. headers are the payment's, as its serializer writes them.
func wrapping(headers string) func(amqp.Delivery) amqp.Publishing {
	return func(d amqp.Delivery) amqp.Publishing {
		text, _ := json.Marshal(string(d.Body)) //nolint:errchkjson // it is a string
		body := fmt.Appendf(nil, `{"RoutingKey":%q,"Exchange":%q,"Queue":"pay",
			"Exception":"System.Exception: card declined\r\n   at Shop.Pay()","Message":%s,"DateTime":"2026-07-01T10:00:00.1234567Z",
			"BasicProperties":{"ContentType":"application/json","ContentEncoding":"utf-8","DeliveryMode":2,"Priority":3,
			"CorrelationId":"c-1","ReplyTo":"answers","MessageId":"m-1","Timestamp":1790000000,"Type":"Shop.Payment, Shop",
			"AppId":"web","Headers":%s}}`, d.RoutingKey, d.Exchange, text, headers)
		return amqp.Publishing{Type: "EasyNetQ.SystemMessages.Error, EasyNetQ", DeliveryMode: amqp.Persistent, Body: body}
	}
}

func TestTheLettersOfErrorQueuesReturnToTheQueueThatFailed(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		errorQueue string
		fail       func(amqp.Delivery) amqp.Publishing
		key        string // with which the letter arrives
	}{
		"MassTransit": {"audit_error", adding(amqp.Table{
			"MT-Reason": "fault", "MT-Fault-Message": "card declined", "MT-Fault-StackTrace": "at Shop.Pay()",
			"MT-Fault-InputAddress": "rabbitmq://localhost/my%2Fhost/pay?durable=false", "MT-Fault-RetryCount": int32(3),
		}), paymentKey},
		"NServiceBus": {"error", adding(amqp.Table{
			"NServiceBus.FailedQ": "pay", "NServiceBus.ExceptionInfo.Message": "card declined", "NServiceBus.Retries": "3",
			"NServiceBus.TimeOfFailure": "2026-07-01 10:00:00:000000 Z",
		}), "pay"},
		"Rebus": {"audit.dlq", adding(amqp.Table{
			"rbs2-source-queue": "pay", "rbs2-delivery-count": "6",
			"rbs2-error-details": "5 unhandled exceptions: 07/01/2026 10:00:00 +00:00: System.Exception: card declined\n   at Shop.Pay()",
		}), "pay"},
		"EasyNetQ 7": {"EasyNetQ_Default_Error_Queue", wrapping(`{"tenant":"acme","try":7}`), paymentKey},
		"EasyNetQ 8": {
			"EasyNetQ_Default_Error_Queue", wrapping(`{"tenant":{"Type":14,"Value":"YWNtZQ=="},"try":{"Type":8,"Value":7}}`), paymentKey,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPayTeam(t, nil)
			p.place()

			d := testkit.Take(t, p.ch, "pay")
			for range 2 { // the second failure belongs to the same letter
				p.park(c.errorQueue, d.RoutingKey, c.fail(d))
				p.call("dlq", "show", "1").wants(exitDone, "waiting", "card declined")
				p.redrive("--queue", "pay").wants(exitDone)
				d = p.wantsBack(c.key, c.errorQueue)
			}
		})
	}
}

// Spring's recoverer records the exchange and the routing key, which "audit" has, too.
func TestARedriveWithoutAQueueSaysHowToNameIt(t *testing.T) {
	t.Parallel()
	p := newPayTeam(t, nil)
	p.place()
	d := testkit.Take(t, p.ch, "pay")
	p.park("errors", "error."+paymentKey, adding(amqp.Table{
		"x-exception-message": "card declined", "x-original-exchange": "shop", "x-original-routingKey": paymentKey,
	})(d))

	const missing = "name the missing queue"
	p.redrive("1").wants(exitFailed, missing, "dlq edit 1 --to QUEUE")
	p.redrive("--all", "--dry-run").wants(exitLeft, missing)
	p.call("dlq", "redrive", "--all", "--yes", "--why", "fixed").wants(exitFailed, missing).lacks("--accept-unknown")

	p.park("error", "", adding(amqp.Table{"NServiceBus.FailedQ": "pay", "NServiceBus.ExceptionInfo.ExceptionType": "Declined"})(d))
	p.redrive("--all").wants(exitLeft, missing, "dlq edit ID --to QUEUE")
	p.wantsBack("pay")

	p.call("dlq", "edit", "1", "--to", "pay", "--why", "it failed there").wants(exitDone)
	p.redrive("1").wants(exitDone)
	p.wantsBack(paymentKey)
}

// A plain Watermill router has two handlers of the topic "orders". The queue of "mail" is named like the topic.
func TestEachHandlerOfAPlainRouterGetsOnlyItsOwnPoisonedMessage(t *testing.T) {
	t.Parallel()
	p := newPayTeam(t, nil)
	plain := wamqp.NewDurablePubSubConfig(p.url, wamqp.GenerateQueueNameTopicName)
	suffixed := wamqp.NewDurablePubSubConfig(p.url, wamqp.GenerateQueueNameTopicNameWithSuffix("stock"))
	publisher := opened(t, wamqp.NewPublisher, plain)
	testkit.Must(t, opened(t, wamqp.NewSubscriber, plain).SubscribeInitialize("poison"))

	router := message.NewDefaultRouter(nil)
	poison, err := wmiddleware.PoisonQueue(publisher, "poison")
	testkit.Must(t, err)
	router.AddMiddleware(poison)

	var firstRuns atomic.Int32
	redriven := make(chan string, 8)
	for name, config := range map[string]wamqp.Config{"mail": plain, "stock": suffixed} {
		router.AddConsumerHandler(name, "orders", opened(t, wamqp.NewSubscriber, config), func(msg *message.Message) error {
			if firstRuns.Add(1) > 4 {
				redriven <- fmt.Sprint(name, " ", msg.UUID, " ", string(msg.Payload), " ", msg.Metadata["tenant"])
			} else if string(msg.Payload) == "bad for "+name {
				return errors.New("no such item")
			}
			return nil
		})
	}
	testkit.Run(t, router.Run, router.Running())

	for _, name := range []string{"mail", "stock"} {
		msg := message.NewMessage("for-"+name, []byte("bad for "+name))
		msg.Metadata.Set("tenant", "acme")
		testkit.Must(t, publisher.Publish("orders", msg))
	}
	testkit.Until(t, "both are poisoned", func() bool { return firstRuns.Load() == 4 && testkit.Depth(t, p.ch, "poison") == 2 })
	p.call("dlq", "collect", "poison", "--until-empty").wants(exitDone)

	p.redrive("--all").wants(exitFailed, "name its missing queue", "--header 'handler_poisoned=stock' --to QUEUE")
	p.call("dlq", "edit", "--header", "handler_poisoned=stock", "--to", "orders_stock", "--why", "its queue").wants(exitDone)
	p.redrive("--all").wants(exitDone)

	// Each handler takes its messages in order, so a letter of the other would come before this one.
	testkit.Must(t, publisher.Publish("orders", message.NewMessage("last", nil)))
	want := map[string]bool{
		"mail for-mail bad for mail acme": true, "stock for-stock bad for stock acme": true, "mail last  ": true, "stock last  ": true,
	}
	for len(want) > 0 {
		select {
		case got := <-redriven:
			if !want[got] {
				t.Fatalf("a handler got %q", got)
			}
			delete(want, got)
		case <-time.After(patience):
			t.Fatalf("no handler got %v", want)
		}
	}
}

func TestARedriveByConsumerSaysThatLettersOfAnOldPoisonQueueStay(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("stock")
	redrive := strings.Fields("dlq redrive --consumer stock --yes --why fixed")
	url := testkit.NewVirtualHost(t)
	testkit.Declare(t, testkit.Channel(t, url), nil, "stock")
	s.env = append(s.env, "SEKALI_AMQP_URL="+url)

	s.call(redrive...).wants(exitDone)
	s.collectsForeign("x", message.Metadata{"topic_poisoned": "placed", "handler_poisoned": "stock", "reason_poisoned": "no"})
	s.call(redrive...).wants(exitLeft, "--queue placed --header 'handler_poisoned=stock'")

	s.collects("stock", "order-1")
	s.call(redrive...).wants(exitLeft, "1 sent", "handler_poisoned=stock")

	s.call("dlq", "discard", "1", "--why", "test").wants(exitDone)
	s.call(redrive...).wants(exitDone)
}
