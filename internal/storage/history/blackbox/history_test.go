package blackbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestOutcomesAreCountedAndFlushedAtShutdown(t *testing.T) {
	eachStore(t, func(t *testing.T, db *sql.DB, box *inbox.Inbox) {
		ctx := t.Context()
		register(t, box, "idle")
		handle(ctx, box, "order-1", nil)
		handle(ctx, box, "order-1", nil)
		handle(ctx, box, "order-2", inbox.Skip)
		handle(ctx, box, "order-3", errors.New("no stock ☂ for article 17"))
		handle(inbox.WithAttempt(ctx, 2), box, "order-3", errors.New("no stock ☂ for article 18"))
		_, err := box.DoBatch(ctx, "stock", []inbox.Claim{{Key: "a"}, {Key: "b"}}, func(context.Context, []int) error { return nil })
		testkit.Must(t, err)

		stopping, stop := context.WithCancel(ctx)
		_, _ = box.Do(stopping, inbox.Claim{Consumer: "stock", Key: "c"}, func(context.Context) error {
			stop()
			return errors.New("interrupted")
		})
		_, _ = box.Do(ctx, inbox.Claim{Consumer: strings.Repeat("unregistered", 20), Key: "k"}, nil)
		box.Ended(ctx, "stock", "idle")

		for _, span := range []history.Span{history.Hour, history.Day} {
			r, err := history.Read(ctx, inboxlink.Of(box).History, span)
			testkit.Must(t, err)
			c := r.Consumers["stock"]
			if want := (history.Counts{Processed: 4, Duplicate: 1, Failed: 2, FirstFailed: 1}); total(c) != want {
				t.Fatalf("got %+v, want %+v", c, want)
			}
			if len(c.Errors) != 1 || c.Errors[0].Text != "no stock ☂ for article #" || c.Errors[0].Count != 2 ||
				c.Errors[0].Cause != "handler" || r.Now.Sub(c.Errors[0].First).Abs() > time.Minute {
				t.Errorf("errors: %+v", c.Errors)
			}
			if len(r.Instances) != 1 || r.Instances[0].Running || r.Instances[0].Service != "shop" || len(r.Unrecorded) > 0 {
				t.Errorf("instances: %+v, unrecorded: %v", r.Instances, r.Unrecorded)
			}
		}
		if n := testkit.Count(t, db, "SELECT count(*) FROM sekali_history"); n != 1 {
			t.Errorf("%d rows: an idle consumer needs none", n)
		}
	})
}

func TestErrorsKeepNoSecretsAndNoValues(t *testing.T) {
	eachStore(t, func(t *testing.T, _ *sql.DB, box *inbox.Inbox) {
		for _, text := range []string{
			`Post "https://pay.example/v1/private?api_key=private": 502`,
			`no customer "Private Person" with private@example.com for key-private`,
			"connect: password=private host=db\x00\xff",
			`bad body "` + strings.Repeat("private ", 5000) + `"`,
		} {
			handle(t.Context(), box, "key-private", errors.New(text))
		}

		errs := read(t, box, history.Hour).Consumers["stock"].Errors
		if len(errs) != 4 || strings.Contains(strings.ToLower(fmt.Sprint(errs)), "private") {
			t.Errorf("got %+v", errs)
		}
	})
}

func TestCountsWaitWhileTheyCannotBeWritten(t *testing.T) {
	eachStore(t, func(t *testing.T, db *sql.DB, box *inbox.Inbox) {
		testkit.Exec(t, db, "ALTER TABLE sekali_instances RENAME TO later")
		handle(t.Context(), box, "order-1", nil)
		box.Ended(t.Context())

		testkit.Exec(t, db, "ALTER TABLE later RENAME TO sekali_instances")
		r, err := history.Read(t.Context(), inboxlink.Of(box).History, history.Hour)
		if err != nil || len(r.Instances) == 0 && len(r.Unrecorded["stock"]) != 1 { // its timer may have written by now
			t.Errorf("a process that has written no history must be named: %+v, %v", r, err)
		}
		if r := read(t, box, history.Hour); total(r.Consumers["stock"]).Processed != 1 || len(r.Unrecorded) > 0 {
			t.Errorf("got %+v", r)
		}
	})
}

func TestInstancesAddToOneRow(t *testing.T) {
	eachStore(t, func(t *testing.T, _ *sql.DB, box *inbox.Inbox) {
		const writers, writes = 4, 3
		var group sync.WaitGroup
		for range writers {
			group.Go(func() {
				for range writes {
					one := history.Consumer{Buckets: []history.Bucket{{Start: time.Now(), Counts: history.Counts{Dead: 1}}}}
					if err := inboxlink.Of(box).History.Write(t.Context(), map[string]history.Consumer{"a": one, "b": one, "c": one}); err != nil {
						t.Error(err)
					}
				}
			})
		}
		group.Wait()

		all := read(t, box, history.Day).Consumers
		if total(all["a"]).Dead != writers*writes || total(all["c"]).Dead != writers*writes {
			t.Errorf("got %+v", all)
		}
	})
}

func TestOldRowsAreDeletedWithoutAPurge(t *testing.T) {
	eachStore(t, func(t *testing.T, db *sql.DB, box *inbox.Inbox) {
		old := "'2020-01-01 00:00:00'"
		if strings.Contains(t.Name(), "sqlite") {
			old = "0"
		}
		testkit.Exec(t, db,
			"INSERT INTO sekali_history (consumer, errors, seen) VALUES ('renamed', '[]', "+old+")",
			"INSERT INTO sekali_instances (id, service, process, ended, stalls, seen) VALUES ('x', 'retired', 'host/1', false, '[]', "+old+")")

		r := read(t, box, history.Day)
		if n := testkit.Count(t, db, "SELECT count(*) FROM sekali_history"); n != 0 || len(r.Instances) != 1 {
			t.Errorf("%d rows, instances %+v", n, r.Instances)
		}
	})
}

func TestHangingHandlersAreLoggedOnceAndNamed(t *testing.T) {
	dsn := testinbox.NewSource(t, "sqlite")
	testkit.Must(t, testinbox.Migrate(t, "sqlite", testinbox.Open(t, "sqlite", dsn)))
	synctest.Test(t, func(t *testing.T) {
		log := new(testkit.Log)
		box, err := testinbox.Inbox(t, "sqlite", testinbox.Open(t, "sqlite", dsn), inbox.Config{Service: "shop", Logger: log.Logger()})
		testkit.Must(t, err)

		// Outside of a transaction, as in a call: on SQLite, a hanging one has the only write lock.
		calls := private.Of(box).Around(func(context.Context, *inbox.Inbox, inbox.Claim, func(context.Context) error) (inbox.Outcome, error) {
			time.Sleep(40 * time.Second)
			return inbox.Processed, nil
		})
		register(t, calls, "stock")
		for _, key := range []string{"order-1", "order-2"} {
			go handle(t.Context(), calls, key, nil)
			time.Sleep(time.Second)
		}

		stalls := func() []history.Stall {
			r, err := history.Read(t.Context(), inboxlink.Of(box).History, history.Hour)
			testkit.Must(t, err)
			return r.Instances[0].Stalls
		}
		time.Sleep(12 * time.Second)
		if s := stalls(); len(s) != 1 || s[0].Part != history.Handlers || s[0].Consumer != "stock" {
			t.Fatalf("got %+v", s)
		}
		testkit.Says(t, stalls()[0].Text, `2 running, the oldest for 13s with key "order-1"`)
		testkit.Says(t, log.String(), "a stall has begun", "consumer=stock", "order-1")

		time.Sleep(30 * time.Second)
		if text := log.String(); len(stalls()) > 0 || strings.Count(text, "has begun") != 1 || strings.Count(text, "has ended") != 1 {
			t.Errorf("stalls %+v, log:\n%s", stalls(), text)
		}
	})
}
