package sekalitest_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// sends is a handler that sends statements in its transaction.
func sends(statements ...string) handler {
	return func(ctx context.Context, _ *sql.DB, _ *message.Message) error { return run(ctx, statements...) }
}

// missingIs is a handler that takes each error of a query for a missing row.
func missingIs(result error) handler {
	return func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		if tx.QueryRowContext(ctx, "SELECT n FROM stock").Scan(new(int)) != nil {
			return result
		}
		return run(ctx, sold)
	}
}

// logs is a handler that writes a value which depends on the attempt.
func logs(value func(attempt int) string) handler {
	return func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
		return run(ctx, "INSERT INTO log VALUES ('"+value(inbox.Attempt(ctx))+"')")
	}
}

func TestHiddenMistakes(t *testing.T) {
	t.Parallel()
	s := sekalitest.New(t, "sqlite", sqliteinbox.Migrate, sqliteinbox.Open, shop+`;
		CREATE TRIGGER big AFTER INSERT ON sales WHEN NEW.price > 1 BEGIN INSERT INTO log VALUES ('big'); END`)
	const differs = "does not write the same when it runs again"
	id := watermill.NewUUID
	for name, c := range map[string]struct {
		handler handler
		says    string
	}{
		"Skip after any error": {missingIs(inbox.Skip), "returns inbox.Skip,SELECT n"},
		"nil after any error":  {missingIs(nil), "ignores the error,SELECT n"},
		"in JSON":              {logs(func(n int) string { return fmt.Sprintf(`{"id":%q,"a":[{"n":%d}]}`, id(), n) }), differs},
		"in a text":            {logs(func(n int) string { return fmt.Sprintf("%s paid %d", id(), n) }), differs},
		"in a time":            {logs(func(n int) string { return time.Now().AddDate(0, 0, n).Format(time.RFC3339Nano) }), differs},
		"in another row":       {logs(func(n int) string { return fmt.Sprintf("%s'), ('%d", id(), n) }), differs},
		"in a table that only a retry changes, by a trigger": {func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
			return run(ctx, sold, fmt.Sprintf("INSERT INTO sales VALUES ('1', %d)", inbox.Attempt(ctx)), "DELETE FROM sales")
		}, "what=big"},
	} {
		t.Run(name, func(t *testing.T) {
			check(t, reported(t, func(t testing.TB) { sekalitest.Once(t, s, order(), on(always(c.handler))) }), c.says)
		})
	}

	t.Run("one event_id twice", func(t *testing.T) {
		twice := func(*message.Message) ([]*message.Message, error) {
			a, b := message.NewMessage("a", []byte("a")), message.NewMessage("b", []byte("b"))
			a.Metadata["event_id"], b.Metadata["event_id"] = "sold-1", "sold-1"
			return []*message.Message{a, b}, nil
		}
		check(t, reported(t, func(t testing.TB) {
			sekalitest.Once(t, s, order(), func(*sql.DB) message.HandlerFunc { return twice })
		}), `two messages with the event_id "sold-1"`)
	})

	t.Run("a row that is picked by chance is no mistake", func(t *testing.T) {
		runs := 0
		sekalitest.Once(t, s, order(), on(always(func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
			runs++
			return run(ctx, fmt.Sprintf("INSERT INTO sales VALUES ('a', %d), ('b', %d)", runs%2, 1-runs%2))
		})))
	})

	t.Run("what is not compared is logged", func(t *testing.T) {
		l := &logged{TB: t}
		sekalitest.Once(l, s, order(), on(always(logs(func(int) string { return id() }))))
		check(t, l.text, "compared only in part,log (what),no Counter")
	})
}

// logged is a test that keeps its log.
type logged struct {
	testing.TB

	text string
}

// Logf implements testing.TB.
func (l *logged) Logf(format string, args ...any) { l.text += fmt.Sprintf(format, args...) }

func TestUnusualTablesOnPostgres(t *testing.T) {
	t.Parallel()
	s := sekalitest.New(t, testkit.Postgres(t), pginbox.Migrate, pginbox.Open, shop+`;
		CREATE TABLE plans (paid_until TIMESTAMPTZ);
		CREATE TABLE old_plans () INHERITS (plans);
		INSERT INTO old_plans VALUES ('2020-01-01');
		CREATE TABLE events (id UUID) PARTITION BY HASH (id);
		CREATE TABLE events_0 PARTITION OF events FOR VALUES WITH (MODULUS 2, REMAINDER 0);
		CREATE TABLE events_1 PARTITION OF events FOR VALUES WITH (MODULUS 2, REMAINDER 1);
		CREATE FUNCTION forbid() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'append only'; END $$;
		CREATE TRIGGER forbid BEFORE DELETE ON events FOR EACH ROW EXECUTE FUNCTION forbid();
		ALTER TABLE events ENABLE ALWAYS TRIGGER forbid`)
	const extend = "UPDATE plans SET paid_until = greatest(paid_until, now()) + interval '30 days'"
	sekalitest.Once(t, s, order(), on(always(sends(extend, "INSERT INTO events VALUES (gen_random_uuid())"))))

	for says, h := range map[string]handler{
		"returns inbox.Skip": missingIs(inbox.Skip),
		"append only":        sends("INSERT INTO events VALUES (gen_random_uuid())", "DELETE FROM events"),
		"outside of the message's transaction,paid_until": func(ctx context.Context, db *sql.DB, _ *message.Message) error {
			_, err := db.ExecContext(ctx, extend)
			return errors.Join(err, run(ctx, sold))
		},
	} {
		check(t, reported(t, func(t testing.TB) { sekalitest.Once(t, s, order(), on(always(h))) }), says)
	}
}

func TestUnusualTablesThatForbidDelete(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	test := func(t *testing.T, s *sekalitest.Service[*sql.DB]) {
		const add = "INSERT INTO log VALUES ('sold')"
		sekalitest.Once(t, s, order(), on(always(sends(add))))
		check(t, reported(t, func(t testing.TB) {
			sekalitest.Once(t, s, order(), on(always(sends(add, "DELETE FROM log"))))
		}), "fails in an undisturbed run,it's append only")
	}

	t.Run("mariadb", func(t *testing.T) {
		test(t, sekalitest.New(t, testkit.MariaDB(t), mysqlinbox.Migrate, mysqlinbox.Open, shop+`;
			CREATE TRIGGER forbid BEFORE DELETE ON log FOR EACH ROW
				SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'it''s append only'`))
	})
	t.Run("sqlite", func(t *testing.T) {
		test(t, sekalitest.New(t, "sqlite", sqliteinbox.Migrate, sqliteinbox.Open, shop+`;
			CREATE VIRTUAL TABLE search USING fts5(what);
			CREATE TRIGGER searchable AFTER INSERT ON log BEGIN INSERT INTO search VALUES (NEW.what); END;
			CREATE TRIGGER forbid BEFORE DELETE ON log BEGIN SELECT RAISE(ABORT, 'it''s append only'); END`))
	})
}
