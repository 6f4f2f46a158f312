package cli

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestOperatorsSeeTheRecordsThatAreStoredBehindARetry(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(context.Context, int) error {
			return service.RetryAfter(errors.New("frozen"), time.Hour)
		}, service.Options{})
	}
	s.start()
	for i := range 40 {
		s.produce(s.orders.Name, i*kafkaKeys, i*kafkaKeys)
	}
	s.awaitCount(40, "SELECT max(next_offset) FROM sekali_offsets")
	testkit.Exec(t, s.db, "UPDATE sekali_queued SET created_at = now() - interval '10000 seconds'")

	s.awaitStatus(exitLeft, "running 39 1 0", "has waited for 2h4", "retries hold up 39")
	s.call("status", "--json").wants(exitLeft, `"backlog":39`, `"stored_age_seconds":10`, `"delay_seconds":10`)

	console := s.asOperator("ada")
	console.sees("", http.StatusOK, "<dt>Backlog</dt><dd>39<", "<b>2.8h</b>", "The highest count is")
	waiting := regexp.MustCompile(`sekali_queue_waiting\{.*\} 39\n`)
	delay := regexp.MustCompile(`sekali_queue_delay_seconds\{.*\} 10\d{3}\n`)
	testkit.Until(t, "the metrics have the stored records", func() bool {
		page := console.sees("metrics", http.StatusOK)
		return waiting.MatchString(page) && delay.MatchString(page)
	})

	sampled := testkit.Poll(2*time.Minute, func() bool {
		report, _ := history.Read(t.Context(), inboxlink.Of(s.app.Inbox()).History, history.Hour)
		backlog := report.Backlogs[s.consumer()]
		return backlog.Waiting == 0 && len(backlog.Points) > 0 && backlog.Points[len(backlog.Points)-1].Waiting >= 39
	})
	if !sampled {
		t.Error("the history lacks the stored records")
	}
	s.stop()
	testkit.Exec(t, s.db, "UPDATE sekali_queued SET due_at = now() WHERE behind = 0")
	s.awaitStatus(exitLeft, "absent 40 1 0")
}
