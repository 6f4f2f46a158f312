package kafka_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/service"
)

// recordApp is a service on SQLite whose fingerprint covers all metadata.
type recordApp struct {
	*service.App

	t    *testing.T
	url  string
	db   inbox.Database
	log  testkit.Log
	seen chan string
}

func openRecordApp(t *testing.T, url string, changes ...func(*service.Config)) *recordApp {
	pool := testinbox.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite"))
	a := &recordApp{t: t, url: url, db: sqliteinbox.Database(pool, sqliteinbox.Config{}), seen: make(chan string, 100)}

	c := service.Config{Name: "stock", Migrate: true, Logger: a.log.Logger()}
	c.Router.Stack.Delays, c.Router.Stack.InPlace = []time.Duration{time.Millisecond}, time.Nanosecond
	c.Router.Stack.Fingerprint = func(msg *message.Message) []byte {
		return inbox.Fingerprint(fmt.Append(nil, msg.Metadata, msg.Payload))
	}
	for _, change := range changes {
		change(&c)
	}

	var err error
	a.App, err = service.Open(t.Context(), a.db, url+"?start=oldest", c)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, a.Close()) })

	return a
}

func (a *recordApp) run() {
	begun := make(chan struct{})
	close(begun)
	a.t.Cleanup(testkit.Run(a.t, a.Run, begun))
}

// produce sends a foreign record to partition 1 of "orders". headers are names and values in turn.
func (a *recordApp) produce(key string, value []byte, headers ...string) {
	r := &kgo.Record{Topic: "orders", Partition: 1, Key: []byte(key), Value: value}
	for i := 0; i < len(headers); i += 2 {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: headers[i], Value: []byte(headers[i+1])})
	}

	client := kafkakit.Client(a.t, a.url, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	testkit.Must(a.t, client.ProduceSync(a.t.Context(), r).FirstErr())
}

func (a *recordApp) expect(lines ...string) {
	a.t.Helper()
	for _, want := range lines {
		select {
		case got := <-a.seen:
			if got != want {
				a.t.Fatalf("the handler saw %q, want %q", got, want)
			}
		case <-time.After(time.Minute):
			a.t.Fatalf("the handler has not seen %q:\n%s", want, &a.log)
		}
	}
}

func (a *recordApp) onlyLetter() *dlq.Letter {
	a.t.Helper()
	testkit.Until(a.t, "a dead letter is collected", func() bool {
		n, _ := a.Letters().Count(a.t.Context(), dlq.Filter{})
		return n > 0
	})

	var letters []*dlq.Letter
	for found, err := range a.Letters().Each(a.t.Context(), dlq.Filter{}, dlq.NewestFirst) {
		testkit.Must(a.t, err)
		whole, err := a.Letters().Get(a.t.Context(), found.ID)
		testkit.Must(a.t, err)
		letters = append(letters, whole)
	}
	if len(letters) != 1 {
		a.t.Fatalf("%d dead letters, want 1", len(letters))
	}

	return letters[0]
}

func TestATombstoneKeepsItsOrderAndItsRecordThroughRetryAndRedrive(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	_, url := fakeWith(t, "orders")
	a := openRecordApp(t, url)
	a.produce("\x00\xff", []byte("1"), "id", "1")
	a.produce("\x00\xff", nil, "id", "1")
	a.produce("\x00\xff", []byte("2"), "id", "2")

	var failures atomic.Int32
	service.Handle(a.App, service.Topic[int]{Name: "orders"}, func(ctx context.Context, n int) error {
		key, deleted := service.Tombstone(ctx)
		m := service.Metadata(ctx)
		a.seen <- fmt.Sprintf("%d%x at %s/%s", n, key, m[wire.RecordPartition], m[wire.RecordOffset])
		if deleted && failures.Add(1) <= 2 {
			return errors.New("broken")
		}
		return nil
	}, service.Options{Key: "header:id", Tombstones: true, MaxAttempts: 2, PassDeadLetters: true})
	a.run()
	a.expect("1 at 1/0", "000ff at 1/1", "000ff at 1/1", "2 at 1/2")

	queues, err := sqlqueue.Open(t.Context(), a.db.Pool, producerAt(t, url, kafka.Config{}), sqlqueue.Config{})
	testkit.Must(t, err)
	filter := dlq.Filter{Queue: a.onlyLetter().Queue, VirtualHost: "kafka"}
	_, err = a.Letters().Redrive(t.Context(), port.Queues(queues), dlq.RedriveConfig{Filter: filter})
	testkit.Must(t, err)
	a.expect("000ff at 1/1")
}

func TestAResendAndATombstoneAreSkippedAndARecordWithoutAKeyIsALetter(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	_, url := fakeWith(t, "orders")
	a := openRecordApp(t, url)
	a.produce("k", []byte("1"), "event_id", "1")
	a.produce("k", []byte("1"), "event_id", "1")
	a.produce("k", nil)
	a.produce("k", []byte("2"))
	a.produce("k", []byte("3"), "event_id", "3")

	service.HandleBatch(a.App, service.Topic[int]{Name: "orders"}, func(_ context.Context, all []int) error {
		a.seen <- fmt.Sprint(all)
		return nil
	}, service.Options{IgnoreTombstones: true, PassDeadLetters: true})
	a.run()

	a.expect("[1]", "[3]")
	testkit.Says(t, a.onlyLetter().Error, "Options.Key")
}

func TestAPublishedTombstoneHasItsPlaceInAnOrderedGroup(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	_, url := fakeWith(t, "orders")
	a := openRecordApp(t, url)

	orders := service.Topic[int]{Name: "orders", Type: "placed", Group: func(int) string { return "k" }}
	service.Handle(a.App, orders, func(ctx context.Context, n int) error {
		key, _ := service.Tombstone(ctx)
		a.seen <- fmt.Sprint(n, key)
		return nil
	}, service.Options{Tombstones: true, Order: &order.Config{}})
	testkit.Must(t, a.InTx(t.Context(), func(ctx context.Context) error {
		return errors.Join(orders.PublishTombstone(ctx, a.App, 1), orders.Publish(ctx, a.App, 2))
	}))
	a.run()

	a.expect("0k", "2")
	if r := firstRecords(t, url, "orders", 1)[0]; r.Value != nil || string(r.Key) != "k" {
		t.Errorf("the tombstone has the key %q and the value %#v", r.Key, r.Value)
	}
}

func TestAReplyEchoesSpringsHeadersAndAForwardedEventHasNothingOfTheRecord(t *testing.T) {
	t.Parallel()
	_, url := fakeWith(t, "orders", "replies", "copies")
	a := openRecordApp(t, url)
	a.produce("k", []byte("1"), "event_id", "1",
		"kafka_replyTopic", "replies", "kafka_correlationId", "\x00\xff", "kafka_replyPartition", "\x00\x00\x00\x01")

	service.Handle(a.App, service.Topic[int]{Name: "orders"}, func(ctx context.Context, n int) error {
		inPartition0 := func(int) string { return "21" }
		replies := service.Topic[int]{Name: service.Header(ctx, "amqp-reply-to"), RecordKey: inPartition0}
		copies := service.Topic[int]{Name: "copies", Metadata: maps.Clone(service.Metadata(ctx))}
		return errors.Join(replies.Publish(ctx, a.App, n), copies.Publish(ctx, a.App, n))
	}, service.Options{})
	a.run()

	reply := firstRecords(t, url, "replies", 1)[0]
	testkit.Says(t, fmt.Sprintf("partition %d %s", reply.Partition, reply.Headers),
		"partition 1", "{kafka_correlationId \x00\xff}")

	forwarded := firstRecords(t, url, "copies", 1)[0]
	headers := fmt.Sprintf("%q", forwarded.Headers)
	if forwarded.Key != nil || strings.Contains(headers, "sekali_record") || strings.Contains(headers, "amqp-reply-to") {
		t.Errorf("the forwarded event has the key %q and the headers %s", forwarded.Key, headers)
	}
}

func TestTheRelayKeepsTheOrderOfARecordKeyAfterAFailure(t *testing.T) {
	t.Parallel()
	cluster, url := fakeWith(t, "orders", "others")
	cluster.ControlKey(kmsg.Produce.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		topic, answer := r.(*kmsg.ProduceRequest).Topics[0], r.ResponseKind().(*kmsg.ProduceResponse)
		failed := kmsg.NewProduceResponseTopicPartition()
		failed.Partition, failed.ErrorCode = topic.Partitions[0].Partition, kerr.UnknownServerError.Code
		answer.Topics = []kmsg.ProduceResponseTopic{
			{Topic: topic.Topic, TopicID: topic.TopicID, Partitions: []kmsg.ProduceResponseTopicPartition{failed}},
		}
		return answer, nil, true
	})

	a := openRecordApp(t, url)
	orders := service.Topic[int]{Name: "orders", RecordKey: func(int) string { return "k" }}
	others := service.Topic[int]{Name: "others"}
	testkit.Must(t, a.InTx(t.Context(), func(ctx context.Context) error {
		return errors.Join(orders.Publish(ctx, a.App, 1), others.Publish(ctx, a.App, 0), orders.Publish(ctx, a.App, 2))
	}))
	a.run()

	if got := firstRecords(t, url, "orders", 2); string(got[0].Value)+string(got[1].Value) != "12" {
		t.Errorf("the topic has %s, then %s", got[0].Value, got[1].Value)
	}
}
