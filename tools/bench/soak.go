package main

import (
	"context"
	"math"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func init() {
	commands["soak"] = command{"run the RabbitMQ transport at full rate while connections, queue and broker fail", soak}
}

// soak uses a private broker. Every confirmed message must arrive; copies are allowed, because
// the inbox is not part of this.
func soak(ctx context.Context, t *tool) {
	const (
		queue   = "soak"
		batch   = 100
		backlog = 20_000
		fastest = 50_000 // messages a second, for which there is room
	)
	length := t.flags.Duration("for", 3*time.Minute, "how long to publish")
	t.parse()

	broker := testkit.Start(t, "rabbitmq")
	seen := make([]atomic.Int32, fastest*(60+int(length.Seconds()))) // does not grow, so it hides no leak
	goroutines := runtime.NumGoroutine()
	conn, err := rabbit.NewConnection(broker.URL(), rabbit.ConnectionConfig{Logger: silent, ReconnectMax: 500 * time.Millisecond})
	t.must(err)
	topology := &rabbit.Topology{}
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: topology})
	t.must(err)
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Concurrency: workers, Topology: topology})
	t.must(err)
	messages, err := sub.Subscribe(context.WithoutCancel(ctx), queue)
	t.must(err)

	rate := &meter{}
	rate.start()
	var arrived, numbered, repeated atomic.Int64
	var handlers, producers sync.WaitGroup
	for range workers {
		handlers.Go(func() {
			for m := range messages {
				if n, err := strconv.Atoi(string(m.Payload)); err == nil && seen[n].Add(1) == 1 {
					arrived.Add(1)
					rate.settle(0)
				}
				m.Ack()
			}
		})
	}
	var quiet sync.RWMutex // publishers read
	publishing, stop := context.WithCancel(ctx)
	defer stop()
	for range 2 {
		producers.Go(func() {
			for publishing.Err() == nil {
				wait(ctx, time.Minute, func() bool { return numbered.Load()-arrived.Load() < backlog })
				quiet.RLock()
				first := numbered.Add(batch) - batch
				left := make([]*message.Message, batch)
				for i := range left {
					n := strconv.FormatInt(first+int64(i), 10)
					left[i] = message.NewMessage(n, []byte(n))
				}
				for len(left) > 0 && ctx.Err() == nil {
					var again []*message.Message
					for i, err := range pub.PublishEach(ctx, queue, left...) {
						if err != nil {
							again = append(again, left[i])
						}
					}
					repeated.Add(int64(len(again)))
					left = again
				}
				quiet.RUnlock()
			}
		})
	}

	drained := func() bool {
		return wait(ctx, time.Minute, func() bool { return arrived.Load() == numbered.Load() })
	}
	heap := func() float64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc) / (1 << 20)
	}
	cuts := 0
	cut := func() { // for a quarter of the time
		for began := time.Now(); ctx.Err() == nil; {
			broker.Ctl("close_all_connections", "cut by the soak test")
			cuts++
			if time.Since(began) > *length/4 {
				return
			}
			wait(ctx, 4*time.Second, func() bool { return false })
		}
	}
	cut()
	broker.Kill()
	broker.Start()
	cut()
	before := heap()
	cut()
	quiet.Lock() // an operator deletes the queue, and the subscriber declares it again
	if !drained() {
		t.faultf("the queue was not drained in a minute")
	}
	t.must(deleteQueue(broker.URL(), queue))
	quiet.Unlock()
	cut()
	stop()
	producers.Wait()
	if !drained() {
		t.faultf("the queue was not drained in a minute")
	}
	rate.stop()
	after := heap()
	t.must(sub.Close())
	handlers.Wait()
	t.must(pub.Close())
	t.must(conn.Close())
	if !wait(ctx, 10*time.Second, func() bool { return runtime.NumGoroutine() <= goroutines }) {
		t.faultf("%d goroutines are left, and there were %d at the start", runtime.NumGoroutine(), goroutines)
	}
	if after > before*1.1+4 {
		t.faultf("the heap grew from %.0f to %.0f MB", before, after)
	}
	rate.print(&t.report, "arrived")
	t.add("publishes repeated", float64(repeated.Load()), "")
	t.add("times that all connections were cut", float64(cuts), "")
	t.add("heap", after, "MB")
	effects := make(map[int]int)
	for n := range seen {
		if c := seen[n].Load(); c > 0 {
			effects[n] = int(c)
		}
	}
	t.check(int(numbered.Load()), effects, func(int) (least, most int) { return 1, math.MaxInt })
}

func deleteQueue(url, queue string) error {
	conn, err := amqp.Dial(url)
	if err != nil {
		return err
	}
	defer conn.Close()
	ch, err := conn.Channel()
	if err == nil {
		_, err = ch.QueueDelete(queue, false, false, false)
	}
	return err
}
