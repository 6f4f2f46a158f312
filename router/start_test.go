package router_test

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestMissingQueueIsRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	err := r.refused(r.service(r.box("test", 2, new(events)), router.Config{}, effect))
	if !errors.Is(err, rabbit.ErrNoQueue) {
		t.Errorf("%v is not ErrNoQueue", err)
	}
	r.says(err.Error(), queue, "create it", "Topology")
	if n := r.count("SELECT count(*) FROM sekali_consumers"); n != 0 {
		t.Errorf("%d consumers registered for a queue that is not there", n)
	}
}

func TestMissingDeadLetterQueueIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.declare(queue)
	err := r.refused(r.service(r.box("test", 2, new(events)), router.Config{}, effect))
	if !errors.Is(err, rabbit.ErrNoQueue) {
		t.Errorf("%v is not ErrNoQueue", err)
	}
	r.says(err.Error(), rabbit.DeadLetterQueue(queue), "create the queue", "DeadLetterTopic")
}

// Without retry queues, a failing message is retried in place, and becomes a dead letter when the next run would be
// later than InPlace. That is logged at start. Here the handler asks for such a wait, so no clock decides. Package
// middleware tests on a fake clock that InPlace also ends a series of ordinary failures.
func TestMissingRetryQueuesTurnDelayedRetryOff(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const inPlace = time.Hour
	r := newRig(t)
	r.declare(queue, rabbit.DeadLetterQueue(queue))
	var e events
	config := router.Config{Stack: middleware.StackConfig{InPlace: inPlace}}
	r.start(r.box("test", 2, &e), config, func(*message.Message) error {
		if e.total() == 0 {
			return errHandler
		}
		return inbox.RetryAfter(errHandler, inPlace)
	})
	r.says(r.logged("no retry queues"), queue, "Topology")
	r.says(r.logged("delayed retry is off"), "dead letter", "in_place="+inPlace.String())

	r.send(event("event", "effect"))
	reason, _ := r.letter().Headers["sekali-reason"].(string)
	r.says(reason, "there is no delayed retry", errHandler.Error())
	if runs := e.total(); runs != 2 {
		t.Errorf("%d runs, want 2", runs)
	}
	r.effects(0)
}

// Two owners of one name would skip each other's messages.
func TestConsumerNameOfAnotherServiceOrQueueIsRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	named := router.Config{Topology: quick(), Stack: middleware.StackConfig{Config: middleware.Config{Consumer: "stock"}}}
	r.start(r.box("shop", 2, new(events)), named, effect)

	for _, other := range []struct {
		what, service, topic string
		words                []string
	}{
		{"another service", "warehouse", queue, []string{`"stock"`, `service "shop"`, `service "warehouse"`, "another name"}},
		{"another queue", "shop", "orders.warehouse", []string{`"stock"`, `/orders.stock"`, `/orders.warehouse"`, "another name"}},
		{"both", "warehouse", "orders.warehouse", []string{`"stock"`, "another name"}},
	} {
		t.Run(other.what, func(t *testing.T) {
			svc, err := router.New(r.broker, r.box(other.service, 2, new(events)), named)
			r.must(err)
			r.must(svc.Handle(other.topic, effect))
			err = r.refused(svc)
			r.config(err)
			r.says(err.Error(), other.words...)
			if strings.Contains(err.Error(), "\n") {
				t.Errorf("%q has more than one line", err)
			}
		})
	}
}

// Two virtual hosts have queues with the same name, and their services one database. The
// second one would skip messages that the first one has processed.
func TestSameQueueOfAnotherVirtualHostIsRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	r.start(r.box("shop", 2, new(events)), router.Config{Topology: quick()}, effect)()
	broker := testkit.NewVirtualHost(t)
	box := r.box("shop", 2, new(events))
	service := func() *router.Router {
		svc, err := router.New(broker, box, router.Config{Topology: quick(), Logger: r.log.Logger()})
		r.must(err)
		r.must(svc.Handle(queue, effect))
		return svc
	}
	err := r.refused(service())
	r.config(err)
	vhost := broker[strings.LastIndex(broker, "/"):]
	r.says(err.Error(), `"`+vhost+"/"+queue+`"`, "another name", "accept-queue")

	// The queue was moved to the other virtual host, with its messages.
	moved := vhost + "/" + queue
	_, err = box.Change(t.Context(), queue, inbox.Change{Queue: &moved}, inbox.Note{Who: "test", Why: "moved"})
	r.must(err)
	r.run(service())()
}

func TestErrorOfMissingTablesHasTheFix(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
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
			svc, err := router.New(u.String(), r.box("test", 2, new(events)), router.Config{StartTimeout: c.timeout, Logger: log.Logger()})
			r.must(err)
			r.must(svc.Handle(queue, effect))
			err = r.refused(svc)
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
	svc, err := router.New("amqp://"+testkit.ClosedAddress(r), r.box("test", 2, new(events)), router.Config{StartTimeout: time.Hour, Logger: r.log.Logger()})
	r.must(err)
	r.must(svc.Handle(queue, effect))
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- svc.Run(ctx) }()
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
	box := r.box("test", 4, &events{})
	r.start(box, router.Config{Topology: quick()}, effect)
	moved := "orders.stock.v2"
	_, err := box.Change(t.Context(), queue, inbox.Change{Queue: &moved}, inbox.Note{Who: "test", Why: "moved"})
	r.must(err)
	r.send(event("1", "effect"))
	r.eventually("the effect", func() bool { return r.count("SELECT count(*) FROM effects") == 1 })
}
