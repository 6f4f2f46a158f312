package outbox_test

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// shortcutRun is a run of a handler whose consumer takes shortcuts, so that its last event can travel with COMMIT.
type shortcutRun struct {
	*testing.T

	ctx    context.Context
	tx     driver.DBTX
	outbox *outbox.Outbox
}

func (r shortcutRun) exec(statement string) error {
	_, err := r.tx.ExecContext(r.ctx, statement)
	return err
}

func (r shortcutRun) publish(body string) error {
	msg := event(r.ctx, "", body)
	defer clear(msg.Payload) // the caller may reuse it

	return r.outbox.Publish("events", msg)
}

func TestAnEventThatTravelsWithCommitActsAsIfItWereWrittenAtOnce(t *testing.T) {
	cases := []struct {
		name   string
		handle func(r shortcutRun) error
		want   string
		fails  bool
	}{
		{name: "two events", want: "a b", handle: func(r shortcutRun) error {
			return errors.Join(r.publish("a"), r.publish("b"))
		}},
		{name: "a failed handler", fails: true, handle: func(r shortcutRun) error {
			return errors.Join(r.publish("a"), errFailed)
		}},
		{name: "a savepoint", want: "a c", handle: func(r shortcutRun) error {
			return errors.Join(r.publish("a"), r.exec("SAVEPOINT s"), r.publish("b"), r.exec("ROLLBACK TO s"), r.publish("c"))
		}},
		{name: "a prepared savepoint", want: "a", handle: func(r shortcutRun) error {
			save, err := r.tx.PrepareContext(r.ctx, "SAVEPOINT s")
			testkit.Must(r, errors.Join(err, r.publish("a")))
			_, err = save.ExecContext(r.ctx)
			return errors.Join(err, r.exec("ROLLBACK TO s"))
		}},
		{name: "a refused event", fails: true, handle: func(r shortcutRun) error {
			_ = r.publish("refused")
			return nil
		}},
		{name: "a refused event that is undone", want: "b", handle: func(r shortcutRun) error {
			testkit.Must(r, r.exec("SAVEPOINT s"))
			if r.publish("refused") != nil {
				return errors.Join(r.exec("ROLLBACK TO s"), r.publish("b"))
			}
			return nil
		}},
		{name: "a refusal that a later statement meets", fails: true, handle: func(r shortcutRun) error {
			testkit.Must(r, r.exec("SAVEPOINT s"))
			if err := r.publish("refused"); err != nil {
				return err
			}
			_ = r.exec("SELECT 1")
			return r.exec("ROLLBACK TO s")
		}},
	}

	for _, driverName := range []string{"postgres", "pgx"} {
		t.Run(driverName, func(t *testing.T) {
			db := testkit.Pool(t, driverName, testkit.NewPostgresDatabase(t))
			do := shortcutConsumer(t, db)
			testkit.Exec(t, db, "ALTER TABLE sekali_outbox ADD CHECK (payload <> 'refused')")

			for _, c := range cases {
				testkit.Exec(t, db, "DELETE FROM sekali_outbox")
				err := do(c.name, c.handle)

				const payloads = "SELECT coalesce(string_agg(payload, ' ' ORDER BY id), '') FROM sekali_outbox"
				var got string
				testkit.Must(t, db.QueryRow(payloads).Scan(&got))
				if got != c.want || (err != nil) != c.fails {
					t.Errorf("%s: events %q, want %q; error %v", c.name, got, c.want, err)
				}
				if c.fails && strings.Contains(c.name, "refus") && sqldb.SQLState(err) != "23514" {
					t.Errorf("%s: the error is not that of the constraint: %v", c.name, err)
				}
			}
		})
	}
}

// shortcutConsumer returns a function that handles a message of a consumer that has learned to take shortcuts.
func shortcutConsumer(t *testing.T, db *sql.DB) (do func(key string, handle func(shortcutRun) error) error) {
	ctx := t.Context()
	testkit.Must(t, errors.Join(pginbox.Migrate(ctx, db, pginbox.Config{}), outbox.Migrate(ctx, db)))
	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	testkit.Must(t, err)
	out, err := outbox.Open(ctx, db, outbox.Config{})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(ctx, inbox.Consumer{Name: consumer}))

	do = func(key string, handle func(shortcutRun) error) error {
		_, err := box.Do(ctx, inbox.Claim{Consumer: consumer, Key: key}, func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx)
			testkit.Must(t, err)
			return handle(shortcutRun{T: t, ctx: ctx, tx: tx, outbox: out})
		})
		return err
	}
	testkit.Must(t, do("first", func(r shortcutRun) error { return errors.Join(r.exec("SELECT 1"), r.publish("first")) }))

	return do
}
