package repositories

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"testing"

	"gorm.io/gorm"
	"gorm.io/gorm/clause"

	"github.com/sekali-mq/sekali/examples/more/repositories/shopdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

const lamp = "lamp"

// These repositories are right in one loop. Only those whose name begins with "safe" would be right without protection.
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

func TestTwoInstancesKeepTheBooksOfOneLoop(t *testing.T) {
	db, _ := newDatabase(t)
	handlers := map[string]func(ctx context.Context, db *sql.DB) error{}
	for name, apply := range onGORM {
		handlers["GORM "+name] = func(ctx context.Context, db *sql.DB) error {
			g, err := NewGORM(db)
			if err != nil {
				return err
			}
			return g.db.WithContext(ctx).Transaction(apply)
		}
	}
	for name, apply := range onSQLC {
		handlers["sqlc "+name] = func(ctx context.Context, db *sql.DB) error { return apply(ctx, shopdb.New(db)) }
	}

	var services [2]struct {
		box  *inbox.Inbox
		pool *sql.DB
	}
	for i := range services {
		s := &services[i]
		var err error
		s.box, err = pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "books"}})
		testkit.Must(t, err)
		s.pool, err = s.box.DB(inbox.DBConfig{Strict: true})
		testkit.Must(t, err)
		testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: "books"}))
		defer s.box.Ended(t.Context(), "books")
	}

	for name, handler := range handlers {
		// The stock runs out, so "check then add" has a limit to keep.
		const messages, stock = 12, 5
		books := func(workers int) string {
			testkit.Exec(t, db, "DELETE FROM sales", "DELETE FROM stock", fmt.Sprintf("INSERT INTO stock VALUES ('lamp', %d)", stock))
			var all sync.WaitGroup
			for worker := range workers {
				s := services[worker%len(services)]
				all.Go(func() {
					for range messages / workers {
						claim := inbox.Claim{Consumer: "books", Key: rand.Text()}
						_, err := s.box.Do(t.Context(), claim, func(ctx context.Context) error { return handler(ctx, s.pool) })
						if err != nil {
							t.Errorf("%s: %v", name, err)
						}
					}
				})
			}
			all.Wait()
			return readBooks(t, db)
		}

		want := books(1)
		if got := books(4); got != want {
			t.Errorf("%s: the books are %q, and after one loop %q", name, got, want)
		}
	}
}

// readBooks returns the stock, and the order of each sale.
func readBooks(t *testing.T, db *sql.DB) (books string) {
	const query = "SELECT concat((SELECT n FROM stock), ': ', (SELECT string_agg(order_id::text, ' ' ORDER BY order_id) FROM sales))"
	testkit.Must(t, db.QueryRowContext(t.Context(), query).Scan(&books))
	return books
}
