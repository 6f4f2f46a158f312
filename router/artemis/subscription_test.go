package artemis_test

import (
	"bytes"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/artemis"
)

// proxy returns a URL whose connections hear nothing while silent is set. It cuts a connection on which the broker
// sends the word "poison".
func proxy(t *testing.T, address string, silent *atomic.Bool) string {
	return forward(t, address, func(client, server net.Conn) {
		for buffer := make([]byte, 64<<10); ; {
			n, err := server.Read(buffer)
			if err != nil {
				return
			}
			if bytes.Contains(buffer[:n], []byte("poison")) {
				failConnection(t, address, server)
				return
			}
			if !silent.Load() {
				client.Write(buffer[:n])
			}
		}
	})
}

func TestTheBrokerGivesUpOnlyTheMessageThatCrashes(t *testing.T) {
	t.Parallel()
	address, queue := testkit.ArtemisURL(t), "four."+testkit.Name(t)
	b := connect(t, address, artemis.Config{})
	for _, id := range []string{"1", "2", "poison", "3", "4", "5"} {
		testkit.Must(t, publish(t, b, queue, event(id, wire.HeaderGroup, "g")))
	}

	crashing := connect(t, proxy(t, address, new(atomic.Bool)), artemis.Config{})
	next := subscribe(t, crashing, queue, broker.SubscriberConfig{})
	var got []string
	for len(got) < 5 {
		if id := next().UUID; !slices.Contains(got, id) {
			got = append(got, id)
		}
	}
	if !slices.IsSorted(got) {
		t.Errorf("the group ran as %v", got)
	}
	waitForCount(t, b, b.DeadLetterQueues(queue)[1], 1)
}

func TestSuspectsOfAnotherInstanceAreHeldOneAtATime(t *testing.T) {
	t.Parallel()
	address, queue := testkit.ArtemisURL(t), testkit.Name(t)
	b := connect(t, address, artemis.Config{})
	testkit.Must(t, publish(t, b, queue, event("a"), event("b"), event("c")))
	crash := func() {}
	testkit.Until(t, "another instance holds three suspects", func() bool {
		crash()
		var session *amqp.Session
		session, crash = foreign(t, address)
		receiver, err := session.NewReceiver(t.Context(), queue, &amqp.ReceiverOptions{Credit: 3})
		testkit.Must(t, err)

		suspects := true
		for range 3 {
			m, err := receiver.Receive(t.Context(), nil)
			testkit.Must(t, err)
			suspects = suspects && m.Header.DeliveryCount >= 2
		}
		return suspects
	})

	testkit.Must(t, publish(t, b, queue, event("harmless")))
	messages, err := trySubscribe(t, b, queue, broker.SubscriberConfig{Concurrency: 4})
	testkit.Must(t, err)
	(<-messages).Ack()
	crash()

	for range 3 {
		msg := <-messages
		if d, _ := broker.DeliveryOf(msg.Context()); !d.Redelivered {
			t.Errorf("%s is not marked as redelivered", msg.UUID)
		}
		testkit.Until(t, "it is held alone", func() bool {
			return testkit.ManageArtemis(t, address, "queue."+queue, "getDeliveringCount") == "1"
		})
		msg.Ack()
	}
}

func TestAnOrderlyStopCountsNothingAndKeepsTheOrder(t *testing.T) {
	t.Parallel()
	b, queue := connect(t, testkit.ArtemisURL(t), artemis.Config{}), testkit.Name(t)
	const stops = 15 // more than max-delivery-attempts
	for i := range stops {
		testkit.Must(t, publish(t, b, queue, event(strconv.Itoa(i), wire.HeaderGroup, "g")))
	}

	for i := range stops {
		sub, _ := b.Subscriber(broker.SubscriberConfig{Concurrency: 4})
		messages, err := sub.Subscribe(t.Context(), queue)
		testkit.Must(t, err)
		msg := <-messages
		if d, _ := broker.DeliveryOf(msg.Context()); msg.UUID != strconv.Itoa(i) || d.Redelivered {
			t.Errorf("message %d is %s, redelivered: %t", i, msg.UUID, d.Redelivered)
		}
		msg.Ack()
		testkit.Must(t, sub.Close())
	}
}

func TestItReconnectsAfterASilentNetwork(t *testing.T) {
	t.Parallel()
	silent, queue := new(atomic.Bool), testkit.Name(t)
	b := connect(t, proxy(t, testkit.ArtemisURL(t), silent), artemis.Config{Timeout: 3 * time.Second})
	next := subscribe(t, b, queue, broker.SubscriberConfig{})
	send := func() bool { return publish(t, b, queue, event("1")) == nil }
	testkit.Until(t, "it is sent", send)
	next()

	silent.Store(true)
	if send() {
		t.Error("an event is confirmed without an answer")
	}
	testkit.Until(t, "it notices", func() bool { return strings.Contains(fmt.Sprint(b.Ready()), queue) })
	silent.Store(false)
	testkit.Until(t, "it recovers", func() bool { return b.Ready() == nil && send() })
	next()
}

func TestAWrongQueueIsRefusedWithTheFix(t *testing.T) {
	t.Parallel()
	address, name := testkit.ArtemisURL(t), testkit.Name(t)
	b := connect(t, address, artemis.Config{Service: "stock"})
	testkit.ManageArtemis(t, address, "broker", "createQueue", name, name+".q", true, "ANYCAST")
	testkit.ManageArtemis(t, address, "broker", "createQueue", name+".t", name+".sub", true, "MULTICAST")

	for topic, fix := range map[string]string{
		name: name + "::" + name + ".q", name + ".q": name + "::" + name + ".q", "topic://" + name: "remove PubSub",
		name + ".t": "set PubSub", name + "::typo": "create it", name + ".#": "wildcards", name + ".dlq": "another name",
	} {
		wantError(t, b.Declare(t.Context(), topic, b.Queue(topic)), nil, fix)
	}
	wantError(t, connect(t, address, artemis.Config{NoDeclare: true}).Declare(t.Context(), name+"2", ""), nil, "create it")
	_, err := trySubscribe(t, b, name+"3", broker.SubscriberConfig{Selector: "= ="})
	wantError(t, err, nil, "correct the selector")
	_, err = trySubscribe(t, b, "topic://"+name+"4", broker.SubscriberConfig{Selector: "n = 1"})
	wantError(t, err, nil, "give the queue a filter")

	for to, existing := range map[string]string{
		name: name + "::" + name + ".q", "topic://" + name + ".t": name + ".t::" + name + ".sub",
	} {
		testkit.Must(t, publish(t, b, to, event("1")))
		subscribe(t, b, existing, broker.SubscriberConfig{})()
	}
}

func TestADeadLetterQueueForEachAddressMayComeLater(t *testing.T) {
	t.Parallel()
	address, queue := testkit.ArtemisURL(t), "owndlq."+testkit.Name(t)
	b := connect(t, address+"?dlq=DLA::DLQ.*", artemis.Config{})
	next := subscribe(t, b, b.DeadLetterQueues(queue)[1], broker.SubscriberConfig{Queues: true})

	testkit.Must(t, publish(t, b, queue, event("1")))
	testkit.ManageArtemis(t, address, "queue."+queue, "sendMessagesToDeadLetterAddress", "")
	next()
}
