package kafka_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/kafka"
)

func producerAt(t *testing.T, url string, c kafka.Config) *kafka.Transport {
	c.Logger = new(testkit.Log).Logger()
	b, err := kafka.NewTransport(url, c)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, b.Close()) })

	return b
}

func keyedEvent(key, body string) *message.Message {
	msg := message.NewMessage(rand.Text(), []byte(body))
	msg.Metadata[wire.HeaderSendKey] = key

	return msg
}

func wantResult(t *testing.T, b *kafka.Transport, topic string, msg *message.Message, want broker.Result, says ...string) {
	t.Helper()
	err := b.ToTopics().PublishEach(t.Context(), topic, msg)[0]
	if got := broker.ResultOf(err); got != want {
		t.Fatalf("the event is %s, want %s: %v", got, want, err)
	}
	testkit.Says(t, fmt.Sprint(err), says...)
}

// firstRecords waits for n records of a topic.
func firstRecords(t *testing.T, url, topic string, n int) (records []*kgo.Record) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	for client := kafkakit.Client(t, url, kgo.ConsumeTopics(topic)); len(records) < n; {
		records = append(records, client.PollRecords(ctx, n-len(records)).Records()...)
		testkit.Must(t, ctx.Err())
	}

	return records
}

func TestOnlyTheRecordAtFaultIsRefusedAndTheOthersKeepTheirOrder(t *testing.T) {
	t.Parallel()
	url := testkit.KafkaURL(t)
	topic := kafkakit.Topic(t, kafkakit.Client(t, url), 1, "cleanup.policy=compact", "max.message.bytes=2000")

	var msgs []*message.Message
	for i := range 100 {
		msgs = append(msgs, keyedEvent("k", strconv.Itoa(i)))
	}
	msgs[10], msgs[50].Payload = keyedEvent("", "no key"), make([]byte, 100_000)
	msgs[70].Metadata[wire.HeaderSendPartition] = "\x00\x00\x00\x07"
	fixes := map[int]string{10: "Topic.RecordKey", 50: "max.message.bytes", 70: "no partition 7"}

	var want, got []string
	for i, err := range producerAt(t, url, kafka.Config{}).ToTopics().PublishEach(t.Context(), topic, msgs...) {
		if fixes[i] == "" {
			testkit.Must(t, err)
			want = append(want, strconv.Itoa(i))
		} else {
			testkit.Says(t, fmt.Sprint(broker.ResultOf(err), err), "refused", fixes[i])
		}
	}
	for _, r := range firstRecords(t, url, topic, len(want)) {
		got = append(got, string(r.Value))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the topic has %v", got)
	}
}

func TestAPublisherFollowsItsTopicThroughDeletions(t *testing.T) {
	t.Parallel()
	url := testkit.KafkaURL(t)
	admin, event, noRoute := kafkakit.Client(t, url), keyedEvent("k", "1"), broker.ErrNoRoute.Error()
	topic := kafkakit.Topic(t, admin, 3)
	b, modest := producerAt(t, url, kafka.Config{}), producerAt(t, url, kafka.Config{NoDeclare: true})
	wantResult(t, b, topic, event, broker.Confirmed)
	wantResult(t, modest, topic, event, broker.Confirmed)

	kafkakit.DeleteTopic(t, admin, topic)
	wantResult(t, modest, topic, event, broker.Refused, noRoute, "create it")
	for _, mark := range []string{wire.HeaderConsumerDeclares, wire.HeaderReply} {
		marked := event.Copy()
		marked.Metadata[mark] = topic
		wantResult(t, producerAt(t, url, kafka.Config{}), topic, marked, broker.Refused, noRoute)
	}

	for _, each := range []*kafka.Transport{producerAt(t, url, kafka.Config{}), b, modest} {
		wantResult(t, each, topic, event, broker.Confirmed)
	}
	firstRecords(t, url, topic, 3)
}

func TestAPublisherNeedsOnlyTheRightToWrite(t *testing.T) {
	t.Parallel()
	topic, event := kafkakit.Topic(t, kafkakit.Client(t, testkit.KafkaURL(t)), 1), keyedEvent("k", "1")
	user := kafkakit.NewUser(t, "read topic "+topic)
	b := producerAt(t, user.URL()+"?sasl=scram-sha-256", kafka.Config{})

	wantResult(t, b, topic, event, broker.Refused, "ACL Write")
	wantResult(t, b, topic+"-new", event, broker.Refused, "ACL Write")
	user.Grant("write topic " + topic)
	wantResult(t, b, topic, event, broker.Confirmed)
	user.Grant("write topic " + topic + "-new")
	wantResult(t, b, topic+"-new", event, broker.Refused, broker.ErrNoRoute.Error(), "grant Create")
	user.Revoke("write topic " + topic)
	wantResult(t, b, topic, event, broker.Refused, "ACL Write")
}

// fakeWith starts franz-go's fake with topics of two partitions.
func fakeWith(t *testing.T, topics ...string) (cluster *kfake.Cluster, url string) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, topics...))
	testkit.Must(t, err)
	t.Cleanup(cluster.Close)

	return cluster, "kafka://" + cluster.ListenAddrs()[0]
}

func TestAnUnansweredPublishEndsWithItsContext(t *testing.T) {
	t.Parallel()
	cluster, url := fakeWith(t, "orders")
	b := producerAt(t, url, kafka.Config{})

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cluster.ControlKey(kmsg.Produce.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		cancel()
		return nil, nil, true
	})

	if err := b.ToTopics().PublishEach(ctx, "orders", keyedEvent("k", "1"))[0]; broker.ResultOf(err) != broker.Unknown {
		t.Errorf("the event is %s: %v", broker.ResultOf(err), err)
	}
	wantResult(t, b, "orders", keyedEvent("k", "1"), broker.Confirmed)
}
