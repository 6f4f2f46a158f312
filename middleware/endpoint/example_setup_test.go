package endpoint_test

import (
	"context"
	"database/sql"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// openShop returns a service on a new SQLite file, its plain pool, and a func that removes both.
func openShop() (*service.App, *sql.DB, func()) {
	dir, err := os.MkdirTemp("", "sekali-")
	check(err)
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	check(err)
	_, err = db.Exec("CREATE TABLE orders (id TEXT, item TEXT)")
	check(err)

	app, err := service.Open(context.Background(), sqliteinbox.Database(db, sqliteinbox.Config{}), service.InProcess,
		service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day})
	check(err)

	return app, db, func() { check(errors.Join(app.Close(), db.Close(), os.RemoveAll(dir))) }
}

type orderTable struct{ db *sql.DB }

func (t orderTable) Insert(ctx context.Context, o Order) error {
	_, err := t.db.ExecContext(ctx, "INSERT INTO orders VALUES ($1, $2)", o.ID, o.Item)
	return err
}

// authenticate and accountID stand in for the login of a program.
func authenticate(next http.Handler) http.Handler { return next }
func accountID(*http.Request) string              { return "alice" }

func postOrder(h http.Handler, key, body string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodPost, "/orders", strings.NewReader(body))
	r.Header.Set("Idempotency-Key", key)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)

	return w
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
