package mysqlinbox_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// roundTrips returns how many round trips a message with this handler takes on a connection that was handed on.
func (b *busyInbox) roundTrips(handler func(context.Context) error) int {
	b.t.Helper()
	samples := make([]int, 48) // a new loan adds to some
	for i := range samples {
		b.messages++
		before := b.proxy.Trips()
		if out, err := b.Do(b.t.Context(), claim(strconv.Itoa(b.messages)), handler); out != inbox.Processed {
			b.t.Fatalf("%s: %v", out, err)
		}
		samples[i] = b.proxy.Trips() - before
	}
	return testkit.LowerQuartile(samples)
}

// withTx makes a handler of a function that uses inbox.Tx.
func withTx(fn func(ctx context.Context, tx driver.DBTX) error) func(context.Context) error {
	return func(ctx context.Context) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		return fn(ctx, tx)
	}
}

// sends makes a handler of one statement.
func sends(statement string, args ...any) func(context.Context) error {
	return func(ctx context.Context) error { return send(ctx, statement, args...) }
}

func TestOnlyARunWithAnErrorSpendsARoundTripOnTheProof(t *testing.T) {
	t.Parallel()
	b := newBusyInbox(t, variant{})
	joining, err := b.DB(inbox.DBConfig{Lenient: true})
	testkit.Must(t, err)
	defer joining.Close()
	const own, proof = 3, 1 // savepoint, claim and COMMIT

	for name, c := range map[string]struct {
		handler func(context.Context) error
		want    int
	}{
		"a write with an argument": {sends(addToItem, 1), own + 2},
		"a write without":          {sends("UPDATE stock SET n = n + 1 WHERE item = 1"), own + 1},
		"a read of one row": {withTx(func(ctx context.Context, tx driver.DBTX) error {
			return tx.QueryRowContext(ctx, "SELECT n FROM stock WHERE item = ?", 1).Scan(new(int))
		}), own + 2},
		"a read on the joining pool": {func(ctx context.Context) error {
			return joining.QueryRowContext(ctx, "SELECT n FROM stock WHERE item = 1").Scan(new(int))
		}, own + 1},
		"an ignored duplicate key": {func(ctx context.Context) error {
			if err := send(ctx, "INSERT INTO stock VALUES (1, 0)"); !isNumber(err, 1062) {
				return errors.Join(errors.New("no duplicate key"), err)
			}
			return nil
		}, own + 1 + proof},
	} {
		if got := b.roundTrips(c.handler); got != c.want {
			t.Errorf("%s: %d round trips, want %d", name, got, c.want)
		}
	}
}

// Each handler is the victim of a deadlock, and returns nil. A COMMIT without the proof would succeed, and the message
// would be acknowledged without its writes. The last cases try to hide the error inside the server.
func TestAnIgnoredDeadlockFailsARunOnAShortcut(t *testing.T) {
	t.Parallel()
	b := newBusyInbox(t, variant{})
	exec(t, b.admin, "CREATE TRIGGER hides BEFORE INSERT ON scratch FOR EACH ROW BEGIN "+
		"DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END; UPDATE stock SET n = n + 1 WHERE item = NEW.a; END")
	const lockTwoRows = "SELECT n FROM stock WHERE item IN (1, 2) ORDER BY item FOR UPDATE" // the error follows the first row

	for name, ask := range map[string]func(context.Context) error{
		"Scan": withTx(func(ctx context.Context, tx driver.DBTX) error {
			return tx.QueryRowContext(ctx, "SELECT n FROM stock WHERE item >= ? FOR UPDATE", 2).Scan(new(int))
		}),
		"the unread rows of QueryRow": withTx(func(ctx context.Context, tx driver.DBTX) error {
			return tx.QueryRowContext(ctx, lockTwoRows).Scan(new(int))
		}),
		"a prepared write": func(ctx context.Context) error { return ways["prepared"](ctx, 2) },
		"a prepared query that stays open": withTx(func(ctx context.Context, tx driver.DBTX) error {
			stmt, err := tx.PrepareContext(ctx, lockTwoRows)
			if err != nil {
				return err
			}
			return stmt.QueryRowContext(ctx).Err()
		}),
		"UPDATE IGNORE":          sends("UPDATE IGNORE stock SET n = n + 1 WHERE item = 2"),
		"a handler in a trigger": sends("INSERT IGNORE INTO scratch VALUES (2)"),
	} {
		b.handOn()
		var asked error
		out, err := b.Do(t.Context(), claim(name), func(ctx context.Context) error {
			asked = victim(ctx, t, b.admin, func(ctx context.Context, _ int) error { return ask(ctx) })
			return nil
		})
		if out != inbox.Failed {
			t.Errorf("%s: %s (%v) after the statement returned %v, want a failure", name, out, err, asked)
		}
		if out, err := b.Do(t.Context(), claim(name), none); out != inbox.Processed {
			t.Errorf("%s: the next copy: %s (%v)", name, out, err)
		}
	}
}

// A shortcut wraps statements and results to see their errors. That must not change what a handler gets.
func TestAShortcutKeepsTheDriversArgumentsAndColumnTypes(t *testing.T) {
	t.Parallel()
	b := newBusyInbox(t, variant{})
	describe := func(ctx context.Context, db driver.DBTX) string {
		const aboveInt64 = uint64(1) << 63 // package sql alone refuses it
		rows, err := db.QueryContext(ctx, "SELECT n, CAST(n AS DECIMAL(12, 3)) FROM stock WHERE item < ?", aboveInt64)
		testkit.Must(t, err)
		defer rows.Close()

		columns, err := rows.ColumnTypes()
		testkit.Must(t, err)
		described := make([]string, len(columns))
		for i, column := range columns {
			described[i] = fmt.Sprintf("%v %+v", column.ScanType(), *column)
		}
		return fmt.Sprint(described)
	}

	var got string
	b.handOn()
	_, err := b.Do(t.Context(), claim("types"), withTx(func(ctx context.Context, tx driver.DBTX) error {
		got = describe(ctx, tx)
		return nil
	}))
	testkit.Must(t, err)

	if want := describe(t.Context(), b.admin); got != want {
		t.Errorf("the columns are\n%s, want\n%s", got, want)
	}
}
