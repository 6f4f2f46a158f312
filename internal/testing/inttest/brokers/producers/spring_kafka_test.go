package producers

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	_ "github.com/sekali-mq/sekali/router/kafka"
)

// partitions is no power of two, so that the sign of a key's hash matters.
const partitions = 7

func testKafka(t *testing.T, spring jvm) {
	url := testkit.KafkaURL(t)
	client := kafkakit.Client(t, url)
	p := platform{template: "kafka", typeHeader: "__TypeId__"}
	j := job{Template: p.template, Broker: url, Queue: kafkakit.Topic(t, client, 2), Count: requests}
	kafkakit.CreateTopic(t, client, j.Queue+".replies", partitions)
	app := p.serve(t, url, j.Queue)

	for _, j.Pattern = range []string{"reply topic", "reply partition"} {
		spring.gets(t, j, converted)
	}

	t.Run("keys", func(t *testing.T) {
		j.Pattern, j.Queue, j.Count = "keys", kafkakit.Topic(t, client, partitions), 1000
		byJava := map[string]string{}
		for _, value := range spring.run(t, j) {
			partition, key, _ := strings.Cut(value, " ")
			byJava[key] = partition
		}

		ours := p.topic(kafkakit.Topic(t, client, partitions))
		ours.RecordKey = func(o springOrder) string { return o.ID }
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
			for key := range byJava {
				if err := ours.Publish(ctx, app, springOrder{key, item}); err != nil {
					return err
				}
			}
			return nil
		}))

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		reader := kafkakit.Client(t, url, kgo.ConsumeTopics(ours.Name))
		for seen := map[string]bool{}; len(seen) < j.Count; {
			fetches := reader.PollFetches(ctx)
			testkit.Must(t, fetches.Err())
			for _, r := range fetches.Records() {
				seen[string(r.Key)] = true
				if want := byJava[string(r.Key)]; fmt.Sprint(r.Partition) != want {
					t.Fatalf("key %q is in partition %d, and Java chooses %q", r.Key, r.Partition, want)
				}
			}
		}
	})
}
