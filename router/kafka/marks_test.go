package kafka_test

import (
	"context"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAfterAKillOnlyRecordsThatTheDeadOwnerCouldReadAreMarked(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url := testkit.KafkaURL(t)
	client := kafkakit.Client(t, url)
	topic := kafkakit.Topic(t, client, 1)
	sent := 0
	send := func() {
		sent++
		record := &kgo.Record{Topic: topic, Value: []byte(`{"id":` + strconv.Itoa(sent) + `}`)}
		testkit.Must(t, client.ProduceSync(t.Context(), record).FirstErr())
	}
	send()

	db := testinbox.Open(t, "postgres", testinbox.NewSource(t, "postgres"))
	config := service.Config{Name: "shop", Concurrency: 1, Migrate: true, Logger: new(testkit.Log).Logger()}
	app, err := service.Open(t.Context(), pginbox.Database(db, pginbox.Config{}), url+"?start=oldest", config)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, app.Close()) })

	instances := crashes.Subject(nil, "shop")
	testkit.Exec(t, db, "INSERT INTO sekali_crashes VALUES ('"+instances+"', 'killed', false, now() - interval '10s')")

	marks := make(chan int, 1)
	service.Handle(app, service.Topic[struct{ ID int }]{Name: topic}, func(context.Context, struct{ ID int }) error {
		marks <- testkit.Count(t, db, "SELECT count(*) FROM sekali_crashes WHERE subject <> '"+instances+"'")
		return nil
	}, service.Options{Key: "json:/id"})
	testkit.Must(t, app.Start(t.Context()))

	marksOfNextRun := func() int {
		testkit.Until(t, "a record to run", func() bool { return len(marks) > 0 })
		return <-marks
	}
	if got := marksOfNextRun(); got != 1 {
		t.Errorf("a record from before the kill runs with %d marks, want 1", got)
	}
	testkit.Until(t, "a new record to run without a mark", func() bool {
		send()
		return marksOfNextRun() == 0
	})
}
