package health

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// reporting returns a running consumer with one instance for each report.
func reporting(broker string, depth int, reports ...history.Unacked) queues.Queue {
	var q queues.Queue
	q.Consumer = "stock"
	q.BrokerName = broker
	q.State = dlq.Runs
	q.Broker = &dlq.Depth{Waiting: depth, Consumers: len(reports)}
	q.Backlog.Current = true
	for i, report := range reports {
		process := string(rune('a' + i))
		q.Instances = append(q.Instances, queues.Instance{Process: process})
		q.Backlog.Unacked = append(q.Backlog.Unacked, history.UnackedReport{Unacked: report, Process: process})
	}

	return q
}

// working returns the past of a consumer that has had a steady rate for ten minutes.
func working(perMinute int64) past {
	p := past{now: time.Unix(1_800_000_055, 0)}
	for ago := 10 * time.Minute; ago >= 0; ago -= time.Minute {
		p.hour.Buckets = append(p.hour.Buckets, history.Bucket{
			Start: p.now.Add(-ago).Truncate(time.Minute), Counts: history.Counts{Processed: perMinute},
		})
	}

	return p
}

func TestEachUnacknowledgedMessageCountsOnce(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 200 {
		ready := r.IntN(50)
		total := ready
		var inDepth, apart []history.Unacked
		for range 1 + r.IntN(4) {
			n := r.Int64N(3) * r.Int64N(128)
			total += int(n)
			inDepth = append(inDepth, history.Unacked{Count: n})
			apart = append(apart, history.Unacked{Count: n, Uncounted: n > 0})
		}

		for _, q := range []queues.Queue{
			reporting("", ready, apart...), reporting("kafka", total, inDepth...),
			reporting("artemis", total, inDepth...), reporting("activemq", total, inDepth...),
		} {
			if n, complete := q.Waiting(); n != int64(total) || !complete || q.Unacked().Partial {
				t.Fatalf("broker %q: %d of %d messages, %+v", q.BrokerName, n, total, q.Unacked())
			}
		}
	}
}

func TestABacklogThatMayBeTooLowSaysSo(t *testing.T) {
	prefetched := history.Unacked{Count: 20, Waiting: 19, Age: time.Second, Uncounted: true}
	for name, c := range map[string]struct {
		change  func(q *queues.Queue)
		want    int64
		partial bool
	}{
		"all report":           {func(*queues.Queue) {}, 45, false},
		"an older release":     {func(q *queues.Queue) { q.Backlog.Unacked = q.Backlog.Unacked[:1] }, 25, true},
		"another program":      {func(q *queues.Queue) { q.Broker.Consumers++ }, 45, true},
		"a silent instance":    {func(q *queues.Queue) { q.SilentHolders = []string{"c"} }, 45, true},
		"all have returned":    {func(q *queues.Queue) { q.Broker = &dlq.Depth{Waiting: 45} }, 45, false},
		"Kafka, older release": {func(q *queues.Queue) { *q = reporting("kafka", 45, history.Unacked{}); q.Backlog.Unacked = nil }, 45, false},
		"an unknown transport": {func(q *queues.Queue) { *q = reporting("nats", 5, history.Unacked{Count: 20}) }, 20, true},
	} {
		q := reporting("", 5, prefetched, prefetched)
		c.change(&q)
		judgeDelay(&q, working(60))

		if n, _ := q.Waiting(); n != c.want || q.Unacked().Partial != c.partial || q.Delay.Partial != c.partial {
			t.Errorf("%s: %d wait, %+v, %+v", name, n, q.Unacked(), q.Delay)
		}
	}
}

func TestPrefetchedMessagesCountForTheDelay(t *testing.T) {
	for name, c := range map[string]struct {
		report    history.Unacked
		perMinute int64
		behind    bool
	}{
		"idle":                        {history.Unacked{}, 0, false},
		"busy":                        {history.Unacked{Count: 128, Waiting: 96, Age: 2 * time.Second}, 6000, false},
		"long runs, and none waits":   {history.Unacked{Count: 32}, 1, false},
		"a burst has just come":       {history.Unacked{Count: 120, Waiting: 119, Age: 5 * time.Second}, 10, false},
		"a slow handler":              {history.Unacked{Count: 110, Waiting: 109, Age: time.Minute}, 10, true},
		"a slow lane among fast ones": {history.Unacked{Count: 60, Waiting: 59, Age: 6 * time.Minute}, 6000, true},
	} {
		c.report.Uncounted = true
		q := reporting("", 0, c.report)
		p := working(c.perMinute)
		judgeDelay(&q, p)
		judge(&q, p, history.Hour)

		if !q.Delay.Known || q.Delay.Behind != c.behind || q.Delay.Value < c.report.Age || q.Idle {
			t.Errorf("%s: %+v, idle: %t", name, q.Delay, q.Idle)
		}
	}
}
