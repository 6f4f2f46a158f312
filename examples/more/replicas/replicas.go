// Package replicas has the recipes for read replicas, on database/sql, pgx and GORM.
//
// Open Sekali on the primary, and let read-only routes ask for the replica with [AllowStale]. Handlers, batches, idempotent
// endpoints, Once and InTx stay in their transaction, even with that context. Do not use AllowStale in a call, which has no
// transaction: the replica may not yet have the order that the call charges.
//
// Give your repositories [SQL] or [PGX] as an interface, such as sqlc's DBTX. BeginTx and prepared statements use the
// primary.
//
// With GORM, leave dbresolver's Sources empty, and wrap each replica in [SQL], as [OpenGORM] does. A handler's reads then
// stay in its transaction, even with the clause dbresolver.Read.
//
// # What goes wrong without a recipe
//
// Suppose that three orders each take one piece from a stock of 10, with one retry and one duplicate:
//
//	configuration                                                                  stock  sales
//	a recipe of this package                                                       7      3
//	reads go to a lagging replica, as with a plain pool in dbresolver's Replicas   9      3
//	writes go to a plain pool, as with dbresolver's Sources                        6      4
//
// The recipes and this table are tested on PostgreSQL, also with a paused streaming standby.
package replicas

import (
	"context"
	"database/sql"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/plugin/dbresolver"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

type staleKey struct{}

// AllowStale lets the queries of a GET route or a report use the replica, outside of transactions.
func AllowStale(ctx context.Context) context.Context {
	return context.WithValue(service.AllowPool(ctx), staleKey{}, true)
}

// SQL is a pool for repositories on database/sql.
type SQL struct {
	*sql.DB // app.DB()
	Replica *sql.DB
}

func (db SQL) reader(ctx context.Context) *sql.DB {
	if _, noTx := inbox.Tx(ctx); noTx != nil && ctx.Value(staleKey{}) != nil {
		return db.Replica
	}
	return db.DB
}

// QueryContext may read the replica.
func (db SQL) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	return db.reader(ctx).QueryContext(ctx, query, args...)
}

// QueryRowContext may read the replica.
func (db SQL) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	return db.reader(ctx).QueryRowContext(ctx, query, args...)
}

// PGX is a pool for repositories on pgx.
type PGX struct {
	*pgxinbox.Pool // pgxinbox.DB(pool, inbox.DBConfig{Strict: true})
	Replica        *pgxpool.Pool
}

func onReplica(ctx context.Context) bool {
	_, noTx := pgxinbox.Tx(ctx)
	return noTx != nil && ctx.Value(staleKey{}) != nil
}

// Query may read the replica.
func (db PGX) Query(ctx context.Context, query string, args ...any) (pgx.Rows, error) {
	if onReplica(ctx) {
		return db.Replica.Query(ctx, query, args...)
	}
	return db.Pool.Query(ctx, query, args...)
}

// QueryRow may read the replica.
func (db PGX) QueryRow(ctx context.Context, query string, args ...any) pgx.Row {
	if onReplica(ctx) {
		return db.Replica.QueryRow(ctx, query, args...)
	}
	return db.Pool.QueryRow(ctx, query, args...)
}

// OpenGORM returns a handle for repositories on GORM.
func OpenGORM(app *service.App, replica *sql.DB) (*gorm.DB, error) {
	db, err := gorm.Open(postgres.New(postgres.Config{Conn: app.DB()}))
	if err != nil {
		return nil, err
	}

	reads := postgres.New(postgres.Config{Conn: SQL{DB: app.DB(), Replica: replica}})
	return db, db.Use(dbresolver.Register(dbresolver.Config{Replicas: []gorm.Dialector{reads}})) // no Sources
}
