package databases

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/uptrace/bun/driver/pgdriver" // driver "pg"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// openStock returns an inbox with the consumer stock, beside a table orders. It closes db at the end of the test.
func openStock(t *testing.T, db *sql.DB, log *slog.Logger) *inbox.Inbox {
	t.Cleanup(func() { db.Close() })
	db.SetMaxIdleConns(8)
	testkit.Must(t, pginbox.Migrate(t.Context(), db, pginbox.Config{}))
	_, err := db.Exec("CREATE TABLE IF NOT EXISTS orders (id int)")
	testkit.Must(t, err)

	box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop", Logger: log}})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))
	return box
}

func openPgdriver(t *testing.T) (*sql.DB, *inbox.Inbox) {
	db, err := sql.Open("pg", testkit.NewPostgresDatabase(t))
	testkit.Must(t, err)
	return db, openStock(t, db, slog.New(slog.DiscardHandler))
}

func execInClaim(ctx context.Context, statement string) error {
	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, statement)
	}
	return err
}

func count(t *testing.T, db *sql.DB, table string) (n int) {
	testkit.Must(t, db.QueryRow("SELECT count(*) FROM "+table).Scan(&n))
	return n
}

var stockClaim = inbox.Claim{Consumer: "stock", Key: "k"}

// This driver reports success for a COMMIT that PostgreSQL answers with ROLLBACK.
func TestPgdriverFailsARunThatIgnoredAnError(t *testing.T) {
	t.Parallel()
	db, box := openPgdriver(t)

	const fails = "SELECT 1 / (id - id) FROM orders"
	for name, ignore := range map[string]func(context.Context, driver.DBTX){
		"Scan": func(ctx context.Context, tx driver.DBTX) { _ = tx.QueryRowContext(ctx, fails).Scan(new(int)) },
		"prepared": func(ctx context.Context, tx driver.DBTX) {
			stmt, err := tx.PrepareContext(ctx, fails)
			testkit.Must(t, err)
			_, _ = stmt.ExecContext(ctx)
		},
		"unchecked": func(ctx context.Context, _ driver.DBTX) {
			tx, err := inbox.UncheckedTx(ctx)
			testkit.Must(t, err)
			_, _ = tx.ExecContext(ctx, fails)
		},
	} {
		handler := func(ctx context.Context) error {
			testkit.Must(t, execInClaim(ctx, "INSERT INTO orders VALUES (1)"))
			tx, err := inbox.Tx(ctx)
			ignore(ctx, tx)
			return err
		}

		// The store knows the class of an error only if it has seen the statement.
		want, class := "the handler ignored an error of its transaction", driver.Permanent
		if name == "unchecked" {
			want, class = "25P02", driver.Plain
		}

		out, err := box.Do(t.Context(), stockClaim, handler)
		if out != inbox.Failed || !strings.Contains(err.Error(), want) || inbox.ClassOf(err) != class {
			t.Errorf("%s: %s with %d claims: %v", name, out, count(t, db, "processed_messages"), err)
		}
		if err := box.InTx(t.Context(), handler); err == nil {
			t.Errorf("%s: InTx succeeded with %d orders", name, count(t, db, "orders"))
		}
	}
}

func TestErrorsOfPgdriverHaveTheirClass(t *testing.T) {
	t.Parallel()
	_, box := openPgdriver(t)

	for state, want := range map[string]driver.Class{
		"40P01": driver.Transient, "23514": driver.Permanent, "42P01": driver.Config, "25006": driver.Down, "23505": driver.Plain,
	} {
		_, err := box.Do(t.Context(), stockClaim, func(ctx context.Context) error {
			return execInClaim(ctx, "DO $$ BEGIN RAISE SQLSTATE '"+state+"'; END $$")
		})
		if got := private.Of(box).Class(err); got != want {
			t.Errorf("%s: class %s, want %s", state, got, want)
		}
	}
}

func TestPgdriverCommitsEffectAndEventOnce(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db, box := openPgdriver(t)
	ctx := t.Context()
	testkit.Must(t, errors.Join(outbox.Migrate(ctx, db), dlq.Migrate(ctx, db), calls.Migrate(ctx, db), order.Migrate(ctx, db)))
	out, err := outbox.Open(ctx, db, outbox.Config{})
	testkit.Must(t, err)
	_, lettersErr := dlq.Open(ctx, db, dlq.Config{})
	_, callsErr := calls.Open(ctx, db)
	_, orderErr := order.Open(ctx, db)
	testkit.Must(t, errors.Join(lettersErr, callsErr, orderErr))

	for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
		got, err := box.Do(ctx, stockClaim, func(ctx context.Context) error {
			event := message.NewMessage("1", []byte("it's \x00 paid"))
			event.SetContext(ctx)
			return errors.Join(execInClaim(ctx, "INSERT INTO orders VALUES (1)"), out.Publish("paid", event))
		})
		if got != want {
			t.Fatalf("%s, want %s: %v", got, want, err)
		}
	}
	if orders, events := count(t, db, "orders"), count(t, db, "sekali_outbox"); orders != 1 || events != 1 {
		t.Errorf("%d orders and %d events, want one of each", orders, events)
	}
}
