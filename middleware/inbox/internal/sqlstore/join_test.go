package sqlstore_test

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

const addFact = "INSERT INTO facts VALUES (1)"

var errHandler = errors.New("the handler fails")

// shop has a pool of one connection, so a statement that took a second one would hang.
type shop struct {
	pool, db *sql.DB
	box      *inbox.Inbox
	out      *outbox.Outbox
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func errOf[T any](_ T, err error) error { return err }

func openShop(t *testing.T, database string) shop {
	pool, box, err := testinbox.Databases[database](t)
	if err == nil {
		err = errors.Join(outbox.Migrate(t.Context(), pool), box.Register(t.Context(), inbox.Consumer{Name: "c"}))
	}
	if err != nil {
		t.Fatal(err)
	}
	must(pool.Exec("CREATE TABLE facts (n INT)"))

	s := shop{pool: pool, box: box, out: must(outbox.Open(t.Context(), pool, outbox.Config{}))}
	if database != "pgx" {
		s.db = must(box.DB(inbox.DBConfig{Strict: true, MaxBuffer: 100}))
		t.Cleanup(func() { s.db.Close() })
		pool.SetMaxOpenConns(1)
	}
	return s
}

func (s shop) do(t *testing.T, fn func(ctx context.Context) error) error {
	return errOf(s.box.Do(t.Context(), inbox.Claim{Consumer: "c", Key: t.Name()}, fn))
}

// expect checks the words of an error ("" for none) and the number of rows, and empties the tables.
func (s shop) expect(t *testing.T, err error, words string, facts, messages int64) {
	t.Helper()
	if (err == nil) != (words == "") || err != nil && !strings.Contains(err.Error(), words) {
		t.Errorf("error %v, want %q", err, words)
	}
	for table, want := range map[string]int64{"facts": facts, "sekali_outbox": messages} {
		if got := must(must(s.pool.Exec("DELETE FROM " + table + " WHERE 1 = 1")).RowsAffected()); got != want {
			t.Errorf("%s has %d rows, want %d", table, got, want)
		}
	}
}

// sell writes a fact, and publishes in each of the three ways.
func (s shop) sell(ctx context.Context) error {
	tx := must(s.db.BeginTx(ctx, nil))
	return errors.Join(
		errOf(tx.Exec(addFact)),
		s.out.In(tx).Publish("sold", message.NewMessage("", nil)),
		tx.Commit(),
		s.out.Publish("sold", message.NewMessageWithContext(ctx, "", nil)),
		s.out.In(s.db).Publish("sold", message.NewMessageWithContext(ctx, "", nil)),
	)
}

type panickingValue struct{}

func (panickingValue) Value() (driversql.Value, error) { panic("no value") }

var joinCases = map[string]func(t *testing.T, s shop){
	"InTx commits or rolls back with the outbox": func(t *testing.T, s shop) {
		s.expect(t, s.box.InTx(inbox.OnPool(t.Context()), s.sell), "", 1, 3)
		err := s.box.InTx(t.Context(), func(ctx context.Context) error { return errors.Join(s.sell(ctx), errHandler) })
		s.expect(t, err, errHandler.Error(), 0, 0)
		s.expect(t, s.do(t, func(ctx context.Context) error { return s.box.InTx(ctx, s.sell) }), "", 1, 3)
		err = s.box.InTx(t.Context(), func(ctx context.Context) error { return s.box.InTx(inbox.OnPool(ctx), s.sell) })
		s.expect(t, err, "already inside", 0, 0)
	},
	"a batch takes effect once": func(t *testing.T, s shop) {
		for _, want := range []int64{2, 0} {
			_, err := s.box.DoBatch(t.Context(), "c", []inbox.Claim{{Key: "a"}, {Key: "b"}},
				func(ctx context.Context, _ []int) error { return errors.Join(s.sell(ctx), s.sell(ctx)) })
			s.expect(t, err, "", want, 3*want)
		}
	},
	"the outbox finds the handler of an inner transaction": func(t *testing.T, s shop) {
		s.expect(t, s.do(t, func(ctx context.Context) error {
			tx := must(s.db.BeginTx(ctx, nil))
			if txn.Of(tx) != txn.From(ctx) {
				t.Error("the transaction has a scope of its own, so a copied message would keep its event_id")
			}
			return errors.Join(s.out.In(tx).Publish("sold", message.NewMessage("", nil)), tx.Rollback())
		}), "", 0, 0)
	},
	"Rollback does not drop a message of the handler": func(t *testing.T, s shop) {
		s.expect(t, s.do(t, func(ctx context.Context) error {
			tx := must(s.db.BeginTx(ctx, nil))
			defer tx.Rollback()
			must(tx.Exec(addFact))
			return s.out.Publish("sold", message.NewMessageWithContext(ctx, "", nil))
		}), "would also undo", 0, 0)
	},
	"a write waits for the transaction of another goroutine": func(t *testing.T, s shop) {
		s.expect(t, s.do(t, func(ctx context.Context) error {
			tx, result := must(s.db.BeginTx(ctx, nil)), make(chan error)
			short, cancel := context.WithTimeout(ctx, 30*time.Millisecond)
			defer cancel()
			go func() { result <- errOf(s.db.ExecContext(short, addFact)) }()
			return errors.Join(<-result, tx.Commit())
		}), "deadline exceeded", 0, 0)
	},
	"a late write is refused": func(t *testing.T, s shop) {
		late := make(chan context.Context, 1)
		s.expect(t, s.do(t, func(ctx context.Context) error { late <- context.WithoutCancel(ctx); return nil }), "", 0, 0)
		s.expect(t, errOf(s.db.ExecContext(<-late, addFact)), "handler has returned", 0, 0)
	},
	"Strict needs OnPool": func(t *testing.T, s shop) {
		s.expect(t, errOf(s.db.Exec(addFact)), "inbox.OnPool", 0, 0)
		s.expect(t, errOf(s.db.ExecContext(inbox.OnPool(t.Context()), addFact)), "", 1, 0)
	},
	"Begin without a context is refused, also without Strict": func(t *testing.T, s shop) {
		s.pool.SetMaxOpenConns(2)
		defer s.pool.SetMaxOpenConns(1)
		db := must(s.box.DB(inbox.DBConfig{Lenient: true}))
		defer db.Close()
		s.expect(t, s.do(t, func(ctx context.Context) error {
			tx := must(db.Begin())
			tx.ExecContext(ctx, addFact)
			tx.Commit()
			return nil
		}), "apart from the claim", 0, 0)
	},
	"ReadOnly refuses a write": func(t *testing.T, s shop) {
		s.expect(t, s.do(t, func(ctx context.Context) error {
			tx := must(s.db.BeginTx(ctx, &sql.TxOptions{ReadOnly: true}))
			defer tx.Rollback()
			return errOf(tx.Exec(addFact))
		}), "read-only", 0, 0)
	},
	"a large result is streamed, and nothing runs beside it": func(t *testing.T, s shop) {
		const four = "SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4"
		s.expect(t, s.do(t, func(ctx context.Context) error {
			must(s.db.QueryContext(ctx, four))
			s.db.ExecContext(ctx, addFact)
			return nil
		}), "MaxBuffer", 0, 0)
		s.expect(t, s.do(t, func(ctx context.Context) error {
			rows, n := must(s.db.QueryContext(ctx, four)), 0
			for rows.Next() {
				n++
			}
			return errOf(s.db.ExecContext(ctx, addFact+strings.Repeat(", (1)", n-1)))
		}), "", 4, 0)
	},
	"a panic in an argument fails the run": func(t *testing.T, s shop) {
		s.expect(t, s.do(t, func(ctx context.Context) error {
			tx := must(s.db.BeginTx(ctx, nil))
			defer tx.Rollback()
			return errOf(tx.Query("SELECT 1", panickingValue{}))
		}), "no value", 0, 0)
	},
}

func TestJoin(t *testing.T) {
	for _, database := range []string{"lib/pq", "mariadb", "sqlite"} {
		t.Run(database, func(t *testing.T) {
			s := openShop(t, database)
			for name, test := range joinCases {
				t.Run(name, func(t *testing.T) { test(t, s) })
			}
		})
	}
}

func TestJoinStaysInItsDatabase(t *testing.T) {
	a, b := openShop(t, "sqlite"), openShop(t, "sqlite")
	write := func(ctx context.Context) error { return errOf(a.db.ExecContext(ctx, addFact)) }
	b.expect(t, b.do(t, write), "no transaction of this inbox", 0, 0)

	err := a.do(t, func(ctx context.Context) error { return b.box.InTx(ctx, write) })
	a.expect(t, err, "", 1, 0)
	b.expect(t, err, "", 0, 0)
}

func TestJoinRepeatsTheWholeRunAfterADeadlock(t *testing.T) {
	testkit.FullOnly(t)
	s := openShop(t, "lib/pq")
	must(s.pool.Exec("CREATE FUNCTION stuck() RETURNS void LANGUAGE plpgsql AS 'BEGIN RAISE deadlock_detected; END'"))

	err := s.do(t, func(ctx context.Context) error {
		tx := must(s.db.BeginTx(ctx, nil))
		defer tx.Rollback()
		return errOf(tx.Exec("SELECT stuck()"))
	})
	if e, ok := errors.AsType[*inbox.Error](err); !ok || e.Class != driver.Transient {
		t.Errorf("error %v, want a transient one, which uses up no attempt", err)
	}
}

func TestJoinOnNativePgxHasOnlyInTx(t *testing.T) {
	testkit.FullOnly(t)
	s := openShop(t, "pgx")
	s.expect(t, errOf(s.box.DB(inbox.DBConfig{Lenient: true})), "pginbox", 0, 0)
	s.expect(t, s.box.InTx(t.Context(), func(ctx context.Context) error {
		return s.out.Publish("sold", message.NewMessageWithContext(ctx, "", nil))
	}), "", 0, 1)
}
