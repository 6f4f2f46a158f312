package tenants

import (
	"context"
	"database/sql"
	_ "embed"
	"fmt"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/logger"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

//go:embed policy.sql
var policy string

// site is a database whose table stock belongs to an ordinary role, because no policy binds a superuser.
type site struct {
	admin    *sql.DB
	url      string // of the role
	services int
}

func newSite(t *testing.T) *site {
	server := testkit.Pool(t, "pgx", testkit.Postgres(t))
	role := testkit.RoleName(t)
	testkit.Exec(t, server, fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD '%[1]s'", role))
	t.Cleanup(func() { server.Exec("DROP ROLE " + role) })

	address, err := url.Parse(testkit.NewPostgresDatabase(t))
	testkit.Must(t, err)
	admin := testkit.Pool(t, "pgx", address.String())
	testkit.Exec(t, admin, "GRANT ALL ON SCHEMA public TO "+role,
		"CREATE TABLE stock (tenant TEXT, n INT)", "INSERT INTO stock VALUES ('acme'), ('globex')",
		"ALTER TABLE stock OWNER TO "+role, policy)
	address.User = url.UserPassword(role, role)

	return &site{admin: admin, url: address.String()}
}

// shop is a service on one library. Except for batches, it has one connection, which all its transactions reuse.
type shop struct {
	*site
	t      *testing.T
	app    *service.App
	orders service.Topic[order]
	set    SetTenant
	take   func(ctx context.Context) error // one piece from each row that the policy shows
	log    testkit.Log
	runs   testkit.Log // has the outcome and the error of each run

	arrived atomic.Int32 // messages that have reached a batch handler's queue
}

type order struct {
	ID int `json:"id"`
}

// variant is how a shop differs from the usual one.
type variant struct {
	hook   func(context.Context, *pgx.Conn) (bool, error)
	rabbit string // the URL, for batches: the in-process broker delivers one message at a time
}

// open resets the stock of each tenant to 10.
func (at *site) open(t *testing.T, library string, config service.Config, v variant) *shop {
	testkit.Exec(t, at.admin, "UPDATE stock SET n = 10")
	at.services++
	s := &shop{site: at, t: t, orders: service.Topic[order]{Name: fmt.Sprint("orders", at.services)}}

	settings, err := pgxpool.ParseConfig(at.url)
	testkit.Must(t, err)
	settings.MaxConns = 1
	settings.PrepareConn = v.hook
	broker := service.InProcess
	if v.rabbit == "" {
		config.Router.Stack.Delays = []time.Duration{time.Millisecond}
	} else {
		broker = v.rabbit
		config.Name = fmt.Sprint("batches", at.services) // a service cannot change its broker, or leave its queue
		settings.MaxConns = 4                            // the relay must send while a batch waits
		config.Router.Topology = &rabbit.Topology{QueueType: "classic", RetrySteps: []time.Duration{}}
	}
	pool, err := pgxpool.NewWithConfig(t.Context(), settings)
	testkit.Must(t, err)
	t.Cleanup(pool.Close)

	config.Migrate = true
	config.Logger = s.log.Logger()
	config.Router.Stack.BatchBy = func(*message.Message) string {
		s.arrived.Add(1)
		return ""
	}
	config.Hooks.Done = func(_ context.Context, e inbox.Event) { fmt.Fprintf(&s.runs, "<%s> %v\n", e.Outcome, e.Err) }
	s.app, err = service.Open(t.Context(), storeOn(t, library, pool), broker, config)
	testkit.Must(t, err)
	t.Cleanup(func() { s.app.Close() })
	s.use(library, pool)

	return s
}

func storeOn(t *testing.T, library string, pool *pgxpool.Pool) inbox.Database {
	if library == "pgx" {
		return pgxinbox.Database(pool, pgxinbox.Config{})
	}

	db := stdlib.OpenDBFromPool(pool)
	t.Cleanup(func() { db.Close() })

	return pginbox.Database(db, pginbox.Config{})
}

func (s *shop) use(library string, pool *pgxpool.Pool) {
	const take = "UPDATE stock SET n = n - 1"

	switch library {
	case "sql":
		s.set = OnSQL(s.app.DB())
		s.take = func(ctx context.Context) error {
			_, err := s.app.DB().ExecContext(ctx, take)
			return err
		}
	case "pgx":
		db := pgxinbox.DB(pool, inbox.DBConfig{Strict: true})
		s.set = OnPGX(db)
		s.take = func(ctx context.Context) error {
			return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
				_, err := tx.Exec(ctx, take)
				return err
			})
		}
	case "gorm":
		db, err := gorm.Open(postgres.New(postgres.Config{Conn: s.app.DB()}), &gorm.Config{Logger: logger.Discard})
		testkit.Must(s.t, err)
		s.set = OnGORM(db)
		s.take = func(ctx context.Context) error {
			return db.WithContext(ctx).Table("stock").Where("n > 0").Update("n", gorm.Expr("n - 1")).Error
		}
	}
}

func (s *shop) send(topic service.Topic[order], tenant string, id int) {
	ctx := service.WithHeader(s.t.Context(), "Tenant", tenant)
	testkit.Must(s.t, s.app.InTx(ctx, func(ctx context.Context) error { return topic.Publish(ctx, s.app, order{id}) }))
}

// sellEight handles five orders of acme, three of globex with the same IDs, and a duplicate.
func (s *shop) sellEight() {
	for id := range 5 {
		s.send(s.orders, "acme", id)
		if id < 3 {
			s.send(s.orders, "globex", id)
		}
	}
	s.send(s.orders, "globex", 2)

	testkit.Must(s.t, s.app.Start(s.t.Context()))
	s.await(8, inbox.Processed)
	s.await(1, inbox.Duplicate)
}

func (s *shop) await(n int, outcome inbox.Outcome) {
	s.t.Helper()
	if !testkit.Poll(time.Minute, func() bool { return s.runs.Count("<"+outcome.String()+">") >= n }) {
		s.t.Fatalf("want %d runs that end as %s:\n%s%s", n, outcome, &s.runs, &s.log)
	}
}

func (s *shop) wantStock(acme, globex int) {
	s.t.Helper()
	for tenant, want := range map[string]int{"acme": acme, "globex": globex} {
		if n := testkit.Count(s.t, s.admin, "SELECT n FROM stock WHERE tenant = $1", tenant); n != want {
			s.t.Errorf("%s has %d pieces, want %d", tenant, n, want)
		}
	}
}
