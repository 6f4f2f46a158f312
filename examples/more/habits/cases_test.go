package habits

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	trmsqlx "github.com/avito-tech/go-transaction-manager/drivers/sqlx/v2"
	"github.com/avito-tech/go-transaction-manager/trm/v2/manager"
	"github.com/jmoiron/sqlx"
	"github.com/lib/pq"
	"gorm.io/gorm"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

var (
	onPostgres = []string{"postgres", "pgx"}
	onServers  = []string{"postgres", "pgx", "mysql"}
)

type habit struct {
	name      string
	only      []string // drivers; nil for all
	refused   string   // words of the error inside of a claim
	refusedOn string   // the only driver that refuses it
	racy      bool     // not refused if the statement is never sent, or its connection survives
	differs   string   // the rows, where the manual says that they differ
	run       func(ctx context.Context, db *sql.DB)
}

var habits = []habit{
	{name: "ExecContext", run: func(ctx context.Context, db *sql.DB) {
		put(ctx, db, "a")
	}},
	{name: "BeginTx, Commit, twice", run: func(ctx context.Context, db *sql.DB) {
		putInTx(ctx, db, "a")
		putInTx(ctx, db, "b")
	}},
	{name: "duplicate key, Rollback, go on", run: func(ctx context.Context, db *sql.DB) {
		tx := must(db.BeginTx(ctx, nil))
		put(ctx, tx, "x")
		tx.Exec("INSERT INTO known VALUES (1)")
		tx.Rollback()
		put(ctx, db, "a")
	}},
	{name: "Prepare", run: func(ctx context.Context, db *sql.DB) {
		s := must(db.Prepare(insert("a")))
		defer s.Close()
		must(s.ExecContext(ctx))
	}},
	{name: "sqlx BeginTxx, named, array", only: onPostgres, run: func(ctx context.Context, db *sql.DB) {
		tx := must(sqlx.NewDb(db, "postgres").BeginTxx(ctx, nil))
		defer tx.Rollback()
		var f []Fact
		check(tx.Select(&f, "SELECT unnest($1::text[]) v", pq.Array([]string{"a", "b"}))) //nolint:musttag // the fields have Go's names
		must(tx.NamedExec("INSERT INTO facts (v) VALUES (:v)", f))
		check(tx.Commit())
	}},
	{name: "avito manager, nested Do", run: func(ctx context.Context, db *sql.DB) {
		x := sqlx.NewDb(db, "postgres")
		m := manager.Must(trmsqlx.NewDefaultFactory(x))
		check(m.Do(ctx, func(ctx context.Context) error {
			return m.Do(ctx, func(ctx context.Context) error {
				_, err := trmsqlx.DefaultCtxGetter.DefaultTrOrDB(ctx, x).ExecContext(ctx, insert("a"))
				return err
			})
		}))
	}},
	{name: "GORM Create, nested Transaction", only: onPostgres, run: func(ctx context.Context, db *sql.DB) {
		g := orm(db, false).WithContext(ctx)
		check(g.Create(&Fact{"a"}).Error)
		check(g.Transaction(func(tx *gorm.DB) error {
			tx.Transaction(func(tx *gorm.DB) error { tx.Create(&Fact{"x"}); return errLate })
			return tx.Create(&Fact{"b"}).Error
		}))
	}},
	{name: "GORM Begin, PrepareStmt", only: onPostgres, run: func(ctx context.Context, db *sql.DB) {
		tx := orm(db, true).WithContext(ctx).Begin()
		check(tx.Create(&Fact{"a"}).Error)
		check(tx.Commit().Error)
	}},
	{name: "write while rows are open", run: func(ctx context.Context, db *sql.DB) {
		r := must(db.QueryContext(ctx, "SELECT id FROM known"))
		defer r.Close()
		for r.Next() {
			put(ctx, db, "a")
		}
		check(r.Err())
	}},
	{name: "four goroutines with transactions", run: func(ctx context.Context, db *sql.DB) {
		inParallel(func() { putInTx(ctx, db, "a") })
	}},
	{name: "duplicate key ignored, no BeginTx", run: func(ctx context.Context, db *sql.DB) {
		db.ExecContext(ctx, "INSERT INTO known VALUES (1)")
		put(ctx, db, "a")
	}},
	{name: "transaction left open", refused: "call Commit or Rollback",
		run: func(ctx context.Context, db *sql.DB) {
			put(ctx, must(db.BeginTx(ctx, nil)), "x")
		}},
	{name: "audit write, then Rollback", run: func(ctx context.Context, db *sql.DB) {
		tx := must(db.BeginTx(ctx, nil))
		put(ctx, db, "a")
		tx.Rollback()
	}},
	{name: "BeginTx serializable", only: onPostgres, refused: "set Isolation",
		run: func(ctx context.Context, db *sql.DB) {
			tx := must(db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelSerializable}))
			put(ctx, tx, text(ctx, tx, "SELECT current_setting('transaction_isolation')"))
			check(tx.Commit())
		}},
	{name: "Begin(), then ExecContext", refused: "pass the handler's context",
		run: func(ctx context.Context, db *sql.DB) {
			tx := must(db.Begin())
			defer tx.Rollback()
			put(ctx, tx, "a")
			check(tx.Commit())
		}},
	{name: "Exec without context", refused: "pass the handler's context",
		run: func(_ context.Context, db *sql.DB) {
			must(db.Exec(insert("a")))
		}},
	{name: "GORM without WithContext", only: onPostgres, refused: "pass the handler's context",
		run: func(_ context.Context, db *sql.DB) {
			check(orm(db, false).Create(&Fact{"a"}).Error)
		}},
	{name: "own timeout, go on", only: onPostgres, refused: "failed before", racy: true,
		run: func(ctx context.Context, db *sql.DB) {
			short, cancel := context.WithTimeout(ctx, 20*time.Millisecond)
			defer cancel()
			db.ExecContext(short, "SELECT pg_sleep(30)")
			put(ctx, db, "a")
		}},
	{name: "SET LOCAL ends with Commit", only: onPostgres, run: func(ctx context.Context, db *sql.DB) {
		tx := must(db.BeginTx(ctx, nil))
		must(tx.Exec("SET LOCAL app.tenant = 'seven'"))
		check(tx.Commit())
		put(ctx, db, "tenant:"+text(ctx, db, "SELECT coalesce(current_setting('app.tenant', true), '')"))
	}},
	{name: "read-only BeginTx refuses a write", only: onServers, run: func(ctx context.Context, db *sql.DB) {
		tx := must(db.BeginTx(ctx, &sql.TxOptions{ReadOnly: true}))
		tx.Exec(insert("x"))
		tx.Commit()
		put(ctx, db, "a")
	}},
	{name: "deferred constraint fails Commit", only: onPostgres, refused: "deferred_id_key",
		run: func(ctx context.Context, db *sql.DB) {
			tx := must(db.BeginTx(ctx, nil))
			must(tx.Exec("INSERT INTO deferred VALUES (1), (1)"))
			put(ctx, db, fmt.Sprint("refused:", tx.Commit() != nil))
		}},
	{name: "TRUNCATE of a work table", only: onServers, refused: "would end", refusedOn: "mysql",
		run: func(ctx context.Context, db *sql.DB) {
			put(ctx, db, "a")
			must(db.ExecContext(ctx, "TRUNCATE TABLE work"))
			put(ctx, db, "b")
		}},
	{name: "COPY", only: []string{"postgres"}, run: func(ctx context.Context, db *sql.DB) {
		tx := must(db.BeginTx(ctx, nil))
		defer tx.Rollback()
		s := must(tx.Prepare("COPY facts FROM STDIN"))
		must(s.Exec("a"))
		must(s.Exec())
		check(s.Close())
		check(tx.Commit())
	}},
	{name: "others see it after Commit", differs: "a,seen:0", run: func(ctx context.Context, db *sql.DB) {
		putInTx(ctx, db, "a")
		put(ctx, db, "seen:"+text(inbox.OnPool(ctx), db, "SELECT count(*) FROM facts"))
	}},
	{name: "audit write, then Rollback of a write", only: onServers, refused: "would also undo",
		run: func(ctx context.Context, db *sql.DB) {
			tx := must(db.BeginTx(ctx, nil))
			put(ctx, tx, "x")
			put(ctx, db, "a")
			tx.Rollback()
		}},
	{name: "older transaction commits first", only: onServers, run: func(ctx context.Context, db *sql.DB) {
		older := must(db.BeginTx(ctx, nil))
		put(ctx, older, "a")
		newer := must(db.BeginTx(ctx, nil))
		put(ctx, newer, "x")
		check(older.Commit())
		check(newer.Rollback())
	}},
	{name: "goroutines read, modify and write", only: onServers, run: func(ctx context.Context, db *sql.DB) {
		put(ctx, db, "a")
		inParallel(func() {
			tx := must(db.BeginTx(ctx, nil))
			defer tx.Rollback()
			must(tx.Exec("UPDATE facts SET v = '" + text(ctx, tx, "SELECT v FROM facts FOR UPDATE") + "a'"))
			check(tx.Commit())
		})
	}},
	{name: "set_config ends with Commit", only: onPostgres, run: func(ctx context.Context, db *sql.DB) {
		tx := must(db.BeginTx(ctx, nil))
		must(tx.Exec("SELECT set_config($1, $2, true)", "app.tenant", "seven"))
		must(tx.Exec("SET LOCAL TIME ZONE 'Asia/Jakarta'"))
		const both = "SELECT current_setting('app.tenant') || current_setting('timezone')"
		put(ctx, tx, text(ctx, tx, both))
		check(tx.Commit())
		put(ctx, db, text(ctx, db, both))
	}},
	{name: "statement beside SET LOCAL", only: onPostgres,
		run: func(ctx context.Context, db *sql.DB) {
			const tenant = "SELECT 'tenant:' || coalesce(current_setting('app.tenant', true), '')"
			tx := must(db.BeginTx(ctx, nil))
			defer tx.Rollback()
			must(tx.Exec("SET LOCAL app.tenant = 'seven'"))
			put(ctx, db, text(ctx, db, tenant))
			put(ctx, db, text(ctx, tx, tenant))
		}},
	{name: "write beside a read-only transaction", run: func(ctx context.Context, db *sql.DB) {
		tx := must(db.BeginTx(ctx, &sql.TxOptions{ReadOnly: true}))
		defer tx.Rollback()
		put(ctx, db, text(ctx, tx, "SELECT ltrim('update')"))
	}},
	{name: "column types and two result sets", only: []string{"postgres"}, run: func(ctx context.Context, db *sql.DB) {
		r := must(db.QueryContext(ctx, "SELECT 1 UNION ALL SELECT 2; SELECT 'a'::text"))
		defer r.Close()
		for more := true; more; more = r.NextResultSet() {
			for r.Next() {
				var v string
				check(r.Scan(&v))
				put(ctx, db, v+must(r.ColumnTypes())[0].DatabaseTypeName())
			}
		}
	}},
}
