//go:build long

package router_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
)

// A slow courier holds no connection and no transaction, and no backlog builds up: 50 messages a second, and
// each call takes 2 s.
func TestSlowCallsHoldNoTransaction(t *testing.T) {
	fast := measureCalls(t, 0)
	slow := measureCalls(t, 2*time.Second)
	t.Logf("courier that answers at once: %s", fast)
	t.Logf("courier that takes 2 s:       %s", slow)
	// If calls held a transaction, the oldest would be 2 s old. A busy machine has more of them, but no older ones.
	if slow.oldest > max(time.Second, 2*fast.oldest) {
		t.Error("calls hold transactions")
	}
	if slow.late > fast.late+6*time.Second {
		t.Error("a backlog built up")
	}
}

// load is what the database and the last message see of many calls.
type load struct {
	average float64       // number of connections with an open transaction
	most    int           // of them
	oldest  time.Duration // transaction
	late    time.Duration // from the last message to the last answer
}

func (l load) String() string {
	return fmt.Sprintf("%.1f transactions at once, at most %d, the oldest %s; the last answer came %s after the last message",
		l.average, l.most, l.oldest, l.late.Round(time.Millisecond))
}

func measureCalls(t *testing.T, takes time.Duration) (l load) {
	t.Helper()
	s := newRig(t).shipping(courier.Config{Takes: takes})
	defer s.process(8)()
	const n, rate, every = 300, 50, 5
	tick := time.NewTicker(time.Second / rate)
	defer tick.Stop()
	sum := 0
	for i := range n {
		<-tick.C
		s.send(event(fmt.Sprintf("event-%d", i), fmt.Sprintf("order-%d", i)))
		if i%every != 0 {
			continue
		}
		open := s.count("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND xact_start IS NOT NULL AND pid <> pg_backend_pid()")
		oldest := s.count("SELECT coalesce(max(extract(epoch FROM clock_timestamp() - xact_start) * 1000), 0)::int FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
		sum, l.most, l.oldest = sum+open, max(l.most, open), max(l.oldest, time.Duration(oldest)*time.Millisecond)
	}
	l.average = float64(sum) / (n / every)
	sent := time.Now()
	s.labels(n)
	l.late = time.Since(sent)
	return l
}
