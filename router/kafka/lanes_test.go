package kafka_test

import (
	"context"
	"errors"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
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

// A batch has the records that came during the one before. So each batch here lasts until enough have come: otherwise
// their size would show only whether the scheduler prefers the reader or the handler.
func TestBatchesFillFromOnePartition(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	const total, nextBatch = 2000, 200

	var arrived, batches, handled atomic.Int64
	_, url := fakeWith(t, "orders")
	a := openRecordApp(t, url, func(c *service.Config) {
		c.Router.Stack.BatchBy = func(*message.Message) string {
			arrived.Add(1)
			return ""
		}
	})
	records := make([]*kgo.Record, total)
	for i := range records {
		id := []byte(strconv.Itoa(i))
		records[i] = &kgo.Record{Topic: "orders", Key: id, Value: id, Headers: []kgo.RecordHeader{{Key: "event_id", Value: id}}}
	}
	client := kafkakit.Client(t, url, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	testkit.Must(t, client.ProduceSync(t.Context(), records...).FirstErr())

	service.HandleBatch(a.App, service.Topic[int]{Name: "orders"}, func(_ context.Context, all []int) error {
		wanted := min(handled.Load()+int64(len(all))+nextBatch, total)
		if !testkit.Poll(testkit.Patience, func() bool { return arrived.Load() >= wanted }) {
			t.Errorf("%d records have come by the end of a batch, want %d", arrived.Load(), wanted)
		}

		batches.Add(1)
		handled.Add(int64(len(all)))
		return nil
	}, service.Options{})
	a.run()

	testkit.Until(t, "all records", func() bool { return handled.Load() >= total })
	if t.Log(batches.Load(), "batches"); batches.Load() > 100 {
		t.Error("the batches are too small")
	}
}
