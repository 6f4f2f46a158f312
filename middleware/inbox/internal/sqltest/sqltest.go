// Package sqltest is what the tests of the stores on SQL share.
package sqltest

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/middleware/inbox"
	inboxdriver "github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// What the beginning of a statement says: the transaction cannot end, it may end, or the
// statement is refused.
const (
	Known   = "known"
	Unknown = "not known"
	Refused = "refused"
)

// Judge checks what words say of statements.
func Judge(t *testing.T, words join.Words, want map[string]string) {
	t.Helper()
	for statement, want := range want {
		v, got := words.Classify(statement), Known
		switch {
		case v.Refused != nil:
			got = Refused
		case v.Unknown:
			got = Unknown
		}
		if got != want {
			t.Errorf("%q is %s, want %s", statement, got, want)
		}
	}
}

// Sends returns a handler that sends statements.
func Sends(statements ...string) func(ctx context.Context) error {
	return func(ctx context.Context) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		for _, s := range statements {
			if _, err := tx.ExecContext(ctx, s); err != nil {
				return fmt.Errorf("handler: %w", err)
			}
		}
		return nil
	}
}

// Prepare prepares a statement for the time of the test.
func Prepare(t *testing.T, db *sql.DB, text string) *sql.Stmt {
	t.Helper()
	stmt, err := db.PrepareContext(t.Context(), text)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = stmt.Close() })
	return stmt
}

// Prepared checks that a handler can use statements which were prepared on the pool of its inbox.
func Prepared(t *testing.T, db *sql.DB, box *inbox.Inbox) {
	t.Helper()
	_, err := db.ExecContext(t.Context(), "CREATE TABLE prepared (n INT)")
	if err := errors.Join(err, box.Register(t.Context(), inbox.Consumer{Name: "prepared"})); err != nil {
		t.Fatal(err)
	}
	write, end := Prepare(t, db, "INSERT INTO prepared VALUES (1)"), Prepare(t, db, "COMMIT")
	var late inboxdriver.Stmt
	for _, c := range []struct {
		then error // what the handler returns
		ends bool  // it tries to commit before that, and ignores the error
		want inbox.Outcome
		sum  int
	}{
		{errors.New("no"), false, inbox.Failed, 0}, {nil, true, inbox.Failed, 0}, {nil, false, inbox.Processed, 1}, {nil, false, inbox.Duplicate, 1},
	} {
		out, err := box.Do(t.Context(), inbox.Claim{Consumer: "prepared", Key: "k"}, func(ctx context.Context) error {
			stmt, err := inbox.Stmt(ctx, write)
			if err != nil {
				return err
			}
			late = stmt
			if _, err := stmt.ExecContext(ctx); err != nil {
				return err
			}
			if c.ends {
				if _, err := inbox.Stmt(ctx, end); err == nil {
					t.Error("COMMIT is not refused")
				}
			}
			return c.then
		})
		var sum int
		if err := db.QueryRowContext(t.Context(), "SELECT count(*) FROM prepared").Scan(&sum); err != nil {
			t.Fatal(err)
		}
		if out != c.want || errors.Is(err, inbox.ErrSplit) || sum != c.sum {
			t.Errorf("%+v: %s, %d effects, %v", c, out, sum, err)
		}
	}
	if _, err := late.ExecContext(t.Context()); err == nil {
		t.Error("the statement works after the handler has returned")
	}
	if _, err := inbox.Stmt(t.Context(), write); err == nil {
		t.Error("a statement without a claim")
	}
}

// Number panics as an argument if it is nil inside, as many values do which contain others.
type Number struct{ N *int64 }

// Value implements driver.Valuer.
func (n Number) Value() (driver.Value, error) { return *n.N, nil }

type pointer struct{ n int64 }

func (p *pointer) Value() (driver.Value, error) { return p.n, nil }

// Recovers calls run, and returns what it panicked with.
func Recovers(what string, run func()) (recovered any) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		defer func() { recovered = recover() }()
		run()
	}()
	select {
	case <-ended:
		return recovered
	case <-time.After(time.Minute):
		panic(what + ": the run does not end") // nor would closing the pool
	}
}

// direct sends a text each time.
type direct struct {
	inbox.DBTX

	query string
}

func (d direct) ExecContext(ctx context.Context, args ...any) (sql.Result, error) {
	return d.DBTX.ExecContext(ctx, d.query, args...)
}

func (d direct) QueryContext(ctx context.Context, args ...any) (*sql.Rows, error) {
	return d.DBTX.QueryContext(ctx, d.query, args...)
}

func (d direct) QueryRowContext(ctx context.Context, args ...any) *sql.Row {
	return d.DBTX.QueryRowContext(ctx, d.query, args...)
}

// Panics checks that a run ends if the method Value of an argument panics, and that the next copy of the message is
// processed. query returns its argument as an integer.
func Panics(t *testing.T, db *sql.DB, box *inbox.Inbox, query string) {
	t.Helper()
	if err := box.Register(t.Context(), inbox.Consumer{Name: "panics"}); err != nil {
		t.Fatal(err)
	}
	prepared := Prepare(t, db, query)
	ways := map[string]func(ctx context.Context) (inboxdriver.Stmt, error){
		"Tx": func(ctx context.Context) (inboxdriver.Stmt, error) {
			tx, err := inbox.Tx(ctx)
			return direct{tx, query}, err
		},
		"Stmt": func(ctx context.Context) (inboxdriver.Stmt, error) { return inbox.Stmt(ctx, prepared) },
	}
	calls := map[string]func(ctx context.Context, s inboxdriver.Stmt, arg any) error{
		"Exec": func(ctx context.Context, s inboxdriver.Stmt, arg any) error {
			_, err := s.ExecContext(ctx, arg)
			return err
		},
		"Query": func(ctx context.Context, s inboxdriver.Stmt, arg any) error {
			rows, err := s.QueryContext(ctx, arg)
			if err != nil {
				return err
			}
			return errors.Join(rows.Close(), rows.Err())
		},
		"QueryRow": func(ctx context.Context, s inboxdriver.Stmt, arg any) error {
			return s.QueryRowContext(ctx, arg).Scan(new(int64))
		},
	}
	one := int64(1)
	args := map[string][2]any{"nil pointer": {(*pointer)(nil), &pointer{1}}, "nil in a value": {Number{}, Number{&one}}}
	var all sync.WaitGroup
	defer all.Wait()
	for way, open := range ways {
		for call, do := range calls {
			for arg, values := range args {
				all.Go(func() {
					what := fmt.Sprintf("%s of %s, %s", call, way, arg)
					for i, panics := range []bool{true, false} {
						var out inbox.Outcome
						var err error
						recovered := Recovers(what, func() {
							out, err = box.Do(t.Context(), inbox.Claim{Consumer: "panics", Key: what}, func(ctx context.Context) error {
								s, err := open(ctx)
								if err != nil {
									return err
								}
								return do(ctx, s, values[i])
							})
						})
						if panics != (recovered != nil) || !panics && out != inbox.Processed {
							t.Errorf("%s: recovered %v, %s, %v", what, recovered, out, err)
						}
					}
				})
			}
		}
	}
}

// Trip is something that takes a known number of round trips. Do must use the key.
type Trip struct {
	Name, Key string
	Want      int
	Do        func(key string)
}

// Trips checks round trips; count returns how many there were so far. The first round is not counted, because drivers
// prepare their statements in it.
//
// Open the inbox and call Trips inside synctest.Test. On the real clock, the inbox's heartbeat and its periodic read of
// the consumer's row would be counted, too.
func Trips(t *testing.T, count func() int, all []Trip) {
	t.Helper()
	for _, trip := range all {
		trip.Do(trip.Key + " to prepare")
	}

	for _, trip := range all {
		before := count()
		trip.Do(trip.Key)
		if got := count() - before; got != trip.Want {
			t.Errorf("%s: %d round trips, want %d", trip.Name, got, trip.Want)
		}
	}
}
