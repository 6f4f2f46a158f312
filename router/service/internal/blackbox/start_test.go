package blackbox

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestMissingQueueIsRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	err := r.refused(r.service(r.store(2), service.Config{NoDeclare: true}, effect))
	if !errors.Is(err, rabbit.ErrNoQueue) {
		t.Errorf("%v is not ErrNoQueue", err)
	}
	r.says(err.Error(), queue, "create it", "NoDeclare")
	if n := r.count("SELECT count(*) FROM sekali_consumers"); n != 0 {
		t.Errorf("%d consumers registered for a queue that is not there", n)
	}
}

// Two owners of one name would skip each other's messages.
func TestConsumerNameOfAnotherServiceOrQueueIsRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	named := service.Config{Name: "shop"}
	named.Router.Stack.Consumer = "stock"
	r.start(r.store(2), named, effect)

	for _, other := range []struct {
		what, service, topic string
		words                []string
	}{
		{"another service", "warehouse", queue, []string{`"stock"`, `service "shop"`, `service "warehouse"`, "another name"}},
		{"another queue", "shop", "orders.warehouse", []string{`"stock"`, `/orders.stock"`, `/orders.warehouse"`, "another name"}},
		{"both", "warehouse", "orders.warehouse", []string{`"stock"`, "another name"}},
	} {
		t.Run(other.what, func(t *testing.T) {
			c := named
			c.Name = other.service
			app := r.open(r.store(2), c)
			service.Handle(app, service.Topic[[]byte]{Name: other.topic}, effect, service.Options{})
			err := r.refused(app)
			r.config(err)
			r.says(err.Error(), other.words...)
			if strings.Contains(err.Error(), "\n") {
				t.Errorf("%q has more than one line", err)
			}
		})
	}
}

func TestErrorOfMissingTablesHasTheFix(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	r.must(pginbox.Migrate(t.Context(), r.db, pginbox.Config{}))
	r.exec("DROP TABLE processed_messages")
	_, err := pginbox.Open(t.Context(), r.db, pginbox.Config{})
	r.config(err)
	r.says(err.Error(), "processed_messages", "Migrate")

	r.must(pginbox.Migrate(t.Context(), r.db, pginbox.Config{}))
	r.exec("DROP TABLE processed_messages, sekali_consumers")
	_, err = pginbox.Open(t.Context(), r.db, pginbox.Config{})
	r.config(err)
	r.says(err.Error(), "Migrate")
}

func TestErrorOfAMissingDatabaseHasNoPassword(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	u, err := url.Parse(r.database)
	r.must(err)
	password, _ := u.User.Password()
	u.Host = testkit.ClosedAddress(r)
	db, err := sql.Open("postgres", u.String())
	r.must(err)
	defer db.Close()
	_, err = pginbox.Open(t.Context(), db, pginbox.Config{})
	if err == nil || inbox.ClassOf(err) != driver.Down {
		t.Fatalf("class %s, want down: %v", inbox.ClassOf(err), err)
	}
	if strings.Contains(err.Error(), password) {
		t.Errorf("%q repeats the password", err)
	}
}

func TestErrorOfAMissingBrokerHasTheFixAndNoPassword(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	u, err := url.Parse(r.broker)
	r.must(err)
	password, _ := u.User.Password()
	for name, c := range map[string]struct {
		change  func(u *url.URL)
		timeout time.Duration
		words   []string
	}{
		"down": {func(u *url.URL) { u.Host = testkit.ClosedAddress(r) }, time.Second, []string{"connect to 127.0.0.1:", "refused"}},
		// These errors come at once, although StartTimeout is long.
		"wrong password": {func(u *url.URL) { u.User = url.UserPassword("sekali", "wrong-secret") }, patience, []string{"check user and password"}},
		"wrong vhost":    {func(u *url.URL) { u.Path = "/nowhere" }, patience, []string{"check that the virtual host exists", "nowhere"}},
	} {
		t.Run(name, func(t *testing.T) {
			u := *u
			c.change(&u)
			log := &testkit.Log{Level: slog.LevelDebug}
			config := service.Config{Name: "test", Migrate: true, Logger: log.Logger()}
			config.Router.StartTimeout = c.timeout
			app, err := service.Open(t.Context(), newRig(t).store(2), u.String(), config)
			r.must(err)
			defer app.Close()
			service.Handle(app, orders, effect, service.Options{})

			err = r.refused(app)
			r.says(err.Error(), c.words...)
			if strings.Contains(log.String(), "trying again") != (name == "down") {
				t.Errorf("the log does not say whether the service tries again:\n%s", log)
			}
			for _, text := range []string{err.Error(), log.String()} {
				if strings.Contains(text, password) || strings.Contains(text, "wrong-secret") {
					t.Errorf("%q repeats the password", text)
				}
			}
		})
	}
}

// A service can be stopped while it waits for its broker.
func TestRunEndsWithItsContextWhileItWaitsForTheBroker(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	r.broker = "amqp://" + testkit.ClosedAddress(r)
	app := r.service(r.store(2), service.Config{Router: router.Config{StartTimeout: time.Hour}}, effect)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- app.Run(ctx) }()
	r.logged("not connected to RabbitMQ")
	cancel()
	select {
	case err := <-done:
		if err != nil {
			t.Errorf("%v, want nil", err)
		}
	case <-time.After(patience):
		t.Error("still waiting for the broker")
	}
}

// TestQueueMovesBeforeTheFirstMessage checks a consumer that has started, and whose queue an operator then
// moves. It must still handle the messages that are left in the old queue.
func TestQueueMovesBeforeTheFirstMessage(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	app := r.service(r.store(4), service.Config{}, effect)
	r.run(app)
	moved := "orders.stock.v2"
	_, err := app.Inbox().Change(t.Context(), queue, inbox.Change{Queue: &moved}, inbox.Note{Who: "test", Why: "moved"})
	r.must(err)
	r.send(event("1", "effect"))
	r.eventually("the effect", func() bool { return r.count("SELECT count(*) FROM effects") == 1 })
}

func TestConcurrencyIsLoweredToThePool(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	const size = 3
	running, most := make(chan struct{}, 100), 0
	release := make(chan struct{})
	r.start(r.store(size), service.Config{Concurrency: 20}, func(ctx context.Context, body []byte) error {
		running <- struct{}{}
		<-release
		return effect(ctx, body)
	})
	r.says(r.logged("concurrency lowered"), "SetMaxOpenConns", "concurrency=20", "connections=3", "effective=3")
	r.sendEvents(10, 1)
	for range size - 1 { // one connection stays free
		<-running
		most++
	}
	close(release)
	r.eventually("all events took effect", func() bool { return r.of(inbox.Processed) == 10 })
	if most != size-1 || r.total() != 10 {
		t.Errorf("%d at once and %d runs, want %d and 10", most, r.total(), size-1)
	}
	r.effects(10)
}

func TestOpenNamesWrongSettings(t *testing.T) {
	t.Parallel()
	c := service.Config{Name: "test", Migrate: true, Router: router.Config{Concurrency: -1, StartTimeout: -1, CloseTimeout: -1}}
	_, err := service.Open(t.Context(), newRig(t).store(2), "amqp://guest:secret@"+testkit.ClosedAddress(t), c)
	if err == nil {
		t.Fatal("no error")
	}
	for _, word := range []string{"Concurrency", "StartTimeout", "CloseTimeout"} {
		if !strings.Contains(err.Error(), word) {
			t.Errorf("%q does not name %s", err, word)
		}
	}
	if strings.Contains(err.Error(), "secret") {
		t.Errorf("%q repeats the password", err)
	}
}

func TestAServiceRunsOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	app := r.service(r.store(2), service.Config{}, effect)
	stop := r.run(app)
	r.says(r.refused(app).Error(), "open a new one")
	r.send(event("event", "effect"))
	r.eventually("the first Run still works", func() bool { return r.of(inbox.Processed) == 1 })
	stop()
	r.says(r.refused(app).Error(), "open a new one")
	r.effects(1)
}
