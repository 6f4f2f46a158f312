package sekalitest_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	pgxv5 "github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// run sends statements until one fails.
func run(ctx context.Context, statements ...string) error {
	tx, err := inbox.Tx(ctx)
	for _, statement := range statements {
		if err == nil {
			_, err = tx.ExecContext(ctx, statement)
		}
	}
	return err
}

const sold = "UPDATE stock SET n = n - 1 WHERE item = 'apple'"

// Handlers as people write them. All of them are right.
var right = map[string]handler{
	"five statements": func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
		return run(ctx, sold, sold, "INSERT INTO sales VALUES ('1', 3)", "INSERT INTO log VALUES ('sold')", "DELETE FROM log WHERE what = 'reserved'")
	},
	"random IDs and times": func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
		return run(ctx, sold, "INSERT INTO sales VALUES ('"+watermill.NewUUID()+"', 3)", "INSERT INTO log VALUES (CURRENT_TIMESTAMP)")
	},
	"a prepared statement": func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		take, err := tx.PrepareContext(ctx, sold)
		if err != nil {
			return err
		}
		defer func() { _ = take.Close() }()
		for range 3 {
			if _, err := take.ExecContext(ctx); err != nil {
				return err
			}
		}
		return nil
	},
	"a *sql.Tx": func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
		tx, err := inbox.SQLTx(ctx)
		if err != nil {
			return err
		}
		var price int
		if err := tx.QueryRowContext(ctx, "SELECT price FROM stock WHERE item = 'apple'").Scan(&price); err != nil {
			return err
		}
		_, err = tx.ExecContext(ctx, fmt.Sprintf("INSERT INTO sales VALUES ('1', %d)", price))
		return err
	},
	"a write that fails and is undone": func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		if err := run(ctx, sold, "SAVEPOINT gift"); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, "INSERT INTO stock VALUES ('apple', 1, 1)"); err != nil { // it exists
			return run(ctx, "ROLLBACK TO SAVEPOINT gift", "INSERT INTO log VALUES ('no gift')")
		}
		return nil
	},
	"a read through the pool": func(ctx context.Context, db *sql.DB, _ *message.Message) error {
		var price int
		if err := db.QueryRowContext(ctx, "SELECT price FROM stock WHERE item = 'apple'").Scan(&price); err != nil {
			return err
		}
		return run(ctx, fmt.Sprintf("INSERT INTO sales VALUES ('1', %d)", price))
	},
	"a goroutine that it waits for": func(ctx context.Context, db *sql.DB, _ *message.Message) error {
		var price int
		var read error
		var group sync.WaitGroup
		group.Go(func() { read = db.QueryRowContext(ctx, "SELECT price FROM stock").Scan(&price) })
		err := run(ctx, sold)
		group.Wait()
		return errors.Join(err, read)
	},
}

func TestRightHandlers(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, s := range map[string]func(t *testing.T) *sekalitest.Service[*sql.DB]{
		"sqlite": func(t *testing.T) *sekalitest.Service[*sql.DB] { return sqlite(t) }, "postgres": postgres, "mariadb": mariaDB,
	} {
		t.Run(name, func(t *testing.T) {
			s := s(t)
			for what, h := range right {
				t.Run(what, func(t *testing.T) {
					if name == "sqlite" { // it takes long to create the databases of other servers
						t.Parallel()
					}
					sekalitest.Once(t, s, order(), on(always(h)))
				})
			}
		})
	}
}

func TestRightHandlersOfOtherForms(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	t.Run("returned messages", func(t *testing.T) {
		sekalitest.Once(t, sqlite(t), order(), func(*sql.DB) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) {
				return message.Messages{message.NewMessage(watermill.NewUUID(), []byte("sold"))}, run(msg.Context(), sold)
			}
		})
	})
	t.Run("plain AMQP", func(t *testing.T) {
		d := amqp.Delivery{Headers: amqp.Table{"event_id": "order-1"}, MessageId: "1", Body: []byte("apple")}
		sekalitest.Once(t, sqlite(t), d, func(*sql.DB) func(context.Context, amqp.Delivery) error {
			return func(ctx context.Context, d amqp.Delivery) error {
				_, err := sell(ctx, string(d.Body))
				return err
			}
		})
	})
	t.Run("an event of your own", func(t *testing.T) {
		type paid struct{ item string }
		sekalitest.Once(t, sqlite(t), paid{"apple"}, func(*sql.DB) func(context.Context, paid) error {
			return func(ctx context.Context, e paid) error {
				_, err := sell(ctx, e.item)
				return err
			}
		})
	})
	t.Run("a service with a key", func(t *testing.T) {
		var paid sekalitest.Counter
		sekalitest.Once(t, sqlite(t), order(), on(always(func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
			claim, _ := inbox.Current(ctx)
			paid.Add(claim.Key)
			return run(ctx, sold)
		})), &paid)
	})
	sells := func(t *testing.T, c outbox.Config) func(db *sql.DB) message.NoPublishHandlerFunc {
		return func(db *sql.DB) message.NoPublishHandlerFunc {
			out, err := outbox.Open(t.Context(), db, c)
			if err != nil {
				t.Fatal(err)
			}
			return func(msg *message.Message) error {
				event := message.NewMessage(watermill.NewUUID(), []byte("sold"))
				event.SetContext(msg.Context())
				return errors.Join(run(msg.Context(), sold), out.Publish("sales", event))
			}
		}
	}
	t.Run("an outbox", func(t *testing.T) {
		sekalitest.Once(t, postgres(t), order(), sells(t, outbox.Config{AllowLossOnCrash: true}))
	})
	t.Run("an outbox on SQLite", func(t *testing.T) { sekalitest.Once(t, sqlite(t), order(), sells(t, outbox.Config{})) })
}

// A service can read prices again and again in the background. The test must end all the same.
func TestGoroutineThatNeverEnds(t *testing.T) {
	t.Parallel()
	sekalitest.Once(t, sqlite(t), order(), func(db *sql.DB) message.NoPublishHandlerFunc {
		go func() {
			for tick := time.Tick(time.Millisecond); t.Context().Err() == nil; <-tick {
				var price int
				_ = db.QueryRowContext(t.Context(), "SELECT price FROM stock").Scan(&price)
			}
		}()
		return reserve
	})
}

// Foreign keys, triggers and generated columns make it hard to restore the tables.
func TestTablesAreRestored(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := sekalitest.New(t, testkit.Postgres(t), pginbox.Migrate, pginbox.Open, `
		CREATE TABLE customers (id INT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name TEXT, boss INT REFERENCES customers);
		CREATE TABLE orders (id SERIAL PRIMARY KEY, customer INT NOT NULL REFERENCES customers ON DELETE CASCADE, price INT, twice INT GENERATED ALWAYS AS (price * 2) STORED);
		CREATE TABLE items (orders INT REFERENCES orders, item TEXT);
		CREATE SCHEMA old;
		CREATE TABLE old.items (item TEXT);
		CREATE TABLE audit (what TEXT);
		CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit VALUES (TG_OP); RETURN NEW; END $$;
		CREATE TRIGGER note AFTER INSERT OR UPDATE ON customers FOR EACH ROW EXECUTE FUNCTION note();
		INSERT INTO customers (name, boss) VALUES ('Ana', NULL), ('Budi', 1);
		INSERT INTO orders (customer, price) VALUES (1, 5);
		INSERT INTO items VALUES (1, 'apple')`)
	for range 2 { // the second test finds what the first one left
		sekalitest.Once(t, s, order(), on(always(func(ctx context.Context, _ *sql.DB, _ *message.Message) error {
			return run(ctx, "UPDATE customers SET name = 'Citra' WHERE id = 2", "INSERT INTO orders (customer, price) VALUES (2, 7)",
				"INSERT INTO items SELECT max(id), 'pear' FROM orders", "DELETE FROM items WHERE item = 'apple'", "INSERT INTO old.items VALUES ('apple')")
		})))
	}
}

func TestPGX(t *testing.T) {
	t.Parallel()
	s := pgx(t)
	handle := func(ctx context.Context, _ *pgxpool.Pool) error {
		tx, err := pgxinbox.Tx(ctx)
		if err != nil {
			return err
		}
		var writes pgxv5.Batch
		writes.Queue("UPDATE stock SET n = n - 1 WHERE item = $1", "apple")
		writes.Queue("INSERT INTO sales VALUES ($1, $2)", "1", 3)
		if err := tx.SendBatch(ctx, &writes).Close(); err != nil {
			return err
		}
		gift, err := tx.Begin(ctx)
		if err != nil {
			return err
		}
		if _, err := gift.Exec(ctx, "INSERT INTO log VALUES ($1)", "gift"); err != nil {
			return err
		}
		return gift.Rollback(ctx)
	}
	t.Run("right", func(t *testing.T) {
		sekalitest.Once(t, s, order(), func(db *pgxpool.Pool) message.NoPublishHandlerFunc {
			return func(msg *message.Message) error { return handle(msg.Context(), db) }
		})
	})
	t.Run("a goroutine that uses the transaction later", func(t *testing.T) {
		text := reported(t, func(tb testing.TB) {
			sekalitest.Once(tb, s, order(), func(db *pgxpool.Pool) message.NoPublishHandlerFunc {
				return func(msg *message.Message) error {
					tx, err := pgxinbox.Tx(msg.Context())
					if err != nil {
						return err
					}
					err = handle(msg.Context(), db)
					go func() { _, _ = tx.Exec(msg.Context(), "INSERT INTO log VALUES ('sold')") }()
					return err
				}
			})
		})
		check(t, text, "correct_test.go:,on a goroutine")
	})
	t.Run("a write through the pool", func(t *testing.T) {
		text := reported(t, func(tb testing.TB) {
			sekalitest.Once(tb, s, order(), func(db *pgxpool.Pool) message.NoPublishHandlerFunc {
				return func(msg *message.Message) error {
					if _, err := db.Exec(msg.Context(), "INSERT INTO log VALUES ($1)", "sold"); err != nil {
						return err
					}
					return handle(msg.Context(), db)
				}
			})
		})
		check(t, text, "correct_test.go:,writes to log outside of the message's transaction,what=sold")
	})
}

// The first run must do something, or the test proves nothing.
func TestHandlersThatCannotBeTested(t *testing.T) {
	t.Parallel()
	for says, statement := range map[string]string{"changed nothing": "DELETE FROM log", "correct_test.go:,no such table: gifts,DELETE FROM gifts": "DELETE FROM gifts"} {
		text := reported(t, func(t testing.TB) {
			sekalitest.Once(t, sqlite(t), order(), on(always(func(ctx context.Context, _ *sql.DB, _ *message.Message) error { return run(ctx, statement) })))
		})
		check(t, text, says)
	}
	text := reported(t, func(t testing.TB) {
		sekalitest.Once(t, sqlite(t), order(), on(always(func(context.Context, *sql.DB, *message.Message) error { panic("no stock") })))
	})
	check(t, text, "panic at correct_test.go:,no stock")
}
