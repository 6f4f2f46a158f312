package kafka

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
)

// fetchOffsets reads partition 0 of a topic until stop is called. The reader blocks until expect is called.
func fetchOffsets(t *testing.T, b *transport, topic string, from int64) (expect func(from, to int64), stop func()) {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	got := make(chan int64)
	pass := func(r *kgo.Record) {
		select {
		case got <- r.Offset:
		case <-ctx.Done():
		}
	}

	done := make(chan struct{})
	go func() {
		defer close(done)
		starts := map[int32]kgo.Offset{0: kgo.NewOffset().At(from)}
		if err := b.fetch(ctx, topic, starts, func(page kgo.FetchTopic) { page.EachRecord(pass) }); err != nil {
			t.Error(err)
		}
	}()
	stop = func() {
		cancel()
		<-done
	}
	t.Cleanup(stop)

	return func(from, to int64) {
		t.Helper()
		for want := from; want < to; want++ {
			select {
			case offset := <-got:
				if offset != want {
					t.Fatalf("got offset %d, want %d", offset, want)
				}
			case <-done:
				t.Fatalf("offset %d does not come", want)
			}
		}
	}, stop
}

func TestAFullOrRecreatedTopicStallsNoOtherTopicOfItsClient(t *testing.T) {
	t.Parallel()
	url := consumerCluster(t)
	client := kafkakit.Client(t, url, kgo.ProducerLinger(0))
	send := func(topic string) {
		testkit.Must(t, client.ProduceSync(t.Context(), &kgo.Record{Topic: topic}).FirstErr())
	}
	b, err := newTransport(url, Config{})
	testkit.Must(t, err)
	defer b.Close()

	healthy := kafkakit.Topic(t, client, 1)
	expectHealthy, _ := fetchOffsets(t, b, healthy, 0)
	var passed int64
	passOne := func() {
		send(healthy)
		expectHealthy(passed, passed+1)
		passed++
	}
	passOne()
	shared := b.fetchers.all[0].client

	troubled := kafkakit.Topic(t, client, 1)
	var sent int64
	fill := func() {
		for len(shared.PauseFetchTopics()) == 0 {
			send(troubled)
			sent++
			passOne()
		}
		send(troubled)
		sent++
		passOne()
	}
	expect, stop := fetchOffsets(t, b, troubled, 0)
	fill()

	expectDetour, stopDetour := fetchOffsets(t, b, troubled, 3)
	expectDetour(3, sent)
	stopDetour()
	expect(0, sent)

	fill()
	stop()
	expect, stop = fetchOffsets(t, b, troubled, 5)
	expect(5, sent)

	kafkakit.DeleteTopic(t, client, troubled)
	passOne()
	kafkakit.CreateTopic(t, client, troubled, 1)
	send(troubled)
	passOne()
	stop()
	expect, _ = fetchOffsets(t, b, troubled, 0)
	expect(0, 1)
	passOne()
}
