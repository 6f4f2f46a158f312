package sekalitest_test

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// TestMain lets three tests run at once. The kit looks at all goroutines of the process again and again, so more of them
// slow each other down.
func TestMain(m *testing.M) {
	flag.Parse()
	_ = flag.Set("test.parallel", "3")
	os.Exit(m.Run())
}

// shop is the database of all handlers here.
const shop = `
	CREATE TABLE stock (item VARCHAR(20) PRIMARY KEY, n INT NOT NULL, price INT NOT NULL);
	CREATE TABLE sales (orders VARCHAR(100) PRIMARY KEY, price INT NOT NULL);
	CREATE TABLE log (what VARCHAR(100) NOT NULL);
	INSERT INTO stock VALUES ('apple', 10, 3)`

// withOutbox also creates the tables of an outbox and of calls.
func withOutbox[C any](migrate func(context.Context, *sql.DB, C) error) func(context.Context, *sql.DB, C) error {
	return func(ctx context.Context, db *sql.DB, c C) error {
		return errors.Join(migrate(ctx, db, c), outbox.Migrate(ctx, db), calls.Migrate(ctx, db))
	}
}

func sqlite(t testing.TB) *sekalitest.Service[*sql.DB] {
	return sekalitest.New(t, "sqlite", withOutbox(sqliteinbox.Migrate), sqliteinbox.Open, shop)
}

func postgres(t *testing.T) *sekalitest.Service[*sql.DB] {
	t.Helper()
	return sekalitest.New(t, testkit.Postgres(t), withOutbox(pginbox.Migrate), pginbox.Open, shop)
}

func mariaDB(t *testing.T) *sekalitest.Service[*sql.DB] {
	t.Helper()
	return sekalitest.New(t, testkit.MariaDB(t), withOutbox(mysqlinbox.Migrate), mysqlinbox.Open, shop)
}

func pgx(t *testing.T) *sekalitest.Service[*pgxpool.Pool] {
	t.Helper()
	return sekalitest.NewPool(t, pgxpool.New, testkit.Postgres(t), pgxinbox.Migrate, pgxinbox.Open, shop)
}

func order() *message.Message { return message.NewMessage("order-1", []byte("apple")) }

// sell is the part of all handlers that is right.
func sell(ctx context.Context, item string) (inbox.DBTX, error) {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return nil, err
	}
	_, err = tx.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = '"+item+"'")
	return tx, err
}

// report is a test that may fail. It keeps what the developer would read.
type report struct {
	testing.TB

	text string
}

// Errorf implements testing.TB.
func (r *report) Errorf(format string, args ...any) { r.text += fmt.Sprintf(format, args...) }

// Fatalf implements testing.TB.
func (r *report) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

// reported returns what the kit says about a handler.
func reported(t *testing.T, once func(t testing.TB)) string {
	t.Helper()
	r := &report{TB: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		once(r)
	}()
	<-done
	return r.text
}
