package health

import (
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestASilentInstanceIsReportedByItsEvidence(t *testing.T) {
	const second, minute, hour = time.Second, time.Minute, time.Hour
	now := time.Now()
	process := func(name string, started, silent time.Duration) inbox.Process {
		return inbox.Process{Consumer: "stock", Name: name, Since: now.Add(-started), Seen: now.Add(-silent), Silent: silent}
	}
	ended := func(name string, ago time.Duration) inbox.Process {
		p := process(name, ago, ago)
		p.Ended = true
		return p
	}
	silentFor := func(d time.Duration, others ...inbox.Process) []inbox.Process {
		return append(others, process("lost/1", 9*hour, d), process("peer/1", 9*hour, 0))
	}

	uncounted := func(*queues.Queue) {}
	counts := func(n int) func(*queues.Queue) {
		return func(q *queues.Queue) { q.Broker = &dlq.Depth{Consumers: n} }
	}
	inTurns := func(n int) func(*queues.Queue) {
		return func(q *queues.Queue) {
			counts(n)(q)
			q.Reading.KeyLanes = true
		}
	}
	sampled := func(n int, ago time.Duration) func(*queues.Queue) {
		return func(q *queues.Queue) { q.Backlog = history.Backlog{Consumers: n, CountedAt: now.Add(-ago)} }
	}
	retrying := func(q *queues.Queue) {
		counts(2)(q)
		q.Retries.Count = 1
	}
	piling := func(n int) func(*queues.Queue) {
		return func(q *queues.Queue) {
			counts(n)(q)
			q.Delay.Waiting = 50
			q.Backlog.Since = now.Add(-minute)
			q.Rate.Processed = 10
		}
	}
	standing := func(q *queues.Queue) { // a quorum queue counts only its single active consumer
		piling(1)(q)
		q.Rate = queues.Rate{}
	}

	for _, c := range []struct {
		name      string
		processes []inbox.Process
		broker    func(*queues.Queue)
		want      string // how lost/1 is reported
	}{
		{"lanes, and it may be the consumer", silentFor(minute), inTurns(1), "problem unknown, holds"},
		{"lanes, and no consumer", silentFor(minute), inTurns(0), "problem disconnected"},
		{"lanes, and no standby has complained", silentFor(3 * minute), inTurns(1), "notice"},
		{"a late heartbeat", silentFor(25 * second), counts(2), ""},
		{"still connected", silentFor(31 * second), counts(2), "problem connected, holds"},
		{"connected for hours", silentFor(3 * hour), counts(2), "problem connected, holds"},
		{"connected by a sample", silentFor(10 * minute), sampled(2, minute), "problem connected, holds"},
		{"a sample from before its end", silentFor(31 * second), sampled(2, 25*second), "problem unknown, holds"},
		{"just gone", silentFor(minute), counts(1), "problem disconnected"},
		{"gone", silentFor(3 * minute), counts(1), "notice"},
		{"gone, and messages wait", silentFor(3 * minute), piling(1), "problem disconnected"},
		{"long gone", silentFor(16 * minute), counts(1), ""},
		{"no count, at first", silentFor(minute), uncounted, "problem unknown, holds"},
		{"no count, later", silentFor(12 * minute), uncounted, "caveat, holds"},
		{"other programs read the queue", silentFor(12 * minute), counts(5), "caveat, holds"},
		{"replaced", silentFor(31*second, process("new/1", 20*second, 0)), counts(2), ""},
		{"replaced, and a message is retried", silentFor(31*second, process("new/1", 20*second, 0)), retrying, "caveat"},
		{"replaced, and its locks are gone", silentFor(121*second, process("new/1", 110*second, 0)), retrying, ""},
		{"replaced, without a count", silentFor(31*second, process("new/1", 20*second, 0)), uncounted, ""},
		{"replaced ahead in a deploy", silentFor(3*minute, process("new/1", 5*minute, 0)), uncounted, ""},
		{
			"its peer was restarted just before",
			[]inbox.Process{process("lost/1", 9*hour, minute), ended("peer/1", 2*minute), process("peer/2", 118*second, 0)},
			uncounted, "problem unknown, holds",
		},
		{
			"replaced in a deploy that has stopped its peer",
			silentFor(minute, ended("old/1", 2*minute), process("new/1", 3*minute, 0), process("new/2", 90*second, 0)), uncounted, "",
		},
		{"replaced after a scale-down", silentFor(minute, ended("old/1", 2*minute), process("new/1", 30*second, 0)), uncounted, ""},
		{"replaced, and the queue stands still", silentFor(4*minute, process("new/1", 5*minute, 0)), standing, "problem unknown, holds"},
		{
			"replaced twice", silentFor(3*minute, process("new/1", 175*second, 165*second), process("new/2", 160*second, 0)),
			uncounted, "",
		},
		{
			"replaced after a fast crash loop",
			silentFor(3*minute, process("new/1", 175*second, 175*second), process("new/2", 174*second, 0)), uncounted, "",
		},
		{"replaced, but connected", silentFor(minute, process("new/1", 20*second, 0)), counts(3), "caveat, holds"},
		{"replaced, connected, and messages wait", silentFor(minute, process("new/1", 20*second, 0)), piling(3), "problem connected, holds"},
		{"the sample has one that ended since", silentFor(5*minute, ended("old/1", 10*second)), sampled(2, 30*second), "notice"},
		{
			"an earlier kill is not blamed", silentFor(3*minute, process("killed/1", 20*hour, 9*hour+minute)),
			counts(2), "problem connected, holds",
		},
		{
			"started together", []inbox.Process{process("lost/1", 32*second, 32*second), process("peer/1", 31*second, 0)},
			uncounted, "problem unknown, holds",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			q := queues.Queue{Name: "orders", Service: "shop", Instances: []queues.Instance{{Process: "peer/1"}}}
			q.Status = dlq.Status{Queue: "orders", Inbox: "main", Consumer: "stock", State: dlq.Runs}
			c.broker(&q)
			h := Health{Queues: []queues.Queue{q}}
			h.addSilent("main", c.processes)

			var got, texts []string
			for _, s := range h.Silent {
				got = append(got, "problem "+string(s.Connection))
			}
			for _, p := range h.Problems() {
				texts = append(texts, p.Text.String())
			}
			for _, caveat := range h.Caveats {
				got = append(got, "caveat")
				texts = append(texts, caveat.Text.String())
			}
			for _, n := range h.Notices {
				got = append(got, "notice")
				texts = append(texts, n.Text)
			}
			if h.Queues[0].HoldsPrefetched() {
				got = append(got, "holds")
			}

			named := strings.Contains(strings.Join(texts, "\n"), "instance lost/1 has sent no heartbeat")
			if strings.Join(got, ", ") != c.want || named != (c.want != "") {
				t.Errorf("got %q, want %q: %q", got, c.want, texts)
			}
		})
	}
}
