package rabbit

import (
	"context"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// After a failover, a broker can accept the connection long before it answers a new consumer.
func TestASubscriptionGoesOnAfterAnAttemptToConsumeHasTimedOut(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	var log testkit.Log
	conn, err := NewConnection(url, ConnectionConfig{Logger: log.Logger()})
	testkit.Must(t, err)
	defer conn.Close()
	owner, err := NewSubscriber(conn, SubscriberConfig{StartTimeout: time.Nanosecond, Topology: &Topology{}})
	testkit.Must(t, err)
	defer owner.Close()

	s := newSubscription(t.Context(), owner, "orders", "orders")
	defer s.abandon()
	reopening, ended := context.WithCancel(t.Context())
	go func() {
		defer ended()
		s.reopen()
	}()

	timeouts := func() int { return log.Count(context.DeadlineExceeded.Error()) }
	testkit.Until(t, "a second attempt", func() bool { return timeouts() >= 2 || reopening.Err() != nil })
	if reopening.Err() != nil {
		t.Errorf("the subscription has given up:\n%s", &log)
	}
	s.stop()
	<-reopening.Done()
}
