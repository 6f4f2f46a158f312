package unread

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// servers are a broker with the queue "ship", and a database.
type servers struct {
	count    broker.Count
	refusal  error
	stored   []history.UnreadQueue
	now      time.Time
	requests int
}

func (s *servers) Pattern(topic string) string { return topic }

func (s *servers) Count(context.Context, string) (map[string]broker.Count, error) {
	if s.requests++; s.refusal != nil {
		return nil, s.refusal
	}
	return map[string]broker.Count{"ship": s.count}, nil
}

func (s *servers) Unread(context.Context) ([]history.UnreadQueue, time.Time, error) {
	s.requests++
	return slices.Clone(s.stored), s.now, nil
}

func (s *servers) EditUnread(_ context.Context, f func([]history.UnreadQueue, time.Time) []history.UnreadQueue) error {
	s.requests++
	s.stored = f(slices.Clone(s.stored), s.now)
	return nil
}

func TestAQueueIsRecordedWhileNoOneReadsIt(t *testing.T) {
	s := new(servers)
	var w *watcher
	start := func(allowed ...string) {
		w = newWatcher(&outboxlink.Sends{Allowed: allowed}, s, s)
		w.sends.Leads.Store(true)
	}
	check := func(when string, waiting, consumers, requests int, want string) {
		t.Helper()
		s.count, s.now, s.requests = broker.Count{Waiting: waiting, Consumers: consumers}, s.now.Add(jobs.UnreadQueues.Every), 0
		w.check(t.Context(), time.Hour)

		got := ""
		if len(s.stored) > 0 {
			got = fmt.Sprint(s.stored[0].Waiting, " for ", s.now.Sub(s.stored[0].Since))
		}
		if got != want || s.requests != requests {
			t.Fatalf("%s: %q after %d requests, want %q after %d", when, got, s.requests, want, requests)
		}
	}

	start()
	check("others have sent", 5, 0, 1, "")
	w.sends.Note("ship")
	check("a consumer is connected", 5, 1, 2, "")
	s.refusal = errors.New("connection refused")
	check("the broker is unavailable", 5, 0, 1, "")
	s.refusal = nil
	check("the consumer has left", 5, 0, 2, "5 for 0s")
	start()
	check("after a restart", 6, 0, 3, "6 for 15s")
	check("a client polls", 4, 0, 3, "4 for 0s")
	check("it is empty", 0, 0, 2, "")
	check("idle", 0, 0, 0, "")

	s.refusal = errors.ErrUnsupported
	w.sends.Note("ship")
	check("the broker cannot count", 5, 0, 2, "0 for 0s")
	w.sends.Note("ship")
	check("it is not asked again", 5, 0, 0, "0 for 15s")
	start("ship")
	w.sends.Note("ship")
	check("it is allowed", 5, 0, 2, "")
}
