package cli

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// besideUnreadQueue starts the service "ship" on a RabbitMQ that also has a queue "ships".
func besideUnreadQueue(s *shop, url string) *branch {
	t := s.t
	t.Helper()
	testkit.Declare(t, testkit.Channel(t, url), nil, "ships")
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: silent.Logger})
	testkit.Must(t, err)
	b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
	testkit.Must(t, err)
	t.Cleanup(func() { b.Close() })

	return newBranch(s, b, "ship", 0)
}

// sendUnread sends a message to each topic, waits until the relay has recorded a queue, and dates that a minute back.
func (r *branch) sendUnread(topics ...string) {
	r.t.Helper()
	for _, name := range topics {
		testkit.Must(r.t, r.app.InTx(r.t.Context(), func(ctx context.Context) error {
			return service.Topic[string]{Name: name}.Publish(ctx, r.app, "order")
		}))
	}

	recorder := inboxlink.Of(r.app.Inbox()).History
	r.until("a queue is recorded", func() bool {
		all, _, _ := recorder.Unread(r.t.Context())
		return len(all) > 0
	})
	testkit.Must(r.t, recorder.EditUnread(r.t.Context(), func(all []history.UnreadQueue, _ time.Time) []history.UnreadQueue {
		for i := range all {
			all[i].Since = all[i].Since.Add(-time.Minute)
		}
		return all
	}))
}
