//go:build long

package artemis_test

import (
	"math"
	"strconv"
	"sync"
	"testing"

	"github.com/Azure/go-amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/service"
)

func TestGroupsAreBoundedAndANewInstanceGetsItsShareInOrder(t *testing.T) {
	t.Parallel()
	const groups = 1500
	address := testkit.ArtemisURL(t)
	queue := testkit.Name(t)

	var mu sync.Mutex
	var handled [2]int
	latest := make(map[string]int)
	start := func(instance int) {
		b := connect(t, address, artemis.Config{})
		messages, err := trySubscribe(t, b, queue, broker.SubscriberConfig{Concurrency: 8})
		testkit.Must(t, err)
		go func() {
			for msg := range messages {
				d, _ := broker.DeliveryOf(msg.Context())
				number, _ := strconv.Atoi(msg.UUID)
				mu.Lock()
				if number <= latest[d.Lane] {
					t.Errorf("message %d of group %s follows %d", number, d.Lane, latest[d.Lane])
				}
				latest[d.Lane] = number
				handled[instance]++
				mu.Unlock()
				msg.Ack()
			}
		}()
	}

	producer := connect(t, address, artemis.Config{})
	sent := 0
	send := func(count, groups int) (bySecond int) {
		var batch []*message.Message
		for range count {
			sent++
			batch = append(batch, event(strconv.Itoa(sent), wire.HeaderGroup, strconv.Itoa(sent%groups)))
		}
		testkit.Must(t, publish(t, producer, queue, batch...))
		testkit.Until(t, "all have run", func() bool {
			mu.Lock()
			defer mu.Unlock()
			bySecond = handled[1]
			return handled[0]+bySecond == sent
		})
		return bySecond
	}

	start(0)
	send(groups, groups)
	kept, err := strconv.Atoi(testkit.ManageArtemis(t, address, "queue."+queue, "getGroupCount"))
	if err != nil || kept > 1021 {
		t.Fatalf("the broker keeps %d groups (%v)", kept, err)
	}

	start(1)
	testkit.Until(t, "the second instance gets groups of the first", func() bool { return send(200, 20) > 0 })
}

func TestOnlyANewQueueWithoutASelectorGetsBuckets(t *testing.T) {
	t.Parallel()
	address := testkit.ArtemisURL(t)
	name := testkit.Name(t)
	testkit.ManageArtemis(t, address, "broker", "createQueue", name+".old", name+".old", true, "ANYCAST")
	startShop(t, address, name+".shared", service.Options{Selector: "n = 1"})

	log := new(testkit.Log)
	b := connect(t, address, artemis.Config{Logger: log.Logger()})
	for suffix, want := range map[string]string{".old": "-1", ".shared": "-1", ".new": "1021"} {
		subscribe(t, b, name+suffix, broker.SubscriberConfig{})
		if got := testkit.ManageArtemis(t, address, "queue."+name+suffix, "getGroupBuckets"); got != want {
			t.Fatalf("the queue %s has %s buckets, want %s", suffix, got, want)
		}
	}

	subscribe(t, b, name+".new", broker.SubscriberConfig{Selector: "n = 1"})
	log.Line(t, "WARN", "selector", "group-buckets")

	session, _ := foreign(t, address)
	sender, err := session.NewSender(t.Context(), name+".new", nil)
	testkit.Must(t, err)
	closing := &amqp.MessageProperties{GroupID: new("g"), GroupSequence: new(uint32(math.MaxUint32))}
	testkit.Must(t, sender.Send(t.Context(), &amqp.Message{Properties: closing, Value: "1"}, nil))
	log.Line(t, "WARN", "JMSXGroupSeq", "group-buckets")
}

func TestTheBrokersNumberOfBucketsStands(t *testing.T) {
	t.Parallel()
	address := testkit.ArtemisURL(t)
	queue := testkit.Name(t)
	testkit.ManageArtemis(t, address, "broker", "addAddressSettings", queue, `{"defaultGroupBuckets":7}`)

	subscribe(t, connect(t, address, artemis.Config{}), queue, broker.SubscriberConfig{})
	if got := testkit.ManageArtemis(t, address, "queue."+queue, "getGroupBuckets"); got != "7" {
		t.Errorf("the queue has %s buckets", got)
	}
}
