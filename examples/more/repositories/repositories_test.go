package repositories

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"go/build"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jmoiron/sqlx"
	_ "github.com/lib/pq"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

//go:embed schema.sql
var schema string

type sell = func(context.Context, Order) error

// service is a repository with its inbox.
type service struct {
	box    *inbox.Inbox
	handle sell
	gifts  bool
}

var onSQL = map[string]func(t *testing.T, db *sql.DB) sell{
	"sql":     func(_ *testing.T, db *sql.DB) sell { return SQL{db}.Sell },
	"sqlc":    func(_ *testing.T, db *sql.DB) sell { return SQLC{db}.Sell },
	"sqlx":    func(_ *testing.T, db *sql.DB) sell { return SQLX{sqlx.NewDb(db, "postgres")}.Sell },
	"bun":     func(_ *testing.T, db *sql.DB) sell { return NewBun(db).Sell },
	"manager": func(_ *testing.T, db *sql.DB) sell { return NewManaged(db).Sell },
	"gorm": func(t *testing.T, db *sql.DB) sell {
		g, err := NewGORM(db)
		if err != nil {
			t.Fatal(err)
		}
		return g.Sell
	},
	"SQLTx":         func(*testing.T, *sql.DB) sell { return sellInSQLTx },
	"gorm on SQLTx": func(*testing.T, *sql.DB) sell { return sellWithGORMInSQLTx },
}

// sellInSQLTx is for comparison: code that is given a transaction, not a pool.
func sellInSQLTx(ctx context.Context, o Order) error {
	raw, err := inbox.SQLTx(ctx)
	if err != nil {
		return err
	}

	tx := &sqlx.Tx{Tx: raw}
	if err := tx.GetContext(ctx, new(int), takeFromStock+" RETURNING n", o.Item); err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, addSale, o.ID, o.Item)
	return err
}

// sellWithGORMInSQLTx also uses savepoints.
func sellWithGORMInSQLTx(ctx context.Context, o Order) error {
	tx, err := inbox.SQLTx(ctx)
	if err != nil {
		return err
	}
	db, err := gorm.Open(postgres.New(postgres.Config{Conn: tx}), &gorm.Config{})
	if err != nil {
		return err
	}
	return gormSell(db.WithContext(ctx), o)
}

var strict = inbox.DBConfig{Strict: true}

func join(t *testing.T, db *sql.DB, c inbox.Config) (*inbox.Inbox, *sql.DB) {
	t.Helper()
	box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: c})
	if err != nil {
		t.Fatal(err)
	}

	joining, err := box.DB(strict)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = joining.Close() })
	return box, joining
}

func joinPgx(t *testing.T, url string, c inbox.Config) (*inbox.Inbox, *pgxinbox.Pool) {
	t.Helper()
	pool, err := pgxpool.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)

	box, err := pgxinbox.Open(t.Context(), pool, pgxinbox.Config{Config: c})
	if err != nil {
		t.Fatal(err)
	}
	return box, pgxinbox.DB(pool, strict)
}

// eachService runs test for each library, on empty tables.
func eachService(t *testing.T, test func(t *testing.T, orders *sale, s service)) {
	db, url := newDatabase(t)
	for _, name := range append(slices.Sorted(maps.Keys(onSQL)), "pgx") {
		t.Run(name, func(t *testing.T) {
			if _, err := db.ExecContext(t.Context(), "TRUNCATE stock, sales, gifts, processed_messages"); err != nil {
				t.Fatal(err)
			}

			orders := &sale{db: db}
			if name == "pgx" {
				box, pool := joinPgx(t, url, orders.config())
				test(t, orders, service{box, PGX{pool}.Sell, true})
				return
			}
			box, joining := join(t, db, orders.config())
			test(t, orders, service{box, onSQL[name](t, joining), strings.HasPrefix(name, "gorm")})
		})
	}
}

func count(t *testing.T, db *sql.DB, table string) (n int) {
	t.Helper()
	if err := db.QueryRowContext(t.Context(), "SELECT count(*) FROM "+table).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}

// newDatabase creates a database with the tables of the inbox and of the shop.
func newDatabase(t *testing.T) (*sql.DB, string) {
	t.Helper()
	url := testkit.NewPostgresDatabase(t)
	db, err := sql.Open("postgres", url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	db.SetMaxIdleConns(instances)
	if err := pginbox.Migrate(t.Context(), db, pginbox.Config{}); err != nil {
		t.Fatal(err)
	}
	if _, err := db.ExecContext(t.Context(), schema); err != nil {
		t.Fatal(err)
	}
	return db, url
}

func TestEveryOrderTakesEffectOnce(t *testing.T) {
	eachService(t, func(t *testing.T, orders *sale, s service) {
		orders.run(t, s)
		orders.check(t, s.gifts)
	})
}

// An HTTP handler uses the same repository.
func TestWithoutClaimOnlyInTxWrites(t *testing.T) {
	eachService(t, func(t *testing.T, orders *sale, s service) {
		if _, err := orders.db.ExecContext(t.Context(), "INSERT INTO stock VALUES ('lamp', 1)"); err != nil {
			t.Fatal(err)
		}
		request := func(ctx context.Context) error { return s.handle(ctx, Order{ID: 1, Item: "lamp"}) }

		err := request(t.Context())
		refused := errors.Is(err, inbox.ErrNoTransaction) || inbox.ClassOf(err) == driver.Config
		if sales := count(t, orders.db, "sales"); sales != 0 || !refused {
			t.Errorf("without a transaction: %d sales, %v", sales, err)
		}

		err = s.box.InTx(t.Context(), request)
		if sales := count(t, orders.db, "sales"); sales != 1 || err != nil {
			t.Errorf("InTx: %d sales, %v", sales, err)
		}
	})
}

func TestRepositoriesDoNotImportSekali(t *testing.T) {
	for _, dir := range []string{".", "shopdb"} {
		p, err := build.ImportDir(dir, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range p.Imports {
			if strings.Contains(path, "sekali") && !strings.HasSuffix(path, "/shopdb") {
				t.Errorf("package %s imports %s", p.Name, path)
			}
		}
	}
}
