package service_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// With the Connect of a store, the service owns the pool, so App.DB is the only *sql.DB that a repository can get.
func ExampleOpen_connect() {
	run := func(ctx context.Context, path string) error {
		store := sqliteinbox.Connect(path, sqliteinbox.Config{})
		app, err := service.Open(ctx, store, service.InProcess, service.Config{Name: "shop", Migrate: true})
		if err != nil {
			return err
		}
		defer app.Close() // and with it the pool

		return app.InTx(ctx, func(ctx context.Context) error {
			_, err := app.DB().ExecContext(ctx, "CREATE TABLE stock (item TEXT PRIMARY KEY, n INTEGER)")
			return err
		})
	}

	dir, err := os.MkdirTemp("", "shop-")
	if err == nil {
		err = errors.Join(run(context.Background(), filepath.Join(dir, "shop.db")), os.RemoveAll(dir))
	}
	fmt.Println(err)
	// Output: <nil>
}
