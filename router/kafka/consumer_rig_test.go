package kafka

import (
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
)

// consumerCluster returns the URL of a real Kafka, or in the quick run of a fake.
func consumerCluster(t *testing.T) string {
	if !testing.Short() {
		return testkit.KafkaURL(t)
	}

	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.GroupMinSessionTimeout(time.Second), kfake.DefaultNumPartitions(1))
	testkit.Must(t, err)
	t.Cleanup(fake.Close)

	return "kafka://" + fake.ListenAddrs()[0]
}

func consumerBroker(t *testing.T, db *sql.DB, url, service string) *tablequeue.Broker {
	transport, err := newTransport(url, Config{Service: service, Logger: new(testkit.Log).Logger()})
	testkit.Must(t, err)
	b, err := sqlqueue.Open(t.Context(), db, transport, sqlqueue.Config{AllowLossOnCrash: true})
	testkit.Must(t, err)
	t.Cleanup(func() { b.Close() })

	return b.(*tablequeue.Broker)
}

// consumerRig is a topic with a foreign producer, and the instances of one service. They have no inbox, so each repeated
// record shows.
type consumerRig struct {
	t                   *testing.T
	url, topic, service string
	client              *kgo.Client
	db                  *sql.DB
	consumer            tablequeue.Consumer
	before              func(n int)      // runs in the handler
	refusedBelow        atomic.Int64     // the handler nacks the records with lower numbers
	adjust              func(*transport) // changes each new instance; may be nil
	sent                int

	mu  sync.Mutex
	ran []int
}

func newConsumerRig(t *testing.T, partitions int32) *consumerRig {
	t.Parallel()
	r := &consumerRig{t: t, url: consumerCluster(t), service: "stock", before: func(int) {}}
	r.client = kafkakit.Client(t, r.url, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	r.topic = kafkakit.Topic(t, r.client, partitions)
	r.db = testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, sqlqueue.Migrate(t.Context(), r.db))

	return r
}

func (r *consumerRig) queue() string { return r.topic + "." + r.service }
func (r *consumerRig) group() string { return portable.PrivateName(r.queue()) }

// send produces n records of one key. The values count all records, from 0.
func (r *consumerRig) send(partition int32, key string, n int) {
	records := make([]*kgo.Record, n)
	for i := range records {
		records[i] = &kgo.Record{Topic: r.topic, Partition: partition, Key: []byte(key), Value: []byte(strconv.Itoa(r.sent))}
		r.sent++
	}
	testkit.Must(r.t, r.client.ProduceSync(r.t.Context(), records...).FirstErr())
}

type consumerInstance struct {
	*tablequeue.Broker

	stop func() error
}

func (r *consumerRig) try(query string) (consumerInstance, error) {
	b := consumerBroker(r.t, r.db, r.url+query, r.service)
	if r.adjust != nil {
		r.adjust(b.Unwrap().(*transport))
	}
	testkit.Must(r.t, b.Prepare(r.t.Context(), r.queue(), r.consumer))
	sub, err := b.Subscriber(broker.SubscriberConfig{Concurrency: 8})
	testkit.Must(r.t, err)
	r.t.Cleanup(func() { sub.Close() })

	sub.(pump.Direct).SetHandler(r.topic, func(msg *message.Message) {
		n, _ := strconv.Atoi(string(msg.Payload))
		if int64(n) < r.refusedBelow.Load() {
			msg.Nack()
			return
		}
		r.before(n)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.ran = append(r.ran, n)
		msg.Ack()
	})
	_, err = sub.Subscribe(r.t.Context(), r.topic)

	return consumerInstance{b, sub.Close}, err
}

func (r *consumerRig) start(query string) consumerInstance {
	r.t.Helper()
	in, err := r.try(query)
	testkit.Must(r.t, err)

	return in
}

// take returns what has run since the last call, when that is at least n records.
func (r *consumerRig) take(n int) (ran []int) {
	r.t.Helper()
	testkit.Until(r.t, fmt.Sprint(n, " records"), func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		ran, r.ran = append(ran, r.ran...), nil

		return len(ran) >= n
	})

	return ran
}

// expect checks that exactly the records from one number to below another have run, in order.
func (r *consumerRig) expect(from, to int) {
	r.t.Helper()
	for i, n := range r.take(to - from) {
		if n != from+i || n >= to {
			r.t.Fatalf("record %d ran in place %d, want %d to below %d", n, i, from, to)
		}
	}
}

func (r *consumerRig) awaitFault(in consumerInstance, words ...string) {
	r.t.Helper()
	defer func() { r.t.Log("Ready:", in.Ready()) }() // explains a timeout
	testkit.Until(r.t, fmt.Sprint("Ready to say ", words), func() bool {
		text := fmt.Sprint(in.Ready())
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
	})
}

func (r *consumerRig) adopt() {
	db, err := queued.Open(r.t.Context(), r.db)
	testkit.Must(r.t, err)
	testkit.Must(r.t, db.Write(r.t.Context(), func(q *sqldb.Tx) error {
		for _, row := range offsets.All(q) {
			if adopted, ok := row.Adopt(); ok {
				offsets.Save(q, adopted)
			}
		}
		return nil
	}))
}

// commitAs commits partition 0 as another client would.
func (r *consumerRig) commitAs(group string, offset int64) {
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group, request.Topics = group, []kmsg.OffsetCommitRequestTopic{
		{Topic: r.topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset, LeaderEpoch: -1}}},
	}
	answer, err := request.RequestWith(r.t.Context(), r.client)
	testkit.Must(r.t, err)
	testkit.Must(r.t, kerr.ErrorForCode(answer.Topics[0].Partitions[0].ErrorCode))
}

// awaitCount counts as the CLI does, without a service name or a database.
func (r *consumerRig) awaitCount(want broker.Count) {
	r.t.Helper()
	b, err := newTransport(r.url, Config{})
	testkit.Must(r.t, err)
	defer b.Close()

	testkit.Until(r.t, fmt.Sprintf("the count %+v", want), func() bool {
		got, err := b.Count(r.t.Context(), r.queue())
		return err == nil && got == want
	})
}

// block makes the handler of one record wait until the result is called.
func (r *consumerRig) block(record int) (release func()) {
	released := make(chan struct{})
	r.before = func(n int) {
		if n == record {
			select {
			case <-released:
			case <-r.t.Context().Done():
			}
		}
	}

	return func() { close(released) }
}
