package health

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// traffic simulates a consumer with the default retries, and the heartbeats that record it.
type traffic struct {
	start    time.Time
	fixed    time.Duration // from then on, retries succeed; 0 is never
	events   []outcome
	retrying [][2]time.Duration // from, until
}

type outcome struct {
	at time.Duration
	history.Counts
}

func newTraffic(r *rand.Rand) *traffic {
	return &traffic{start: time.Unix(1_800_000_000+r.Int64N(900), 0)}
}

// send adds messages at even intervals. Each nth one fails, or none if that is 0.
func (tr *traffic) send(from, until, every time.Duration, nth int) {
	for i, at := 1, from; at < until; i, at = i+1, at+every {
		if nth == 0 || i%nth != 0 {
			tr.events = append(tr.events, outcome{at, history.Counts{Processed: 1}})
		} else {
			tr.fail(at)
		}
	}
}

func (tr *traffic) fail(first time.Duration) {
	at, delays := first, settle.DefaultDelays()
	tr.events = append(tr.events, outcome{at, history.Counts{Failed: 1, FirstFailed: 1}})
	for n := range settle.DefaultPolicy().MaxAttempts - 1 {
		if at += delays[min(n/2, len(delays)-1)]; tr.fixed > 0 && at >= tr.fixed {
			tr.events = append(tr.events, outcome{at, history.Counts{Processed: 1}})
			break
		}
		tr.events = append(tr.events, outcome{at, history.Counts{Failed: 1}})
	}
	tr.retrying = append(tr.retrying, [2]time.Duration{first, at})
}

// failingAt applies the rule. The last heartbeat is as old as it can be.
func (tr *traffic) failingAt(at time.Duration) *queues.Failing {
	now, r := tr.start.Add(at), queues.Retries{Known: true}
	for _, wait := range tr.retrying {
		if wait[0] <= at && at < wait[1] {
			r.Count++
		}
	}

	over := func(span history.Span) (c history.Consumer) {
		sums, last := make(map[time.Time]history.Counts), time.Time{}
		for _, e := range tr.events {
			when := tr.start.Add(e.at)
			if start := when.Truncate(span.Step()); e.at <= at-inbox.ReportEvery && now.Sub(start) < time.Duration(span) {
				sum := sums[start]
				if sum.Add(e.Counts); e.Failed > 0 {
					last = times.Later(last, when)
				}
				sums[start] = sum
			}
		}
		for start, sum := range sums {
			c.Buckets = append(c.Buckets, history.Bucket{Start: start, Counts: sum})
		}
		slices.SortFunc(c.Buckets, func(x, y history.Bucket) int { return x.Start.Compare(y.Start) })
		if !last.IsZero() {
			c.Errors = []history.Failure{{Text: "no such item", Last: last}}
		}
		return c
	}

	q := queues.Queue{Retries: r}
	judge(&q, past{now, over(history.Hour), func() history.Consumer { return over(history.Day) }}, history.Hour)

	return q.Failing
}

func TestWhenAConsumerIsFailing(t *testing.T) {
	const s, m, h = time.Second, time.Minute, time.Hour
	type period struct {
		from, until time.Duration
		red         bool
	}

	for name, c := range map[string]struct {
		make func(*traffic)
		want []period
	}{
		"a third fails after an hour of health, and then the traffic stops": {
			func(tr *traffic) { tr.send(0, h, 2*s, 0); tr.send(h, h+20*m, 2*s, 3) },
			[]period{{0, h, false}, {h + m, h + 5*m, true}, {h + 5*m, 3*h + 40*m, true}},
		},
		"a fix works them off": {
			func(tr *traffic) { tr.fixed = 2 * m; tr.send(0, 2*m, s, 3) },
			[]period{{m, 2 * m, true}, {4 * m, h, false}},
		},
		"a third fails once, and its retry succeeds": {
			func(tr *traffic) { tr.fixed = 1; tr.send(0, 10*m, s, 3) },
			[]period{{m, 10 * m, true}, {11 * m, h, false}},
		},
		"one in a thousand fails, and then the traffic stops": {
			func(tr *traffic) { tr.send(0, h, s/2, 1000) },
			[]period{{0, h, false}, {h, 5 * h, false}},
		},
		"the last of a thousand fails again and again": {
			func(tr *traffic) { tr.send(0, 1000*m, m, 1000) },
			[]period{{999 * m, 1010 * m, false}, {1010 * m, 1200 * m, false}},
		},
		"three of nine": {
			func(tr *traffic) { tr.send(0, 9*m, m, 3) },
			[]period{{9 * m, 2 * h, true}},
		},
		"the only message of the day": {
			func(tr *traffic) { tr.fail(0) },
			[]period{{0, 4 * m, false}, {5 * m, 2 * h, true}},
		},
		"duplicates hide nothing": {
			func(tr *traffic) {
				tr.send(0, m, s, 3)
				tr.events = append(tr.events, outcome{30 * s, history.Counts{Duplicate: 1e6}})
			},
			[]period{{m, 2 * h, true}},
		},
	} {
		r := rand.New(rand.NewPCG(8, 2))
		tr := newTraffic(r)
		c.make(tr)
		for _, p := range c.want {
			for i := range 25 {
				tr.start = newTraffic(r).start // where the buckets begin
				at := p.from + time.Duration(min(i, 1))*time.Duration(r.Int64N(int64(p.until-p.from)))
				if got := tr.failingAt(at); (got != nil) != p.red {
					t.Errorf("%s: after %s, failing is %v", name, at.Round(s), got)
					break
				}
			}
		}
	}
}

func TestABacklogIsUntouchedOnlyAfterTheNextHeartbeat(t *testing.T) {
	var memory Memory
	start := time.Now()
	for _, look := range []struct {
		after           time.Duration
		idle, untouched bool
	}{
		{0, true, false}, {inbox.ReportEvery, true, false}, {UntouchedAfter, true, true},
		{time.Minute, false, false}, {2 * time.Minute, true, false}, {time.Hour, true, false},
	} {
		h := Health{At: start.Add(look.after), Queues: []queues.Queue{runningQueue("stock")}}
		h.Queues[0].Idle = look.idle
		if h.confirmSuspicions(&memory); h.Queues[0].Untouched != look.untouched || h.Healthy() == look.idle {
			t.Errorf("after %s: %s, %+v", look.after, h.Headline(), h.Problems())
		}
	}
}

func TestRatesArePerMinute(t *testing.T) {
	now := time.Unix(1_800_000_035, 0) // 35 s into a minute; the last heartbeat came 5 s ago
	p := past{now: now}
	for ago, n := range []int64{30, 60, 9999} {
		b := history.Bucket{Start: now.Truncate(time.Minute).Add(-time.Duration(ago) * time.Minute)}
		b.Processed, b.Duplicate, b.Failed = 3*n, 2*n, n
		p.hour.Buckets = slices.Insert(p.hour.Buckets, 0, b)
	}

	if got := p.rate(); got != (queues.Rate{Processed: 180, Duplicate: 120, Failed: 60}) {
		t.Errorf("the rate is %+v", got)
	}
}

func TestAHeartbeatBetweenTwoReadsMakesNoRetryLookOld(t *testing.T) {
	quarter := time.Unix(1_800_000_000, 0)
	day := history.Consumer{Buckets: []history.Bucket{{Start: quarter, Counts: history.Counts{Failed: 1, FirstFailed: 1}}}}

	for age, want := range map[time.Duration]bool{9 * time.Minute: false, 2 * time.Hour: true} {
		q := queues.Queue{Retries: queues.Retries{Known: true, Count: 1}}
		judge(&q, past{now: quarter.Add(age), day: func() history.Consumer { return day }}, history.Hour)
		if failing := q.Failing != nil; failing != want {
			t.Errorf("a failure that only the day has, in a bucket of %s ago: failing is %t", age, failing)
		}
	}
}
