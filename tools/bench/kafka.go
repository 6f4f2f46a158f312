package main

import (
	"context"
	"errors"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	_ "github.com/sekali-mq/sekali/router/kafka"
)

const (
	kafkaKeys = 1000
	kafkaWait = 5 * time.Millisecond // in a waiting handler, as for a call to another service
)

// The rows are added here, because -against leaves this file out for a commit without the transport.
func init() {
	const loop = "Kafka, a waiting loop by hand"
	kafka := &otherBroker{folder: "router/kafka", url: kafkaURL, queue: kafkaTopic, fill: fillKafka}
	own := system{name: "Kafka", peer: "Kafka by hand", store: onPgx, broker: kafka, run: app{}.run}
	peer := system{name: own.peer, store: onPgx, broker: kafka, run: byHandKafka(0)}

	killed := own.afterKill()
	killed.broker = &otherBroker{folder: kafka.folder, url: impatientKafkaURL, queue: kafkaTopic, fill: fillKafka}

	systems = append(systems, withDistant(own, killed, peer)...)
	systems = append(systems,
		system{name: "Kafka, a waiting handler", peer: loop, store: onPgx, broker: kafka, run: app{waits: kafkaWait}.run},
		system{name: loop, store: onPgx, broker: kafka, slow: true, oneLoop: true, run: byHandKafka(kafkaWait)},
	)
}

// impatientKafkaURL has the shortest session that a broker allows by default, so a killed member leaves its group soon.
func impatientKafkaURL(t testing.TB) string { return kafkaURL(t) + "&session_timeout=6s" }

func kafkaURL(t testing.TB) string { return testkit.KafkaURL(t) + "?start=oldest" }

// kafkaTopic creates a topic with one partition.
func kafkaTopic(t testing.TB) string { return kafkakit.Topic(t, kafkakit.Client(t, kafkaURL(t)), 1) }

func dialKafka(address string, options ...kgo.Opt) (*kgo.Client, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	return kgo.NewClient(append(options, kgo.SeedBrokers(strings.Split(u.Host, ",")...))...)
}

// fillKafka sends the same events as on RabbitMQ. Like Java's producer, it does not compress them.
func fillKafka(ctx context.Context, w work, messages int) error {
	all := orders(messages, 0, 0)
	return produce(ctx, w, kgo.NoCompression(), messages, func(i int) []byte { return all[i].Body })
}

// produce fills a topic with records whose keys take turns.
func produce(ctx context.Context, w work, codec kgo.CompressionCodec, records int, body func(i int) []byte) error {
	client, err := dialKafka(w.Broker, kgo.DefaultProduceTopic(w.Queue), kgo.ProducerBatchCompression(codec),
		kgo.ProducerBatchMaxBytes(16<<10), kgo.MetadataMinAge(100*time.Millisecond)) // Java's batch.size
	if err != nil {
		return err
	}
	defer client.Close()

	sent := kgo.AbortingFirstErrPromise(client)
	for i := range records {
		client.Produce(ctx, kgo.KeySliceRecord([]byte(strconv.Itoa(i%kafkaKeys)), body(i)), sent.Promise())
	}
	return sent.Err()
}

// byHandKafka is the hand-written claim on franz-go and pgx. It finishes the records of one poll before the next,
// so franz-go's automatic commits pass no unfinished record.
func byHandKafka(waits time.Duration) func(context.Context, work) error {
	return func(ctx context.Context, w work) error {
		pool, err := openPgx(ctx, w.Database, workers)
		if err != nil {
			return err
		}
		defer pool.Close()

		client, err := dialKafka(w.Broker, kgo.ConsumerGroup(w.Queue), kgo.ConsumeTopics(w.Queue))
		if err != nil {
			return err
		}
		defer client.Close()

		handle := func(r *kgo.Record) error {
			e, err := decode(r.Value)
			if err != nil {
				return err
			}
			if err := claimAnd(ctx, pool, e, func(pgx.Tx) error { time.Sleep(waits); return nil }); err != nil {
				return err
			}
			w.settle()
			return nil
		}

		for fetches := client.PollFetches(ctx); ctx.Err() == nil; fetches = client.PollFetches(ctx) {
			if err := errors.Join(fetches.Err(), inLanes(fetches.Records(), w.concurrency(), handle)); err != nil {
				return err
			}
		}
		return nil
	}
}

func inLoop(records []*kgo.Record, handle func(*kgo.Record) error) error {
	for _, r := range records {
		if err := handle(r); err != nil {
			return err
		}
	}
	return nil
}

// inLanes gives the records of each key to the next free worker. A fixed worker for each key would leave some idle.
func inLanes(records []*kgo.Record, concurrency int, handle func(*kgo.Record) error) error {
	if concurrency == 1 {
		return inLoop(records, handle)
	}

	byKey := map[string][]*kgo.Record{}
	for _, r := range records {
		byKey[string(r.Key)] = append(byKey[string(r.Key)], r)
	}

	lanes := make(chan []*kgo.Record, len(byKey))
	for _, lane := range byKey {
		lanes <- lane
	}
	close(lanes)

	var working sync.WaitGroup
	errs := make([]error, concurrency)
	for i := range concurrency {
		working.Go(func() {
			for lane := range lanes {
				if errs[i] = inLoop(lane, handle); errs[i] != nil {
					return
				}
			}
		})
	}
	working.Wait()

	return errors.Join(errs...)
}
