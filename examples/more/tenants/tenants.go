// Package tenants has the recipes for row-level security, on database/sql, pgx and GORM.
//
// Create the policy of policy.sql. No policy binds a superuser or a role with BYPASSRLS, and only FORCE binds the table's
// owner. Put no policy on Sekali's tables.
//
// Make a [SetTenant] with [OnSQL], [OnPGX] or [OnGORM]. The examples below name it set. Call it outside of a repository's
// own transaction, whose Commit would end the setting.
//
// # Handlers and batches
//
//	config := service.Config{Name: "shop", Propagate: []string{"Tenant"}}
//	...
//	service.Handle(app, orders, reserve, service.Options{Key: "join(header:Tenant, json:/id)", Middleware: set})
//
// Propagate passes the header on to the events that a handler publishes, and gives each batch the messages of one tenant.
// Without it, the middleware refuses each batch, and the batch's messages run one by one.
//
// # Endpoints
//
// Your authentication names the tenant with service.WithHeader(ctx, "Tenant", name). Set the tenant inside the idempotent
// middleware, which begins the transaction. If a tenant has several users, add the user to Caller.
//
//	caller := func(r *http.Request) string { return service.Header(r.Context(), "Tenant") }
//	handler := app.Idempotent(endpoint.Config{Caller: caller})(set.HTTP(placeOrder))
//
// # GET routes, jobs and calls
//
// These have no transaction, so begin one around their statements. Once takes the same function, and a key with the tenant.
//
//	return app.InTx(ctx, func(ctx context.Context) error { return set.Run(ctx, work) })
//
// Config.Middleware also wraps calls, so put set there only if the service makes no calls.
package tenants

import (
	"context"
	"database/sql"
	"errors"
	"net/http"

	"gorm.io/gorm"

	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// SetTenant sets the tenant until the transaction of ctx ends.
type SetTenant func(ctx context.Context, tenant string) error

// Run calls fn as the tenant of ctx, which must have a transaction.
func (set SetTenant) Run(ctx context.Context, fn func(context.Context) error) error {
	tenant := service.Header(ctx, "Tenant")
	if tenant == "" {
		return service.Permanent(errors.New("the header Tenant is missing"))
	}
	if err := set(ctx, tenant); err != nil {
		return err
	}
	return fn(ctx)
}

// Around makes SetTenant a service.Middleware.
func (set SetTenant) Around(ctx context.Context, _ service.Incoming, next func(context.Context) error) error {
	return set.Run(ctx, next)
}

// HTTP is middleware for the inside of app.Idempotent.
func (set SetTenant) HTTP(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := set(r.Context(), service.Header(r.Context(), "Tenant")); err != nil {
			http.Error(w, "cannot set the tenant", http.StatusInternalServerError)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// OnSQL takes app.DB().
func OnSQL(db *sql.DB) SetTenant {
	return func(ctx context.Context, tenant string) error {
		_, err := db.ExecContext(ctx, "SELECT set_config('app.tenant', $1, true)", tenant)
		return err
	}
}

// OnPGX takes pgxinbox.DB(pool, inbox.DBConfig{Strict: true}).
func OnPGX(db *pgxinbox.Pool) SetTenant {
	return func(ctx context.Context, tenant string) error {
		_, err := db.Exec(ctx, "SELECT set_config('app.tenant', $1, true)", tenant)
		return err
	}
}

// OnGORM takes a handle with postgres.Config{Conn: app.DB()}.
func OnGORM(db *gorm.DB) SetTenant {
	return func(ctx context.Context, tenant string) error {
		return db.WithContext(ctx).Exec("SELECT set_config('app.tenant', ?, true)", tenant).Error
	}
}
