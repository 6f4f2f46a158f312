package health

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// backlogged returns a consumer that was idle, and has worked on a backlog for a while.
func backlogged(now time.Time, waiting int, perMinute int64, lasted, limit time.Duration) queues.Queue {
	p, since := past{now: now}, now.Add(-lasted)
	for beat := since.Add(history.Every); beat.Before(now); beat = beat.Add(history.Every) {
		counts := history.Counts{Processed: perMinute / 6}
		p.hour.Buckets = append(p.hour.Buckets, history.Bucket{Start: beat.Truncate(time.Minute), Counts: counts})
	}

	q := queues.Queue{Status: dlq.Status{State: dlq.Runs, Broker: &dlq.Depth{Waiting: waiting}}}
	q.Backlog = history.Backlog{Current: true, Since: since, MaxDelay: limit}
	judgeDelay(&q, p)

	return q
}

func TestAConsumerIsBehindByItsDepthOverItsRate(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		now, lasted := time.Unix(1_800_000_000+r.Int64N(60), 0), time.Duration(r.Int64N(600))*time.Second
		perMinute := 6 * (1 + r.Int64N(1000))
		delay := func(minutes int, limit time.Duration) queues.Delay {
			return backlogged(now, minutes*int(perMinute), perMinute, lasted, limit).Delay
		}

		slow := delay(300, 0)
		if slow.Behind != (lasted >= measuredAfter) || slow.Behind && (slow.Value-5*time.Hour).Abs() > 90*time.Minute {
			t.Fatalf("five hours of work after %s: %+v", lasted, slow)
		}
		if delay(3, 0).Behind || delay(300, -1).Behind || delay(300, 8*time.Hour).Behind || delay(3, time.Minute).Behind != slow.Behind {
			t.Fatalf("a limit is misjudged after %s at %d a minute", lasted, perMinute)
		}
	}
}

func TestWithoutSamplesAQueueThatDrainsQuicklyIsNotBehind(t *testing.T) {
	for left, behind := range map[int64]bool{4978: true, 4000: false} {
		var memory Memory
		var h Health
		for i, waiting := range []int64{4981, left} {
			delay := queues.Delay{Known: true, Value: 5 * time.Hour, Limit: DefaultMaxDelay, Waiting: waiting}
			h = Health{At: time.Unix(0, 0).Add(time.Duration(i) * UntouchedAfter), Queues: []queues.Queue{{Delay: delay}}}
			h.confirmSuspicions(&memory)
		}
		if h.Queues[0].Delay.Behind != behind {
			t.Errorf("with %d left, behind is %t", left, !behind)
		}
	}
}

func TestAPauseDoesNotDiluteTheRate(t *testing.T) {
	now := time.Unix(1_800_000_040, 0)
	p := past{now: now}
	p.hour.Buckets = []history.Bucket{{Start: now.Truncate(time.Minute), Counts: history.Counts{Processed: 100}}}

	for resumed, behind := range map[time.Duration]bool{10 * time.Second: false, 2 * time.Minute: true} {
		q := backlogged(now, 3000, 60, 4*time.Minute, 0)
		discountPause(&q, p, []driver.Action{{Action: "resume", At: now.Add(-resumed)}})
		if q.Delay.Behind != behind {
			t.Errorf("%s after the resume: %+v", resumed, q.Delay)
		}
	}
}

func TestAYoungBacklogNamesNoRate(t *testing.T) {
	q := queues.Queue{Status: dlq.Status{Consumer: "q", State: dlq.Runs, Broker: &dlq.Depth{Consumers: 1}}}
	q.Backlog = history.Backlog{Current: true, MaxDelay: 10 * time.Second, Unacked: []history.UnackedReport{
		{Unacked: history.Unacked{Count: 53, Waiting: 52, Age: 20 * time.Second, Uncounted: true}},
	}}
	judgeDelay(&q, past{now: time.Unix(1_800_000_000, 0)})

	if !q.Delay.Behind {
		t.Errorf("it is not behind: %+v", q.Delay)
	}
	testkit.Says(t, q.DelayAdvice().String(), "at least 20s behind, with 52 messages, and a MaxDelay")
}
