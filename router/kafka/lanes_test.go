package kafka_test

import (
	"context"
	"errors"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAKeyWaitsForItsRetryAndOtherKeysDoNot(t *testing.T) {
	t.Parallel()
	_, url := fakeWith(t, "orders")
	a := openRecordApp(t, url)
	for _, step := range []string{"created", "paid", "shipped"} {
		a.produce("a", []byte(strconv.Quote(step)), "event_id", step)
	}

	var repaired atomic.Bool
	service.Handle(a.App, service.Topic[string]{Name: "orders"}, func(_ context.Context, step string) error {
		if step == "paid" && !repaired.Load() {
			return errors.New("broken")
		}
		a.seen <- step
		return nil
	}, service.Options{MaxAttempts: 100_000})
	a.run()
	testkit.Until(t, "a record behind the retry", func() bool {
		return testkit.Count(t, a.db.Pool, "SELECT count(*) FROM sekali_queued WHERE behind = 1") == 1
	})

	a.produce("b", []byte(`"other"`), "event_id", "other")
	a.expect("created", "other")
	repaired.Store(true)
	a.expect("paid", "shipped")
}

func TestBatchesFillFromOnePartition(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	_, url := fakeWith(t, "orders")
	a := openRecordApp(t, url)
	records := make([]*kgo.Record, 2000)
	for i := range records {
		id := []byte(strconv.Itoa(i))
		records[i] = &kgo.Record{Topic: "orders", Key: id, Value: id, Headers: []kgo.RecordHeader{{Key: "event_id", Value: id}}}
	}
	client := kafkakit.Client(t, url, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	testkit.Must(t, client.ProduceSync(t.Context(), records...).FirstErr())

	var batches, values atomic.Int64
	service.HandleBatch(a.App, service.Topic[int]{Name: "orders"}, func(_ context.Context, all []int) error {
		batches.Add(1)
		values.Add(int64(len(all)))
		return nil
	}, service.Options{})
	a.run()

	testkit.Until(t, "all records", func() bool { return values.Load() >= 2000 })
	if t.Log(batches.Load(), "batches"); batches.Load() > 100 {
		t.Error("the batches are too small")
	}
}
