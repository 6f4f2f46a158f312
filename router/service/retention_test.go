package service_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// purgedShop has the consumers a, b and c, each with a young claim, and has never purged.
type purgedShop struct {
	*testing.T
	db inbox.Database
}

func newPurgedShop(t *testing.T) purgedShop {
	s := purgedShop{t, sqlite(t)}
	open(t, s.db, service.InProcess, service.Config{Name: "shop"})
	s.start(service.Config{})()
	testkit.Exec(t, s.db.Pool, "INSERT INTO processed_messages (consumer_name, message_key) SELECT name, 'k' FROM sekali_consumers")

	return s
}

func (s purgedShop) start(c service.Config) (stop func()) {
	c.Name = "shop"
	if c.Logger == nil {
		c.Logger = new(testkit.Log).Logger()
	}
	app, err := service.Open(s.Context(), s.db, service.InProcess, c)
	testkit.Must(s, err)
	s.Cleanup(func() { app.Close() })
	for _, name := range []string{"a", "b", "c"} {
		service.Handle(app, service.Topic[Order]{Name: name}, ignore, byID)
	}

	return start(s.T, app)
}

// expectScans runs an instance until the hook has reported all consumers, and no row meets the condition pending.
func (s purgedShop) expectScans(keep time.Duration, pending string, want ...string) {
	s.Helper()
	events := make(chan inbox.Event, 3)
	stop := s.start(service.Config{Keep: keep, Hooks: inbox.Hooks{Purged: func(_ context.Context, e inbox.Event) { events <- e }}})
	until(s.T, "the purge has ended", func() bool {
		return len(events) == cap(events) && count(s.T, s.db.Pool, "sekali_consumers WHERE "+pending) == 0
	})
	stop()

	var scanned []string
	for range cap(events) {
		if e := <-events; e.Purged.Looked > 0 {
			scanned = append(scanned, e.Claim.Consumer)
		}
	}
	if !slices.Equal(scanned, want) {
		s.Errorf("the start has scanned %q, want %q", scanned, want)
	}
}

const stillReserved = "purge_reserved_until IS NOT NULL"

func TestAStartPurgesOnlyWhatIsDue(t *testing.T) {
	t.Parallel()
	s := newPurgedShop(t)
	s.expectScans(2*service.Day, stillReserved, "a", "b", "c")
	s.expectScans(2*service.Day, stillReserved)
	s.expectScans(3*service.Day, stillReserved)
	s.expectScans(service.Day, stillReserved, "a", "b", "c")

	testkit.Exec(t, s.db.Pool, "UPDATE sekali_consumers SET purged_at = purged_at - 13 * 3600 * 1000 WHERE name = 'b'")
	s.expectScans(service.Day, stillReserved, "b")
}

func TestAnInterruptedPurgeContinues(t *testing.T) {
	t.Parallel()
	s := newPurgedShop(t)
	reached := make(chan struct{}, 1)
	stop := s.start(service.Config{Keep: service.Day, Hooks: inbox.Hooks{Purged: func(ctx context.Context, e inbox.Event) {
		if e.Claim.Consumer == "c" {
			reached <- struct{}{}
			<-ctx.Done()
		}
	}}})
	until(t, "the purge has reached the last consumer", func() bool { return len(reached) > 0 })
	stop()

	s.expectScans(service.Day, stillReserved, "b", "c")
}

func TestABusyConsumerStaysDue(t *testing.T) {
	t.Parallel()
	s := newPurgedShop(t)
	testkit.Exec(t, s.db.Pool, "UPDATE sekali_consumers SET purger = 'other', purger_until = 9e12 WHERE name = 'a'")
	s.expectScans(service.Day, stillReserved, "b", "c")

	testkit.Exec(t, s.db.Pool, "UPDATE sekali_consumers SET purger_until = 1")
	s.expectScans(service.Day, stillReserved, "a")
}

func TestAPurgeContinuesWhenALeaseEnds(t *testing.T) {
	t.Parallel()
	s := newPurgedShop(t)
	testkit.Exec(t, s.db.Pool, "UPDATE sekali_consumers SET purger = 'interrupted', purger_until = 9e12 WHERE name = 'a'")
	s.start(service.Config{Keep: service.Day})
	due := func() int { return count(t, s.db.Pool, "sekali_consumers WHERE purged_at IS NULL") }
	until(t, "the other consumers are purged", func() bool { return due() == 1 })

	testkit.Exec(t, s.db.Pool, "UPDATE sekali_consumers SET purger_until = 1")
	until(t, "the same instance has purged the last one", func() bool { return due() == 0 })
}

func TestAFailedPurgeOfLettersStaysDue(t *testing.T) {
	t.Parallel()
	s := newPurgedShop(t)
	var log testkit.Log
	config := service.Config{Keep: service.Day, Logger: log.Logger()}
	config.Hooks.Purged = func(_ context.Context, e inbox.Event) {
		if e.Claim.Consumer == "c" {
			testkit.Exec(t, s.db.Pool, "ALTER TABLE sekali_dead_letters RENAME TO hidden")
		}
	}
	stop := s.start(config)
	log.Line(t, "the purge failed")
	stop()

	testkit.Exec(t, s.db.Pool, "ALTER TABLE hidden RENAME TO sekali_dead_letters")
	s.expectScans(service.Day, stillReserved, "c")
}
