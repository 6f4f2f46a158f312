package kafka_test

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestThePurgeKeepsTheClaimsOfUnreadRecords(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	const known = 200 // records 1 to 200; the first record and the last record are new

	url := testkit.KafkaURL(t)
	client := kafkakit.Client(t, url)
	topic := kafkakit.Topic(t, client, 1, "retention.ms=-1")
	var records []*kgo.Record
	for n := range known + 2 {
		id := []byte(strconv.Itoa(n))
		records = append(records, &kgo.Record{
			Topic: topic, Value: id, Timestamp: time.Now().Add(-60 * service.Day),
			Headers: []kgo.RecordHeader{{Key: "event_id", Value: id}},
		})
	}
	testkit.Must(t, client.ProduceSync(t.Context(), records...).FirstErr())

	var log testkit.Log
	db := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	app, err := service.Open(t.Context(), pginbox.Database(db, pginbox.Config{}), url+"?start=oldest", service.Config{
		Name: "stock", Concurrency: 1, Migrate: true, Keep: 30 * service.Day, Logger: log.Logger(),
	})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, app.Close()) })

	claim := "INSERT INTO processed_messages (consumer_name, message_key, processed_at) SELECT '" + topic + ".stock', "
	testkit.Exec(t, db, claim+"n, now() - interval '60 days' FROM generate_series(1, "+strconv.Itoa(known)+") n",
		claim+"'expired', now() - interval '91 days'")

	purged := make(chan struct{})
	ran := make(chan int, len(records))
	service.Handle(app, service.Topic[int]{Name: topic}, func(_ context.Context, n int) error {
		<-purged
		if n > 0 {
			ran <- n
		}
		return nil
	}, service.Options{})
	testkit.Must(t, app.Start(t.Context()))

	testkit.Until(t, "the purge has ended", func() bool { return log.Count("purged old claims") > 0 })
	close(purged)

	if n := <-ran; n != known+1 {
		t.Errorf("record %d has run again", n)
	}
}
