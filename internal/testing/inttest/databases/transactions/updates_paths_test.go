package transactions

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"testing"

	wmsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// wantChecked runs a handler that reads the stock, calls meanwhile, and saves one more. It must run once if nothing
// happens meanwhile, and must keep a write that does.
func wantChecked(t *testing.T, d database, box *inbox.Inbox, way string, addOne func(ctx context.Context, meanwhile func()) error) {
	t.Helper()
	testkit.Exec(t, d.admin, "UPDATE stock SET n = 0")
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: way}))

	for i, wantRuns := range []int{1, 1, 2} { // the second message takes a shortcut
		runs := 0
		_, err := box.Do(t.Context(), inbox.Claim{Consumer: way, Key: newClaim().Key}, func(ctx context.Context) error {
			runs++
			return addOne(ctx, func() {
				if runs < wantRuns {
					testkit.Exec(t, d.admin, restock)
				}
			})
		})
		if err != nil || runs != wantRuns {
			t.Errorf("%s, message %d: %d runs, want %d: %v", way, i, runs, wantRuns, err)
		}
	}
	if n := testkit.Count(t, d.admin, readStock); n != 103 {
		t.Errorf("%s: the stock is %d, want 103", way, n)
	}
}

// textStmt sends its text each time.
type textStmt struct {
	driver.Stmt

	tx    *sql.Tx
	query string
}

func (s textStmt) ExecContext(ctx context.Context, args ...any) (sql.Result, error) {
	return s.tx.ExecContext(ctx, s.query, args...)
}

func (s textStmt) QueryRowContext(ctx context.Context, args ...any) *sql.Row {
	return s.tx.QueryRowContext(ctx, s.query, args...)
}

func TestNoPathOfDatabaseSQLLosesAnUpdate(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		s := d.open(t, inbox.Config{})
		w := &world{store: d.driver}
		read, save := w.bind("SELECT n FROM stock WHERE id = ?"), w.bind("UPDATE stock SET n = ? WHERE id = 1")
		plain, joined := map[string]*sql.Stmt{}, map[string]*sql.Stmt{}
		for _, query := range []string{read, save} {
			plain[query] = must(s.pool.PrepareContext(t.Context(), query))
			joined[query] = must(s.joined.PrepareContext(t.Context(), query))
		}

		for way, stmt := range map[string]func(ctx context.Context, query string) (driver.Stmt, error){
			"SQLTx": func(ctx context.Context, query string) (driver.Stmt, error) {
				return textStmt{tx: must(inbox.SQLTx(ctx)), query: query}, nil
			},
			"SQLTx.Prepare": func(ctx context.Context, query string) (driver.Stmt, error) {
				return must(inbox.SQLTx(ctx)).PrepareContext(ctx, query)
			},
			"SQLTx.Stmt": func(ctx context.Context, query string) (driver.Stmt, error) {
				return must(inbox.SQLTx(ctx)).StmtContext(ctx, joined[query]), nil
			},
			"Tx.Prepare": func(ctx context.Context, query string) (driver.Stmt, error) {
				return must(inbox.Tx(ctx)).PrepareContext(ctx, query)
			},
			"Stmt of the plain pool": func(ctx context.Context, query string) (driver.Stmt, error) {
				return inbox.Stmt(ctx, plain[query])
			},
			"Stmt of the joining pool": func(ctx context.Context, query string) (driver.Stmt, error) {
				return inbox.Stmt(ctx, joined[query])
			},
		} {
			wantChecked(t, d, s.box, way, func(ctx context.Context, meanwhile func()) error {
				var n int
				if err := must(stmt(ctx, read)).QueryRowContext(ctx, 1).Scan(&n); err != nil {
					return err
				}
				meanwhile()
				_, err := must(stmt(ctx, save)).ExecContext(ctx, n+1)
				return err
			})
		}

		// The connections of the joining pool have kept nothing of the runs.
		must(joined[save].ExecContext(t.Context(), 7))
		s.wantTaken(7)
	}, pq, mariaDB, stdlib)
}

func TestNoPathOfPgxLosesAnUpdate(t *testing.T) {
	t.Parallel()
	const read, save = "SELECT n FROM stock WHERE id = $1", "UPDATE stock SET n = $1 WHERE id = 1"
	d := databaseFor(t, native)
	config := must(pgxpool.ParseConfig(d.dsn))
	config.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		_, readErr := conn.Prepare(ctx, "read_stock", read)
		_, saveErr := conn.Prepare(ctx, "save_stock", save)
		return errors.Join(readErr, saveErr)
	}
	pool := must(pgxpool.NewWithConfig(t.Context(), config))
	t.Cleanup(pool.Close)
	box := must(pgxinbox.Open(t.Context(), pool, pgxinbox.Config{Config: quiet(inbox.Config{}), AllowLossOnCrash: true}))
	joining := pgxinbox.DB(pool, inbox.DBConfig{Strict: true})

	ways := map[string]func(ctx context.Context, tx pgx.Tx, n *int) error{
		"a name of AfterConnect": func(ctx context.Context, tx pgx.Tx, n *int) error {
			return tx.QueryRow(ctx, "read_stock", 1).Scan(n)
		},
		"a name of Prepare": func(ctx context.Context, tx pgx.Tx, n *int) error {
			must(tx.Prepare(ctx, "the stock", read))
			return tx.QueryRow(ctx, "the stock", 1).Scan(n)
		},
		"a callback of a batch": func(ctx context.Context, tx pgx.Tx, n *int) error {
			var batch pgx.Batch
			batch.Queue("SELECT 1")
			batch.Queue(read, 1).QueryRow(func(row pgx.Row) error { return row.Scan(n) })
			return tx.SendBatch(ctx, &batch).Close()
		},
		"the results of a batch": func(ctx context.Context, tx pgx.Tx, n *int) error {
			var batch pgx.Batch
			batch.Queue("read_stock", 1)
			batch.Queue(read, 2)
			results := tx.SendBatch(ctx, &batch)
			return errors.Join(results.QueryRow().Scan(n), results.Close())
		},
	}
	for way, readInto := range ways {
		addOne := func(ctx context.Context, tx pgx.Tx, meanwhile func()) error {
			var n int
			if err := readInto(ctx, tx, &n); err != nil {
				return err
			}
			meanwhile()
			_, err := tx.Exec(ctx, "save_stock", n+1)
			return err
		}
		wantChecked(t, d, box, way+" on Tx", func(ctx context.Context, meanwhile func()) error {
			return addOne(ctx, must(pgxinbox.Tx(ctx)), meanwhile)
		})
		wantChecked(t, d, box, way+" on DB", func(ctx context.Context, meanwhile func()) error {
			return pgx.BeginFunc(ctx, joining, func(tx pgx.Tx) error { return addOne(ctx, tx, meanwhile) })
		})
	}
}

func TestSQLTxExplainsAStatementOfThePlainPool(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		s := d.open(t, inbox.Config{})
		stmt := must(s.pool.PrepareContext(t.Context(), restock))
		defer stmt.Close()

		out, err := s.do(newClaim(), func(ctx context.Context) error {
			_, err := must(inbox.SQLTx(ctx)).StmtContext(ctx, stmt).ExecContext(ctx)
			return err
		})
		if out != inbox.Failed {
			t.Fatalf("%s, %v", out, err)
		}
		testkit.Says(t, err.Error(), "App.DB", "inbox.UncheckedTx")
	}, pq)
}

// The consumer is warm, so these runs take shortcuts.
func TestSQLTxIsTheTransactionOfTheClaim(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		s := d.open(t, inbox.Config{})
		s.warm(take, 1)
		want := warmUp
		add := func(tx *sql.Tx) error {
			_, err := tx.Exec(restock)
			return err
		}

		for name, c := range map[string]struct {
			then  func(ctx context.Context, tx *sql.Tx) error
			adds  int
			want  inbox.Outcome
			split bool
		}{
			"Commit":   {func(_ context.Context, tx *sql.Tx) error { return tx.Commit() }, 100, inbox.Failed, true},
			"Rollback": {func(_ context.Context, tx *sql.Tx) error { return tx.Rollback() }, 0, inbox.Failed, false},
			"COMMIT is refused": {func(ctx context.Context, tx *sql.Tx) error {
				_, _ = tx.ExecContext(ctx, "COMMIT")
				return nil
			}, 0, inbox.Failed, false},
			"an ignored error": {func(ctx context.Context, tx *sql.Tx) error {
				_, _ = tx.ExecContext(ctx, "UPDATE stock SET missing = 1")
				return nil
			}, 0, inbox.Failed, false},
			"an argument panics": {func(ctx context.Context, tx *sql.Tx) error {
				_ = tx.QueryRowContext(ctx, readStock, (*panicking)(nil)).Scan(new(int))
				return nil
			}, 0, inbox.Failed, false},
			"a result left open": {func(ctx context.Context, tx *sql.Tx) error {
				_, err := tx.QueryContext(ctx, readStock) //nolint:sqlclosecheck,rowserrcheck // the mistake
				return err
			}, 100, inbox.Processed, false},
			"a savepoint": {func(ctx context.Context, tx *sql.Tx) error {
				_ = inbox.Savepoint(ctx, func(context.Context) error { return errors.Join(add(tx), errUndo) })
				return add(tx)
			}, 200, inbox.Processed, false},
			"the joining pool is closed": {func(_ context.Context, tx *sql.Tx) error {
				return errors.Join(s.joined.Close(), add(tx))
			}, 200, inbox.Processed, false},
		} {
			var tx *sql.Tx
			out, err := s.do(newClaim(), func(ctx context.Context) error {
				tx = must(inbox.SQLTx(ctx))
				return errors.Join(add(tx), c.then(ctx, tx))
			})
			if out != c.want || errors.Is(err, inbox.ErrSplit) != c.split {
				t.Errorf("%s: %s, %v", name, out, err)
			}
			for _, late := range []error{add(tx), tx.Commit()} {
				if !errors.Is(late, sql.ErrTxDone) {
					t.Errorf("%s, after the handler: %v", name, late)
				}
			}

			want += c.adds
			s.wantTaken(want)
		}
	}, pq, mariaDB, stdlib)
}

// panicking is an argument that panics if it is nil.
type panicking struct{ n int64 }

func (p *panicking) Value() (sqldriver.Value, error) { return p.n, nil }

func TestCopyWorksOnSQLTxAfterARead(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		s := d.open(t, inbox.Config{})
		for range 2 {
			s.process(func(ctx context.Context) error {
				tx := must(inbox.SQLTx(ctx))
				var last int
				if err := tx.QueryRowContext(ctx, "SELECT max(id) FROM stock").Scan(&last); err != nil {
					return err
				}

				stmt := must(tx.PrepareContext(ctx, "COPY stock (id, n) FROM STDIN"))
				must(stmt.ExecContext(ctx, last+1, 0))
				must(stmt.ExecContext(ctx, last+2, 0))
				must(stmt.ExecContext(ctx))
				return stmt.Close()
			})
		}
		if n := testkit.Count(t, d.admin, "SELECT count(*) FROM stock"); n != 5 {
			t.Errorf("%d rows, want 5", n)
		}
	}, pq)
}

func TestWatermillSQLPublishesOnSQLTx(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		s := d.open(t, inbox.Config{})
		schema := wmsql.DefaultPostgreSQLSchema{}
		for _, query := range must(schema.SchemaInitializingQueries(wmsql.SchemaInitializingQueriesParams{Topic: "sold"})) {
			testkit.Exec(t, d.admin, query.Query)
		}

		for _, result := range []error{nil, errUndo, nil} {
			_, err := s.do(newClaim(), func(ctx context.Context) error {
				tx := wmsql.TxFromStdSQL(must(inbox.SQLTx(ctx)))
				publisher := must(wmsql.NewPublisher(tx, wmsql.PublisherConfig{SchemaAdapter: schema}, nil))
				return errors.Join(publisher.Publish("sold", message.NewMessage("1", []byte("{}"))), result)
			})
			if !errors.Is(err, result) {
				t.Errorf("got %v, want %v", err, result)
			}
		}
		if n := testkit.Count(t, d.admin, "SELECT count(*) FROM watermill_sold"); n != 2 {
			t.Errorf("%d events, want 2", n)
		}
	}, pq)
}
