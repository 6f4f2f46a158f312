package service_test

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// warningsOfStart starts and stops a release. topics is by the names of its handlers.
func warningsOfStart(t *testing.T, db inbox.Database, c service.Config, topics map[string]string) *testkit.Log {
	log := &testkit.Log{Level: slog.LevelWarn}
	c.Logger = log.Logger()
	a := newApplication(t, db, c)
	for handler, topic := range topics {
		a.router.AddConsumerHandler(handler, topic, a.pubSub, a.write)
	}
	testkit.Must(t, a.Start(t.Context()))
	testkit.Must(t, a.Stop(t.Context()))

	return log
}

func TestTheStartNamesARenamedTopicOnce(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, database := range map[string]func(*testing.T) inbox.Database{
		"sqlite": sqlite,
		"postgres": func(t *testing.T) inbox.Database {
			return pginbox.Database(testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres")), pginbox.Config{})
		},
		"mariadb": func(t *testing.T) inbox.Database {
			return mysqlinbox.Database(testinbox.Open(t, "mysql", testkit.NewMariaDBDatabase(t)), mysqlinbox.Config{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := database(t)
			release := func(warnings int, c service.Config, topics map[string]string) *testkit.Log {
				log := warningsOfStart(t, db, c, topics)
				if log.Count("cannot check") > 0 || log.Count("has left topic") != warnings {
					t.Errorf("want %d warnings for %v:\n%s", warnings, topics, log)
				}
				return log
			}

			release(0, service.Config{}, map[string]string{"invoice": "orders", "mail": "orders"})
			renamed := map[string]string{"invoice": "sales", "mail": "sales"}
			release(1, service.Config{}, renamed).Line(t, "sekali outbox move orders sales", "[invoice mail]")
			release(0, service.Config{}, renamed)

			withFix := service.Config{Handlers: map[string]service.HandlerConfig{"old mail": {Consumer: "mail"}}}
			release(0, withFix, map[string]string{"invoice": "sales", "mail": "deals", "old mail": "sales"})
		})
	}
}

func TestTheStartNamesARemovedHandlerThatHasRetries(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	a := newApplication(t, db, service.Config{})
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
	a.router.AddConsumerHandler("audit", "orders", a.pubSub, a.write)
	a.router.AddConsumerHandler("mail", "orders", a.pubSub, func(*message.Message) error {
		return inbox.RetryAfter(errors.New("not yet"), time.Hour)
	})
	stop := start(t, a.App)
	a.send("orders", "1")
	until(t, "the retry is stored", func() bool { return count(t, a.pool, "sekali_queued") == 1 })
	stop()

	warningsOfStart(t, db, service.Config{}, map[string]string{"invoice": "orders"}).Line(t, "their retries", "consumers=[mail]")
	kept := warningsOfStart(t, db, service.Config{}, map[string]string{"invoice": "orders", "mail": "orders"})
	if kept.Count("their retries") > 0 {
		t.Errorf("it warns although the handler is kept:\n%s", kept)
	}
}
