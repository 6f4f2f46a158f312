package mysqlinbox_test

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"sync"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

const (
	seats      = 10
	raisedText = "plain reads now lock"
)

// theatre has a handler that books seats, and a web route that knows nothing of Sekali.
type theatre struct {
	t           *testing.T
	box         *inbox.Inbox
	joined, web *sql.DB
	log         *testkit.Log
}

func newTheatre(t *testing.T, v variant, level sql.IsolationLevel, seatKey string) *theatre {
	th := &theatre{t: t, log: &testkit.Log{Level: slog.LevelWarn}}
	config := mysqlinbox.Config{Isolation: level}
	config.Logger = th.log.Logger()
	th.box, th.web, _ = stock(t, v, config)
	exec(t, th.web,
		"CREATE TABLE customers (id INT PRIMARY KEY, visits INT)", "INSERT INTO customers VALUES (0, 0), (1, 0)",
		"CREATE TABLE accounts (id INT PRIMARY KEY, balance INT)", "INSERT INTO accounts VALUES (0, 0), (1, 0)",
		"CREATE TABLE bookings (seat INT, "+seatKey+" (seat))")

	var err error
	th.joined, err = th.box.DB(inbox.DBConfig{Lenient: true})
	testkit.Must(t, err)
	t.Cleanup(func() { th.joined.Close() })

	return th
}

// book reads a customer, locks the account, and charges it if the seat is free.
func (th *theatre) book(ctx context.Context, customer, seat int, hasRead func()) error {
	read := func(into *int, query string, id int) error {
		return th.joined.QueryRowContext(ctx, query, id).Scan(into)
	}

	var visits, balance, taken int
	if err := read(&visits, "SELECT visits FROM customers WHERE id = ?", customer); err != nil {
		return err
	}
	hasRead()
	if err := read(&balance, "SELECT balance FROM accounts WHERE id = ? FOR UPDATE", customer); err != nil {
		return err
	}
	if err := read(&taken, "SELECT count(*) FROM bookings WHERE seat = ? FOR UPDATE", seat); err != nil || taken > 0 {
		return err
	}

	if _, err := th.joined.ExecContext(ctx, "INSERT INTO bookings VALUES (?)", seat); err != nil {
		return err
	}
	_, err := th.joined.ExecContext(ctx, "UPDATE accounts SET balance = ? WHERE id = ?", balance-1, customer)
	return err
}

// deliver retries a booking after a conflict or a duplicate seat, as a broker does.
func (th *theatre) deliver(customer, seat int, hasRead func()) {
	handler := func(ctx context.Context) error { return th.book(ctx, customer, seat, hasRead) }
	for {
		_, err := th.box.Do(th.t.Context(), claim(fmt.Sprint(customer, "-", seat)), handler)
		if err == nil {
			return
		}
		if inbox.ClassOf(err) != driver.Transient && !sqldb.HasCode(err, "1062") {
			th.t.Error(err)
			return
		}
	}
}

// topUp is the web route. It writes the handler's two rows in the opposite order.
func (th *theatre) topUp(between func()) error {
	tx, err := th.web.BeginTx(th.t.Context(), nil)
	testkit.Must(th.t, err)
	defer tx.Rollback()

	if _, err := tx.Exec("UPDATE accounts SET balance = balance + 100 WHERE id = 0"); err != nil {
		return err
	}
	between()
	if _, err := tx.Exec("UPDATE customers SET visits = visits + 1 WHERE id = 0"); err != nil {
		return err
	}
	return tx.Commit()
}

// sellOut lets two customers compete for each seat, in the middle of a web request. It checks the bookings and the
// balances, and returns how many requests have failed.
func (th *theatre) sellOut() (failed int) {
	for seat := range seats {
		var handlers sync.WaitGroup
		err := th.topUp(func() {
			read := make(chan struct{})
			hasRead := sync.OnceFunc(func() { close(read) })
			handlers.Go(func() {
				defer hasRead()
				th.deliver(0, seat, hasRead)
			})
			<-read
			handlers.Go(func() { th.deliver(1, seat, func() {}) })
		})
		handlers.Wait()
		if err != nil {
			th.t.Log(err)
			failed++
		}
	}

	booked := count(th.t, th.web, "SELECT count(*) FROM bookings")
	charged := 100*(seats-failed) - count(th.t, th.web, "SELECT sum(balance) FROM accounts")
	if booked != seats || charged != seats {
		th.t.Errorf("%d bookings and %d charges for %d seats", booked, charged, seats)
	}
	return failed
}

// The settings are from docs/guides/databases.md.
func TestAWebRouteHasNoDeadlockBesideLocksAtReadCommitted(t *testing.T) {
	t.Parallel()
	th := newTheatre(t, variant{}, sql.LevelReadCommitted, "UNIQUE KEY")
	if failed := th.sellOut(); failed > 0 {
		t.Errorf("%d of %d requests have failed", failed, seats)
	}
	if th.log.String() != "" {
		t.Errorf("want no warning, and the log is:\n%s", th.log)
	}
}

func TestTheRaisePreventsDoubleBookingsAndWarnsOnce(t *testing.T) {
	t.Parallel()
	th := newTheatre(t, variant{}, sql.LevelDefault, "KEY")
	t.Logf("%d of %d requests have failed", th.sellOut(), seats)

	if n := th.log.Count(raisedText); n != 1 {
		t.Fatalf("%d warnings, want 1:\n%s", n, th.log)
	}
	th.log.Line(t, raisedText, "Isolation: sql.LevelReadCommitted", "unique key in every handler")
}

func TestARaiseToThePoolsOwnLevelDoesNotWarn(t *testing.T) {
	t.Parallel()
	variable := "transaction_isolation"
	if testkit.IsMariaDB(t) {
		variable = "tx_isolation"
	}
	serializable := variant{dsn: func(c *mysql.Config) { set(c, variable, "'SERIALIZABLE'") }}

	th := newTheatre(t, serializable, sql.LevelDefault, "KEY")
	th.deliver(0, 0, func() {})
	if th.log.Count(raisedText) > 0 {
		t.Errorf("want no warning, and the log is:\n%s", th.log)
	}
}
