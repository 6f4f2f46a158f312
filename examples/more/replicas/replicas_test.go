package replicas

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"gorm.io/plugin/dbresolver"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// schema has one item for each subtest.
const schema = `CREATE TABLE sales (item TEXT);
	CREATE TABLE stock AS SELECT unnest('{sql,pgx,gorm,plain-sql,plain-pgx,gorm-replicas,gorm-sources}'::text[]) item, 10 n`

// The replica is a read-only copy that gets no changes. The tag long adds a streaming standby.
func TestRecipesOnAFrozenCopy(t *testing.T) {
	primary := testkit.NewPostgresDatabase(t)
	replica := testkit.NewPostgresDatabase(t)
	testkit.Exec(t, testkit.Pool(t, "pgx", primary), schema)
	testkit.Exec(t, testkit.Pool(t, "pgx", replica), schema)

	testRecipes(t, primary, replica+"&default_transaction_read_only=on")
}

// testRecipes sells 3 of 10 pieces with each recipe, and with each control that lacks it.
func testRecipes(t *testing.T, primaryURL, replicaURL string) {
	primary := testkit.Pool(t, "pgx", primaryURL)
	replica := testkit.Pool(t, "pgx", replicaURL)
	pgxPrimary := openPGX(t, primaryURL)
	pgxReplica := openPGX(t, replicaURL)
	joining := pgxinbox.DB(pgxPrimary, inbox.DBConfig{Strict: true})

	for item, c := range map[string]struct {
		native, recipe bool
		stock, sales   int
		build          func(t *testing.T, app *service.App) repository
	}{
		"sql": {recipe: true, stock: 7, sales: 3, build: func(_ *testing.T, app *service.App) repository {
			db := SQL{DB: app.DB(), Replica: replica}
			return onSQL(db, db)
		}},
		"pgx": {native: true, recipe: true, stock: 7, sales: 3, build: func(*testing.T, *service.App) repository {
			db := PGX{Pool: joining, Replica: pgxReplica}
			return onPGX(db, db)
		}},
		"gorm": {recipe: true, stock: 7, sales: 3, build: func(t *testing.T, app *service.App) repository {
			db, err := OpenGORM(app, replica)
			testkit.Must(t, err)
			return onGORM(db)
		}},
		"plain-sql": {stock: 9, sales: 3, build: func(_ *testing.T, app *service.App) repository {
			return onSQL(app.DB(), replica)
		}},
		"plain-pgx": {native: true, stock: 9, sales: 3, build: func(*testing.T, *service.App) repository {
			return onPGX(joining, pgxReplica)
		}},
		"gorm-replicas": {stock: 9, sales: 3, build: func(t *testing.T, app *service.App) repository {
			return onPlainResolver(t, app.DB(), dbresolver.Config{Replicas: dialectors(replica)})
		}},
		"gorm-sources": {stock: 6, sales: 4, build: func(t *testing.T, app *service.App) repository {
			return onPlainResolver(t, app.DB(), dbresolver.Config{Sources: dialectors(primary)})
		}},
	} {
		t.Run(item, func(t *testing.T) {
			db := pginbox.Database(primary, pginbox.Config{})
			if c.native {
				db = pgxinbox.Database(pgxPrimary, pgxinbox.Config{})
			}
			s := openShop(t, db, item)
			r := c.build(t, s.app)
			s.sellThree(t, r)

			stock := testkit.Count(t, primary, selectStock, item)
			sales := testkit.Count(t, primary, "SELECT count(*) FROM sales WHERE item = $1", item)
			if stock != c.stock || sales != c.sales {
				t.Errorf("stock %d after %d sales, want %d after %d", stock, sales, c.stock, c.sales)
			}
			if c.recipe {
				s.checkRoutes(t, r.byRow)
				s.checkRoutes(t, r.byRows)
			}
		})
	}
}

func openPGX(t *testing.T, url string) *pgxpool.Pool {
	pool, err := pgxpool.New(t.Context(), url)
	testkit.Must(t, err)
	t.Cleanup(pool.Close)

	return pool
}

// shop is a service that sells one item.
type shop struct {
	app  *service.App
	item string
	runs testkit.Log // has the outcome of each run
}

func openShop(t *testing.T, db inbox.Database, item string) *shop {
	s := &shop{item: item}
	config := service.Config{Name: item, Migrate: true, Logger: new(testkit.Log).Logger()}
	config.Router.Stack.Delays = []time.Duration{time.Millisecond}
	config.Hooks.Done = func(_ context.Context, e inbox.Event) { s.runs.Write([]byte(e.Outcome.String())) }

	var err error
	s.app, err = service.Open(t.Context(), db, service.InProcess, config)
	testkit.Must(t, err)
	t.Cleanup(func() { s.app.Close() })

	return s
}

// sellThree handles three orders and a duplicate. The first run fails after its writes.
func (s *shop) sellThree(t *testing.T, r repository) {
	orders := service.Topic[string]{Name: s.item, EventID: func(id string) string { return id }}
	var failed atomic.Bool
	service.Handle(s.app, orders, func(ctx context.Context, id string) error {
		if id == "3" { // as in code that the handler shares with a GET route
			ctx = AllowStale(ctx)
		}
		n, err := r.byRows(ctx, s.item)
		if err != nil {
			return err
		}
		if err := r.save(ctx, s.item, n-1); err != nil {
			return err
		}
		if !failed.Swap(true) {
			return errors.New("the first run fails")
		}
		return nil
	}, service.Options{})

	for _, id := range []string{"1", "2", "2", "3"} {
		testkit.Must(t, s.app.InTx(t.Context(), func(ctx context.Context) error { return orders.Publish(ctx, s.app, id) }))
	}
	testkit.Must(t, s.app.Start(t.Context()))
	testkit.Until(t, "all messages are handled", func() bool {
		return s.runs.Count(inbox.Processed.String()) == 3 && s.runs.Count(inbox.Duplicate.String()) == 1
	})
}

// checkRoutes tells the servers apart by their stock: the primary has 7, and the replica still has 10.
func (s *shop) checkRoutes(t *testing.T, read func(ctx context.Context, item string) (int, error)) {
	sees := func(where string, want int) func(context.Context) error {
		return func(ctx context.Context) error {
			n, err := read(ctx, s.item)
			if n != want {
				t.Errorf("%s reads %d, want %d", where, n, want)
			}
			return err
		}
	}

	stale := AllowStale(t.Context())
	testkit.Must(t, sees("a route with AllowStale", 10)(stale))
	testkit.Must(t, sees("a route with AllowPool", 7)(service.AllowPool(t.Context())))
	testkit.Must(t, s.app.InTx(stale, sees("InTx", 7)))
	_, err := s.app.Once(stale, s.item, testkit.Name(t), sees("Once", 7))
	testkit.Must(t, err)

	if _, err := read(t.Context(), s.item); !errors.Is(err, inbox.ErrNoTransaction) {
		t.Errorf("a read that has lost its context returns %v", err)
	}
}
