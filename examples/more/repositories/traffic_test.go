package repositories

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/jmoiron/sqlx"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/uptrace/bun"
	"gorm.io/gorm"
	"gorm.io/gorm/logger"

	"github.com/sekali-mq/sekali/examples/more/repositories/shopdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	sekali "github.com/sekali-mq/sekali/router/service"
)

// The shelves 1 and 2 have three bins each, and the long shelf has 1,200. The books are the sum of n in all tables.
const (
	longShelf = 3

	warehouse = `
		CREATE TABLE shelves (id BIGSERIAL PRIMARY KEY, n BIGINT NOT NULL, deleted_at TIMESTAMPTZ);
		CREATE TABLE bins (id BIGSERIAL PRIMARY KEY, shelf_id BIGINT NOT NULL REFERENCES shelves, n BIGINT NOT NULL);
		INSERT INTO shelves (n) VALUES (0), (0), (0);
		INSERT INTO bins (shelf_id, n) SELECT least(i / 3 + 1, 3), 0 FROM generate_series(0, 1205) i;
		INSERT INTO stock VALUES ('1', 0), ('2', 0)`
	sumOfBooks = "SELECT sum(n) FROM (SELECT n FROM shelves UNION ALL SELECT n FROM bins UNION ALL SELECT n FROM stock) books"
)

type shelf struct {
	ID        int64 `bun:",pk"`
	N         int64
	DeletedAt gorm.DeletedAt `bun:"-"`
	Bins      []bin          `bun:"rel:has-many,join:id=shelf_id"`
}

type bin struct {
	ID      int64 `bun:",pk"     db:"id"`
	ShelfID int64 `db:"shelf_id"`
	N       int64 `db:"n"`
}

func refill(bins []bin) {
	for i := range bins {
		bins[i].N++
	}
}

// delivery is a message. Those with even and odd numbers have a queue each, and neighbours share a row and a pair.
type delivery struct {
	Number int64 `json:"number"`
}

func (d delivery) pair() int64 { return d.Number / 2 }
func (d delivery) row() int64  { return d.pair()%2 + 1 }

// libraries are built on the pool of one instance.
type libraries struct {
	gorm *gorm.DB
	bun  *bun.DB
	sqlx *sqlx.DB
	sqlc *shopdb.Queries
}

// usualCall is a handler without any lock of its own.
type usualCall struct {
	// pairs is the number of pairs of messages in each round, and perPair is what each of them adds to the books.
	pairs, perPair int
	handle         func(ctx context.Context, l libraries, d delivery) error
}

var usualCalls = map[string]usualCall{
	"GORM preloads and saves associations": {10, 8, func(ctx context.Context, l libraries, d delivery) error {
		return l.gorm.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
			var s shelf
			if err := tx.Preload("Bins").First(&s, d.row()).Error; err != nil {
				return err
			}
			s.N++
			refill(s.Bins)
			return tx.Session(&gorm.Session{FullSaveAssociations: true}).Save(&s).Error
		})
	}},
	"GORM saves 1,200 rows at once": {2, 2400, func(ctx context.Context, l libraries, _ delivery) error {
		var bins []bin
		if err := l.gorm.WithContext(ctx).Find(&bins, "shelf_id = ?", longShelf).Error; err != nil {
			return err
		}
		refill(bins)
		return l.gorm.WithContext(ctx).Save(&bins).Error
	}},
	"GORM gets or creates": {10, 2, func(ctx context.Context, l libraries, d delivery) error {
		var s gormStock
		if err := l.gorm.WithContext(ctx).FirstOrCreate(&s, gormStock{Item: fmt.Sprint("new ", d.pair())}).Error; err != nil {
			return err
		}
		s.N++
		return l.gorm.WithContext(ctx).Save(&s).Error
	}},
	"GORM ships when both rows exist": {10, 1, func(ctx context.Context, l libraries, d delivery) error {
		db := l.gorm.WithContext(ctx)
		var own, other any = &gormSale{OrderID: d.pair()}, &gormGift{OrderID: d.pair()}
		if d.Number%2 == 1 {
			own, other = other, own
		}
		if err := db.Create(own).Error; err != nil {
			return err
		}
		if found := db.Find(other, "order_id = ?", d.pair()); found.RowsAffected == 0 {
			return found.Error
		}
		return db.Create(&gormStock{Item: fmt.Sprint("shipped ", d.Number), N: 1}).Error
	}},
	"bun loads a relation and saves it": {10, 8, func(ctx context.Context, l libraries, d delivery) error {
		s := shelf{ID: d.row()}
		if err := l.bun.NewSelect().Model(&s).Relation("Bins").WherePK().Scan(ctx); err != nil {
			return err
		}
		s.N++
		refill(s.Bins)
		if _, err := l.bun.NewUpdate().Model(&s).WherePK().Exec(ctx); err != nil {
			return err
		}
		_, err := l.bun.NewUpdate().Model(&s.Bins).Column("n").Bulk().Exec(ctx)
		return err
	}},
	"sqlx saves 1,200 rows one by one": {1, 2400, func(ctx context.Context, l libraries, _ delivery) error {
		var bins []bin
		if err := l.sqlx.SelectContext(ctx, &bins, "SELECT id, shelf_id, n FROM bins WHERE shelf_id = $1", longShelf); err != nil {
			return err
		}
		refill(bins)
		for _, b := range bins {
			if _, err := l.sqlx.NamedExecContext(ctx, "UPDATE bins SET n = :n WHERE id = :id", b); err != nil {
				return err
			}
		}
		return nil
	}},
	"sqlc loads and saves on SQLTx": {10, 2, func(ctx context.Context, l libraries, d delivery) error {
		tx, err := inbox.SQLTx(ctx)
		if err != nil {
			return err
		}
		q, item := l.sqlc.WithTx(tx), strconv.FormatInt(d.row(), 10)
		n, err := q.StockOf(ctx, item)
		return errors.Join(err, q.SaveStock(ctx, shopdb.SaveStockParams{Item: item, N: n + 1}))
	}},
}

func TestUsualCallsKeepTheBooksUnderTraffic(t *testing.T) {
	testkit.FullOnly(t)
	for name, call := range usualCalls {
		t.Run(name, func(t *testing.T) {
			db, url := newDatabase(t)
			testkit.Exec(t, db, warehouse)
			broker := testkit.NewVirtualHost(t)
			var runs atomic.Int64
			for range 2 {
				call.serve(t, url, broker, &runs)
			}

			channel := testkit.Channel(t, broker)
			var sent int
			sendTwice := func() {
				body, err := json.Marshal(delivery{int64(sent)})
				testkit.Must(t, err)
				for range 2 {
					testkit.Must(t, channel.PublishWithContext(t.Context(), "", queues[sent%2], false, false, amqp.Publishing{Body: body}))
				}
				sent++
			}
			allHandled := func() bool { return count(t, db, "processed_messages") == sent }

			for range 2 * call.pairs {
				sendTwice()
				testkit.Until(t, "a message without rivals", allHandled)
			}
			if got := int(runs.Load()); got > sent+2 {
				t.Errorf("%d messages without rivals took %d runs", sent, got)
			}

			for range 2 * call.pairs {
				sendTwice()
			}
			want := 2 * call.pairs * call.perPair
			testkit.Until(t, "the messages with rivals", func() bool {
				want += addAtomically(t, db)
				return allHandled()
			})
			if got := testkit.Count(t, db, sumOfBooks); got != want {
				t.Errorf("the books have %d, want %d", got, want)
			}
		})
	}
}

var queues = []string{"even", "odd"}

// serve starts an instance. A retry or a dead letter fails the test.
func (call usualCall) serve(t *testing.T, url, broker string, runs *atomic.Int64) {
	fail := func(_ context.Context, e inbox.Event) { t.Errorf("a message has failed: %v", e.Err) }
	app, err := sekali.Open(t.Context(), pginbox.Connect("pgx", url, pginbox.Config{}), broker, sekali.Config{
		Name: "warehouse", Migrate: true, Keep: sekali.Day, Concurrency: 2, Hooks: inbox.Hooks{Delayed: fail, DeadLetter: fail},
	})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = app.Close() })

	g, err := NewGORM(app.DB())
	testkit.Must(t, err)
	g.db.Logger = logger.Discard
	l := libraries{g.db, NewBun(app.DB()).db, sqlx.NewDb(app.DB(), "pgx"), shopdb.New(app.DB())}

	for _, queue := range queues {
		sekali.Handle(app, sekali.Topic[delivery]{Name: queue}, func(ctx context.Context, d delivery) error {
			runs.Add(1)
			return call.handle(ctx, l, d)
		}, sekali.Options{Key: "json:/number"})
	}
	testkit.Serve(t, app)
}

// addAtomically is a writer that does not use Sekali. It returns what it has added to the books.
func addAtomically(t *testing.T, db *sql.DB) int {
	updates := []string{
		"UPDATE shelves SET n = n + 1 WHERE id = 1",
		"UPDATE bins SET n = n + 1 WHERE id = 4",
		"UPDATE bins SET n = n + 1 WHERE id = 600",
		"UPDATE stock SET n = n + 1 WHERE item = '1'",
	}
	testkit.Exec(t, db, updates...)
	return len(updates)
}
