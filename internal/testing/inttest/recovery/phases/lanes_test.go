package phases

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// withGroups runs a service on a broker with groups. The first letter of a value is its group.
func withGroups(t *testing.T, db inbox.Database, fail func(v string) error) (r *rig, send func(values ...string)) {
	b := memorybroker.New(memorybroker.Faults{Groups: true}).Connect("shop")
	r = open(t, db, func(ctx context.Context, db inbox.Database, c service.Config) (*service.App, error) {
		c.Router.Stack.Delays = []time.Duration{time.Hour}
		return service.OpenOn(ctx, db, b, c)
	})
	service.Handle(r.App, topic("orders"), func(ctx context.Context, v string) error {
		if err := fail(v); err != nil {
			return err
		}
		return r.record(ctx, v)
	}, service.Options{MaxAttempts: 2, Key: "message-id", PassDeadLetters: true})
	t.Cleanup(r.start())

	return r, func(values ...string) {
		for _, v := range values {
			testkit.Must(t, b.ToTopics().PublishEach(t.Context(), "orders", lost("", v, wire.HeaderGroup, v[:1]).Message)[0])
		}
	}
}

func (r *rig) awaitRows(n int) {
	r.until("the table has its rows", func() bool { return r.count("sekali_queued WHERE holder = ''") == n })
}

func failFirst(v string) error {
	if v == "a1" {
		return errors.New("out of stock")
	}
	return nil
}

func TestWithPassDeadLettersALetterReleasesItsGroup(t *testing.T) {
	onEachDialect(t, true, func(t *testing.T, db inbox.Database) {
		r, send := withGroups(t, db, failFirst)
		send("a1", "a2", "a1", "a3", "b1") // the copy of a1 must not block a3 a second time
		r.awaitRows(3)
		r.ran("b1")

		testkit.Exec(t, r.db, "UPDATE sekali_queued SET due_at = created_at WHERE behind = 0")
		r.ran("b1", "a2", "a3")
		r.until("the letter is collected", func() bool { return r.count("sekali_dead_letters") == 1 })
		r.awaitRows(0)
	})
}

func TestOperatorsFindAndEraseTheMessagesOfABlockedGroup(t *testing.T) {
	onEachDialect(t, true, func(t *testing.T, db inbox.Database) {
		r, send := withGroups(t, db, failFirst)
		send("a1", "a2", "a3")
		r.awaitRows(3)

		found, err := r.Outbox().Unsent(t.Context(), "uuid-a2")
		if testkit.Must(t, err); len(found) != 1 || !found[0].Behind {
			t.Errorf("found %+v, want one message behind a retry", found)
		}

		testkit.Must(t, r.store().DB.Write(t.Context(), func(q *sqldb.Tx) error {
			q.Exec("UPDATE sekali_queued SET created_at = ?", -time.Hour)
			return nil
		}))
		r.until("the consumer reports", func() bool {
			all, _ := r.Inbox().Processes(t.Context())
			return slices.ContainsFunc(all, history.Running)
		})
		visit := func(path string) string {
			page := httptest.NewRecorder()
			r.Handler(console.For(r, func(*http.Request) (string, error) { return "ada", nil })).
				ServeHTTP(page, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
			return page.Body.String()
		}
		testkit.Says(t, visit("/"), "retries hold up 2 later messages", "out of stock", "inbox retry-now",
			"<dt>Backlog</dt><dd>2", "2 behind <q>uuid-a1</q>", "A message has waited in the database for 6")
		testkit.Says(t, visit("/key?key=uuid-a1"), "failed. Last error", "out of stock")
		testkit.Says(t, visit("/key?key=uuid-a2"), "behind <q>uuid-a1</q> in lane")

		_, err = r.Outbox().Erase(t.Context(), "uuid-a1", note)
		testkit.Must(t, err)
		r.ran("a2", "a3")
	})
}

func TestAGroupKeepsItsOrderThroughARecovery(t *testing.T) {
	onEachDialect(t, true, func(t *testing.T, db inbox.Database) {
		r, send := withGroups(t, db, func(string) error { return nil })
		r.enter(recovery.Replay)
		send("a2", "a3", "a4")
		r.awaitRows(3)
		r.replay("shop:orders", lost("orders", "a1", wire.HeaderGroup, "a"))
		r.ran("a1")

		views, err := r.store().DeferredViews(t.Context())
		testkit.Must(t, err)
		live, err := views[1].SentPage(t.Context(), recovery.SentFilter{})
		if testkit.Must(t, err); len(live) != 3 {
			t.Fatalf("a recovery sees %d deferred messages, want 3", len(live))
		}
		testkit.Must(t, views[1].Withhold(t.Context(), []int64{live[0].ID}))

		r.enter(recovery.Done)
		send("a5")
		r.ran("a1", "a3", "a4", "a5")
	})
}

func TestTwoServicesCannotShareTheRetriesOfAQueue(t *testing.T) {
	t.Parallel()
	db := newDatabase(t, "sqlite")
	withGroups(t, db, failFirst)

	neighbour := open(t, db, func(ctx context.Context, db inbox.Database, c service.Config) (*service.App, error) {
		c.Name, c.Alongside, c.Router.Stack.Consumer = "mail", []string{"shop"}, "mail"
		return service.OpenOn(ctx, db, memorybroker.New(memorybroker.Faults{Groups: true}).Connect("shop"), c)
	})
	service.Handle(neighbour.App, topic("orders"), neighbour.record, service.Options{})

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	testkit.Says(t, fmt.Sprint(neighbour.Run(ctx)), "the other's retries", "its own database")
}

func TestTwoServicesThatStartTogetherCannotShareTheRetriesOfAQueue(t *testing.T) {
	t.Parallel()
	s := open(t, newDatabase(t, "sqlite"), func(ctx context.Context, db inbox.Database, c service.Config) (*service.App, error) {
		return service.OpenOn(ctx, db, memorybroker.New(memorybroker.Faults{Groups: true}).Connect("shop"), c)
	})
	service.Handle(s.App, topic("orders"), s.record, service.Options{})
	_, err := s.DB().ExecContext(service.AllowPool(t.Context()), `CREATE TRIGGER neighbour AFTER INSERT ON sekali_consumers BEGIN
		INSERT INTO sekali_consumers (name, service, queue, key_rule, mode, former_names)
		VALUES ('mail', 'mail', new.queue, new.key_rule, new.mode, new.former_names); END`)
	testkit.Must(t, err)

	testkit.Says(t, fmt.Sprint(s.Start(t.Context())), "the other's retries")
}
