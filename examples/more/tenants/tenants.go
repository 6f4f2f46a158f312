// Package tenants has the recipes for row-level security, on database/sql, pgx and GORM.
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
