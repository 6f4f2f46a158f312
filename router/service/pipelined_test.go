package service_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

var errDeclined = errors.New("declined")

func TestOnPgxAnEventTravelsWithCommit(t *testing.T) {
	t.Parallel()
	for name, via := range map[string]func(t *testing.T, database string) string{
		"direct": func(_ *testing.T, database string) string { return database },
		"PgBouncer": func(t *testing.T, database string) string {
			return testkit.BehindPgBouncer(t, database, "default_query_exec_mode=cache_describe")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			database := testkit.NewPostgresDatabase(t)
			p := openPipelined(t, database, via(t, database), service.Config{})

			for name, test := range map[string]func(p *pipelined){
				"round trips": eventCostsNoRoundTrip, "failures": refusedEventFailsTheRun,
				"savepoints": savepointsUndoTheirOwnEvents, "order": laterStatementsSeeTheEvent,
				"goroutines": rollbackKeepsEventsOfOtherGoroutines, "batches": batchCommitsAllEventsOrNone,
				"endpoints": endpointAnswersAfterItsEvent, "at once": someEventsAreWrittenAtOnce,
			} {
				t.Run(name, func(t *testing.T) {
					p.t = t
					test(p)
				})
			}
		})
	}
}

func eventCostsNoRoundTrip(p *pipelined) {
	p.trips(3, func() {
		p.commits("a b", func(ctx context.Context) error {
			return errors.Join(p.update(ctx), p.publish(ctx, "a"), p.publish(ctx, "b"))
		})
	})
	p.trips(5, func() { // with SAVEPOINT and RELEASE
		p.commits("a", func(ctx context.Context) error {
			return errors.Join(pgx.BeginFunc(ctx, p.pool, func(pgx.Tx) error { return p.update(ctx) }), p.publish(ctx, "a"))
		})
	})
	p.trips(2, func() { // the outbox has refused nothing, so it is not probed
		err := p.do(func(ctx context.Context) error { return errors.Join(p.publish(ctx, "a"), errDeclined) })
		if got := p.take(); inbox.ClassOf(err) != driver.Plain || got != "" {
			p.t.Errorf("the outbox has %q: %v", got, err)
		}
	})
}

func refusedEventFailsTheRun(p *pipelined) {
	endings := map[string]func(ctx context.Context) error{
		"COMMIT":  func(context.Context) error { return nil },
		"ignored": func(ctx context.Context) error { p.update(ctx); return nil },
		"mistaken": func(ctx context.Context) error {
			p.update(ctx)
			return inbox.Skip
		},
		"later savepoint": func(ctx context.Context) error {
			inbox.Savepoint(ctx, p.update)
			return nil
		},
	}

	for _, c := range []struct {
		body, fault, repair string
		class               driver.Class
	}{
		{"bad", "SELECT 1", "SELECT 1", driver.Permanent},
		{
			"a", "ALTER TABLE sekali_outbox ADD CONSTRAINT never CHECK (id < 0)",
			"ALTER TABLE sekali_outbox DROP CONSTRAINT never", driver.Config,
		},
		{"a", "ALTER TABLE sekali_outbox RENAME payload TO p", "ALTER TABLE sekali_outbox RENAME p TO payload", driver.Config},
	} {
		testkit.Exec(p.t, p.db, c.fault)
		for name, end := range endings {
			claim := p.claim()
			_, err := p.Inbox().Do(p.t.Context(), claim, func(ctx context.Context) error {
				pgxinbox.Queue(ctx, "UPDATE stock SET n = -1")
				p.publish(ctx, c.body)
				return end(ctx)
			})

			left := count(p.t, p.db, "stock WHERE n < 0") + count(p.t, p.db, "processed_messages WHERE message_key = '"+claim.Key+"'")
			if inbox.ClassOf(err) != c.class || !strings.Contains(fmt.Sprint(err), `publish to "events"`) || left > 0 {
				p.t.Errorf("%s, %s: class %s, %d rows: %v", c.fault, name, inbox.ClassOf(err), left, err)
			}
		}
		testkit.Exec(p.t, p.db, c.repair)
	}

	p.do(func(ctx context.Context) error { return p.publish(ctx, "bad") }) // its probe finds the repair
}

func savepointsUndoTheirOwnEvents(p *pipelined) {
	type handler = func(ctx context.Context) error
	statement := func(begin string) func(context.Context, handler) error {
		return func(ctx context.Context, fn handler) error {
			tx, _ := pgxinbox.Tx(ctx)
			tx.Exec(ctx, begin)
			defer tx.Exec(ctx, "ROLLBACK TO own")
			return fn(ctx)
		}
	}

	for name, within := range map[string]func(context.Context, handler) error{
		"Savepoint": inbox.Savepoint, "SAVEPOINT": statement("savepoint own"), "script": statement("SELECT 1; SAVEPOINT own"),
		"Begin": func(ctx context.Context, fn handler) error {
			tx, _ := pgxinbox.Tx(ctx)
			return pgx.BeginFunc(ctx, tx, func(pgx.Tx) error { return fn(ctx) })
		},
	} {
		for _, body := range []string{"undone", "bad"} {
			p.commits(name+" after", func(ctx context.Context) error {
				before := p.publish(ctx, name)
				within(ctx, func(ctx context.Context) error { return errors.Join(p.publish(ctx, body), errDeclined) })
				return errors.Join(before, p.publish(ctx, "after"))
			})
		}
	}

	for _, body := range []string{"undone", "bad"} {
		p.commits("before after", func(ctx context.Context) error {
			before := p.publish(ctx, "before")
			pgx.BeginFunc(ctx, p.pool, func(tx pgx.Tx) error {
				msg, _ := rawEvents.Message(ctx, []byte(body))
				return errors.Join(p.Outbox().InPgx(tx).Publish("events", msg), errDeclined)
			})
			return errors.Join(before, p.publish(ctx, "after"))
		})
	}
}

func laterStatementsSeeTheEvent(p *pipelined) {
	p.commits("a b", func(ctx context.Context) error {
		var rows int
		body := []byte("a")
		err := rawEvents.Publish(ctx, p.App, body)
		body[0] = 'x'
		err = errors.Join(err, p.pool.QueryRow(ctx, "SELECT count(*) FROM sekali_outbox").Scan(&rows),
			rawEvents.PublishAt(ctx, p.App, time.Now().Add(time.Hour), "timeout", body))

		removed, cancelErr := p.Cancel(ctx, "timeout")
		if rows != 1 || removed != 1 {
			p.t.Errorf("the handler saw %d events and cancelled %d, want one of each", rows, removed)
		}

		return errors.Join(err, cancelErr, p.publish(ctx, "b"))
	})

	if timers := count(p.t, p.db, "sekali_outbox_later"); timers != 0 {
		p.t.Errorf("%d timers are left", timers)
	}
}

func rollbackKeepsEventsOfOtherGoroutines(p *pipelined) {
	const goroutines = 8
	p.commits(strings.TrimSpace(strings.Repeat("a ", goroutines)), func(ctx context.Context) error {
		var all errgroup.Group
		testkit.Must(p.t, p.update(ctx))
		for range goroutines {
			all.Go(func() error { return p.publish(ctx, "a") })
			all.Go(func() error {
				tx, err := p.pool.Begin(ctx)
				if err != nil {
					return err
				}
				_, err = tx.Exec(ctx, "UPDATE stock SET n = -1")
				return errors.Join(err, tx.Rollback(ctx))
			})
		}

		return all.Wait()
	})
}

func batchCommitsAllEventsOrNone(p *pipelined) {
	batch := func(second string) error {
		_, err := p.Inbox().DoBatch(p.t.Context(), "c", []inbox.Claim{p.claim(), p.claim()}, func(ctx context.Context, _ []int) error {
			return errors.Join(p.publish(ctx, "a"), p.publish(ctx, second))
		})
		return err
	}

	if err, got := batch("bad"), p.take(); inbox.ClassOf(err) != driver.Permanent || got != "" {
		p.t.Errorf("the outbox has %q: %v", got, err)
	}
	p.trips(2, func() {
		if err, got := batch("b"), p.take(); err != nil || got != "a b" {
			p.t.Errorf("the outbox has %q: %v", got, err)
		}
	})
}

func endpointAnswersAfterItsEvent(p *pipelined) {
	var body string
	h := p.Idempotent(asAlice)(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.publish(r.Context(), body)
		w.WriteHeader(http.StatusCreated)
	}))
	post := func(key, event, want string) {
		body = event
		if got := postWithKey(h, key) + ":" + p.take(); got != want {
			p.t.Errorf("status and events are %q, want %q", got, want)
		}
	}

	post("k", "bad", "500 :")
	post("k", "a", "201 :a")
	post("k", "a", "201 true:")
	p.trips(2, func() { post(p.claim().Key, "a", "201 :a") })
}

func someEventsAreWrittenAtOnce(p *pipelined) {
	large := strings.Repeat("a", 40_000)
	p.trips(3, func() { p.commits(large, func(ctx context.Context) error { return p.publish(ctx, large) }) })

	p.InTx(p.t.Context(), func(ctx context.Context) error {
		if p.publish(ctx, "bad") == nil {
			p.t.Error("Publish in InTx did not return the error of its row")
		}
		return nil
	})
}

func TestOnPgxKeepSentSeesAQueuedEvent(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	database := testkit.NewPostgresDatabase(t)
	p := openPipelined(t, database, database, service.Config{Outbox: outbox.Config{KeepSent: service.Day}})

	p.trips(2, func() { p.commits("a", func(ctx context.Context) error { return p.publish(ctx, "a") }) })

	err := p.do(func(ctx context.Context) error { return errors.Join(p.publish(ctx, "a"), p.publish(ctx, "b")) })
	if got := p.take(); !strings.Contains(fmt.Sprint(err), "second message") || got != "" {
		t.Errorf("two events with one derived ID: the outbox has %q: %v", got, err)
	}
}
