package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func init() {
	commands["backlog"] = command{"measure a service's memory at a small and a large backlog on Kafka", backlog}
}

// obstacle is what the handler does with the first record of a topic.
type obstacle struct {
	name   string
	handle func(measured <-chan struct{}) error // nil: the same as with any record
}

var obstacles = []obstacle{
	{"no key is stuck", nil},
	{"one key hangs", func(measured <-chan struct{}) error { <-measured; return errStuck }},
	{"one key waits for a retry", func(<-chan struct{}) error { return errStuck }},
}

var errStuck = inbox.RetryAfter(errors.New("stuck"), time.Minute)

func backlog(ctx context.Context, t *tool) {
	small := t.flags.Int("small", 10_000, "records of the small backlog")
	large := t.flags.Int("large", 1_000_000, "records of the large backlog; each takes 200 bytes on the broker")
	limit := t.flags.Duration("for", 10*time.Second, "longest time of each of the six measurements")
	compress := t.flags.Bool("zstd", false, "compress the records, so that a fetch has more of them")
	t.parse()

	codec := kgo.NoCompression()
	if *compress {
		codec = kgo.ZstdCompression()
	}

	for _, records := range []int{*small, *large} {
		w := work{Broker: kafkaURL(t), Queue: kafkaTopic(t)}
		t.must(produce(ctx, w, codec, records, func(i int) []byte { return publishing(i, uuid.NewString()).Body }))

		for i, o := range obstacles {
			run := backlogRun{work: w, obstacle: o, service: fmt.Sprint("bench", i), records: records}
			run.measure(ctx, t, *limit)
		}
	}
}

// backlogRun is a new service that reads a topic from its oldest record.
type backlogRun struct {
	work     work
	obstacle obstacle
	service  string
	records  int

	handled, overtook atomic.Int64
}

// measure samples the live heap until the time is over, or only the stuck key's records can be left.
func (r *backlogRun) measure(ctx context.Context, t *tool, limit time.Duration) {
	database := testkit.NewPostgresDatabase(t)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- r.serve(ctx, database); stop() }()
	wait(ctx, time.Minute, func() bool { return r.handled.Load() > 0 })

	heap, free := []float64{liveHeap()}, int64(r.records-r.records/kafkaKeys-1)
	for end := time.Now().Add(limit); ctx.Err() == nil && time.Now().Before(end) && r.handled.Load() < free; {
		time.Sleep(250 * time.Millisecond)
		heap = append(heap, liveHeap())
	}
	stop()
	t.must(<-ended)

	name := fmt.Sprintf("%d records, %s", r.records, r.obstacle.name)
	t.add(name+", largest live heap", slices.Max(heap), "MB")
	t.add(name+", handled", float64(r.handled.Load()), "records")
	t.add("messages", float64(r.handled.Load()), "")
	if r.handled.Load() == 0 || r.overtook.Load() > 0 {
		t.faultf("%s: %d records ran, and %d overtook the stuck one", name, r.handled.Load(), r.overtook.Load())
	}
}

func (r *backlogRun) serve(ctx context.Context, database string) error {
	pool, err := openPgx(ctx, database, workers+spare)
	if err != nil {
		return err
	}
	defer pool.Close()

	config := service.Config{Name: r.service, Concurrency: workers, Migrate: true, Logger: errorsOnly}
	svc, err := service.Open(ctx, pgxinbox.Database(pool, pgxinbox.Config{}), r.work.Broker, config)
	if err != nil {
		return err
	}
	defer svc.Close()

	service.Handle(svc, service.Topic[event]{Name: r.work.Queue}, func(_ context.Context, e event) error {
		switch stuck := r.obstacle.handle != nil && e.N%kafkaKeys == 0; {
		case stuck && e.N == 0:
			return r.obstacle.handle(ctx.Done())
		case stuck:
			r.overtook.Add(1)
		}

		time.Sleep(kafkaWait)
		r.handled.Add(1)
		return nil
	}, service.Options{Key: "json:/id"})

	return svc.Run(ctx)
}
