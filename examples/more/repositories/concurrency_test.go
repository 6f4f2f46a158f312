package repositories

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"testing"

	"gorm.io/gorm"
	"gorm.io/gorm/clause"

	"github.com/sekali-mq/sekali/examples/more/repositories/shopdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

const lamp = "lamp"

// These repositories are right in one loop. Those whose name begins with "safe" are right at any concurrency.
var (
	onGORM = map[string]func(db *gorm.DB) error{
		"write back": func(db *gorm.DB) error {
			var s gormStock
			err := db.First(&s, "item = ?", lamp).Error
			s.N--
			return errors.Join(err, db.Save(&s).Error)
		},
		"write back with Updates": func(db *gorm.DB) error {
			var s gormStock
			err := db.Where("item = ?", lamp).Take(&s).Error
			return errors.Join(err, db.Model(&gormStock{}).Where("item = ?", lamp).Updates(gormStock{lamp, s.N + 1}).Error)
		},
		"upsert": func(db *gorm.DB) error {
			s := gormStock{Item: lamp}
			err := db.Find(&s).Error
			s.N++
			return errors.Join(err, db.Clauses(clause.OnConflict{UpdateAll: true}).Create(&s).Error)
		},
		"count then insert": func(db *gorm.DB) error {
			var n int64
			return errors.Join(db.Model(&gormSale{}).Count(&n).Error, db.Create(&gormSale{n, lamp}).Error)
		},
		"exists then insert": func(db *gorm.DB) error {
			var sale gormSale
			return errors.Join(db.Where(gormSale{Item: "desk"}).FirstOrCreate(&sale).Error,
				db.Delete(&gormSale{}, "item = ?", "desk").Error)
		},
		"max + 1": func(db *gorm.DB) error {
			var last int64
			err := db.Model(&gormSale{}).Select("coalesce(max(order_id), 0)").Scan(&last).Error
			return errors.Join(err, db.Create(&gormSale{last + 1, lamp}).Error)
		},
		"check then add": func(db *gorm.DB) error {
			s := gormStock{Item: lamp}
			return errors.Join(db.Take(&s).Error, db.Model(&s).UpdateColumn("n", gorm.Expr("n - 1")).Error)
		},
		"safe with an expression": func(db *gorm.DB) error { return gormSell(db, Order{2, lamp}) },
		"safe with a lock": func(db *gorm.DB) error {
			s := gormStock{Item: lamp}
			err := db.Clauses(clause.Locking{Strength: clause.LockingStrengthUpdate}).Take(&s).Error
			s.N--
			return errors.Join(err, db.Save(&s).Error)
		},
	}

	onSQLC = map[string]func(ctx context.Context, q *shopdb.Queries) error{
		"write back": func(ctx context.Context, q *shopdb.Queries) error {
			n, err := q.StockOf(ctx, lamp)
			return errors.Join(err, q.SaveStock(ctx, shopdb.SaveStockParams{Item: lamp, N: n - 1}))
		},
		"upsert": func(ctx context.Context, q *shopdb.Queries) error {
			n, err := q.StockOf(ctx, lamp)
			return errors.Join(err, q.UpsertStock(ctx, shopdb.UpsertStockParams{Item: lamp, N: n + 1}))
		},
		"count then insert": func(ctx context.Context, q *shopdb.Queries) error {
			n, err := q.CountSales(ctx, lamp)
			return errors.Join(err, q.AddSale(ctx, shopdb.AddSaleParams{OrderID: n, Item: lamp}))
		},
		"exists then insert": func(ctx context.Context, q *shopdb.Queries) error {
			if sold, err := q.WasSold(ctx, "desk"); sold || err != nil {
				return err
			}
			return q.AddSale(ctx, shopdb.AddSaleParams{Item: lamp})
		},
		"max + 1": func(ctx context.Context, q *shopdb.Queries) error {
			last, err := q.LastOrder(ctx)
			return errors.Join(err, q.AddSale(ctx, shopdb.AddSaleParams{OrderID: last + 1, Item: lamp}))
		},
		"check then add": func(ctx context.Context, q *shopdb.Queries) error {
			if n, err := q.StockOf(ctx, lamp); n <= 0 || err != nil {
				return err
			}
			return q.TakeFromStock(ctx, lamp)
		},
		"safe": func(ctx context.Context, q *shopdb.Queries) error { return q.TakeFromStock(ctx, lamp) },
	}
)

func TestARepositoryThatCanLoseUpdatesIsReported(t *testing.T) {
	db, _ := newDatabase(t)
	testkit.Exec(t, db, "INSERT INTO stock VALUES ('lamp', 1000)")

	for name, apply := range onGORM {
		checkWarning(t, db, "GORM "+name, name[:4] != "safe", func(ctx context.Context, db *sql.DB) error {
			g, err := NewGORM(db)
			if err != nil {
				return err
			}
			return g.db.WithContext(ctx).Transaction(apply)
		})
	}
	for name, apply := range onSQLC {
		checkWarning(t, db, "sqlc "+name, name[:4] != "safe", func(ctx context.Context, db *sql.DB) error {
			return apply(ctx, shopdb.New(db))
		})
	}
}

// checkWarning runs one message on each queue: on one with the default concurrency, on one loop, and on two loops.
func checkWarning(t *testing.T, db *sql.DB, name string, unsafe bool, apply func(context.Context, *sql.DB) error) {
	t.Helper()
	for i, queues := range [][]int{{32}, {1}, {1, 1}} {
		var log testkit.Log
		config := inbox.Config{Service: fmt.Sprint(name, i), Logger: log.Logger()}
		box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: config})
		testkit.Must(t, err)
		joining, err := box.DB(inbox.DBConfig{Strict: true})
		testkit.Must(t, err)

		for n, concurrency := range queues {
			consumer := fmt.Sprint(name, i, n)
			testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: consumer}))
			box.SetConcurrency(consumer, concurrency, false)
			_, err := box.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(ctx context.Context) error {
				return apply(ctx, joining)
			})
			testkit.Must(t, err)
			defer box.Ended(t.Context(), consumer)
		}

		if oneLoop := i == 1; log.Count("updates can be lost") > 0 != (unsafe && !oneLoop) {
			t.Errorf("%s, with the concurrencies %v, logged:\n%s", name, queues, &log)
		}
	}
}
