package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/router/service"
)

// increment adds 1 to a row of the table effects.
type increment func(ctx context.Context, db *sql.DB, w work, row int) error

// guardedRows returns the systems whose repositories protect their own updates, on two instances with default settings.
// They have no peer: -against shows what Sekali's checks against lost updates cost them.
func guardedRows() (all []system) {
	repositories := []struct {
		name string
		add  increment
	}{{"atomic", addAtomically}, {"row lock", addUnderLock}, {"version", addIfUnchanged}}

	for _, database := range []struct{ name, store string }{{"PostgreSQL", onPQ}, {"MariaDB", onMariaDB}} {
		for _, r := range repositories {
			all = append(all, system{
				name:  fmt.Sprintf("guarded, %s, %s", database.name, r.name),
				store: database.store, rows: 5000, workers: 8, run: onTwoInstances(r.add),
			})
		}
	}

	return all
}

func onTwoInstances(add increment) func(context.Context, work) error {
	return func(ctx context.Context, w work) error {
		const instances = 2
		ended := make(chan error, instances)

		for range instances {
			svc, _, closeAll, err := app{}.open(ctx, w)
			if err != nil {
				return err
			}
			defer closeAll()

			service.Handle(svc, service.Topic[event]{Name: w.Queue}, func(ctx context.Context, e event) error {
				w.runs.Add(1)
				return add(ctx, svc.DB(), w, rowOf(e.N, w.rows))
			}, service.Options{Key: "json:/id"})
			go func() { ended <- svc.Run(ctx) }()
		}

		return errors.Join(<-ended, <-ended)
	}
}

func addAtomically(ctx context.Context, db *sql.DB, w work, row int) error {
	_, err := db.ExecContext(ctx, w.store.text("UPDATE effects SET n = n + 1 WHERE id = $1"), row)
	return err
}

func addUnderLock(ctx context.Context, db *sql.DB, w work, row int) error {
	var n int
	if err := db.QueryRowContext(ctx, w.store.text("SELECT n FROM effects WHERE id = $1 FOR UPDATE"), row).Scan(&n); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, w.store.text("UPDATE effects SET n = $1 WHERE id = $2"), n+1, row)

	return err
}

// addIfUnchanged uses the count itself as the row's version.
func addIfUnchanged(ctx context.Context, db *sql.DB, w work, row int) error {
	for {
		var n int
		if err := db.QueryRowContext(ctx, w.store.text("SELECT n FROM effects WHERE id = $1"), row).Scan(&n); err != nil {
			return err
		}

		result, err := db.ExecContext(ctx, w.store.text("UPDATE effects SET n = $1 WHERE id = $2 AND n = $3"), n+1, row, n)
		if err != nil {
			return err
		}
		if changed, err := result.RowsAffected(); changed > 0 || err != nil {
			return err
		}
	}
}
