package repositories

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	orders      = 20
	sendings    = 2 // of each order, at once
	instances   = 4 // of the handler; each gets every message
	startStock  = 1000
	maxAttempts = 12
	consumer    = "shop.sales"
)

// Handlers of these orders fail after all of their writes.
func fails(id int64) bool  { return id%5 == 1 }  // the first run
func panics(id int64) bool { return id%5 == 3 }  // the first run
func dies(id int64) bool   { return id%10 == 4 } // every run

// sale sends orders to several instances of a service, and checks the tables.
type sale struct {
	db       *sql.DB
	started  sync.Map // ids of orders that had their first run
	outcomes [inbox.Unclaimed + 1]atomic.Int64
	letters  atomic.Int64
}

func (s *sale) config() inbox.Config {
	return inbox.Config{Service: "shop", Hooks: inbox.Hooks{
		Done: func(_ context.Context, e inbox.Event) { s.outcomes[e.Outcome].Add(1) },
	}}
}

// run delivers all copies of each order at once, and returns when all of them are settled.
func (s *sale) run(t *testing.T, svc service) {
	t.Helper()
	if _, err := s.db.ExecContext(t.Context(), "INSERT INTO stock VALUES ('lamp', $1)", startStock); err != nil {
		t.Fatal(err)
	}
	testkit.Must(t, svc.box.Register(t.Context(), inbox.Consumer{Name: consumer}))

	var delivering sync.WaitGroup
	for id := range int64(orders) {
		for range sendings * instances {
			delivering.Go(func() { s.deliver(t.Context(), svc, Order{ID: id, Item: "lamp"}) })
		}
	}
	delivering.Wait()
}

// deliver retries one copy of an order until it is processed, skipped, or refused for good.
func (s *sale) deliver(ctx context.Context, svc service, o Order) {
	for range maxAttempts {
		err := s.attempt(ctx, svc, o)
		if err == nil {
			return
		}
		if inbox.ClassOf(err) == driver.Permanent {
			break
		}
	}
	s.letters.Add(1)
}

// attempt runs the repository inside the order's claim, and returns a panic as an error.
func (s *sale) attempt(ctx context.Context, svc service, o Order) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v", v)
		}
	}()

	claim := inbox.Claim{Consumer: consumer, Key: fmt.Sprint("order-", o.ID)}
	_, err = svc.box.Do(ctx, claim, func(ctx context.Context) error {
		if err := svc.handle(ctx, o); err != nil {
			return err
		}
		return s.fail(o.ID)
	})
	return err
}

// fail is called after the writes of the handler.
func (s *sale) fail(id int64) error {
	_, again := s.started.LoadOrStore(id, true)
	switch {
	case dies(id):
		return inbox.Permanent(errors.New("refused for good"))
	case again:
	case fails(id):
		return errors.New("failed once")
	case panics(id):
		panic("panicked once")
	}
	return nil
}

// check compares the tables with the orders. Those that were refused must have left nothing, and each of the others must
// have taken effect once.
func (s *sale) check(t *testing.T, gifts bool) {
	t.Helper()
	effects, given, refused := 0, 0, 0
	for id := range int64(orders) {
		want, gift := 1, 0
		if dies(id) {
			want = 0
			refused++
		} else if gifts && (Order{ID: id}).gift() {
			gift = 1
		}
		effects, given = effects+want, given+gift
		var sales, got int
		err := s.db.QueryRowContext(t.Context(), `SELECT (SELECT count(*) FROM sales WHERE order_id = $1), (SELECT count(*) FROM gifts WHERE order_id = $1)`, id).Scan(&sales, &got)
		if err != nil || sales != want || got != gift {
			t.Errorf("order %d: %d sales of %d, %d gifts of %d, %v", id, sales, want, got, gift, err)
		}
	}
	var stock, claims int
	err := s.db.QueryRowContext(t.Context(), `SELECT (SELECT n FROM stock), (SELECT count(*) FROM processed_messages)`).Scan(&stock, &claims)
	if err != nil || startStock-stock != effects || claims != effects {
		t.Errorf("%d of %d taken from the stock, %d claims, %v", startStock-stock, effects, claims, err)
	}
	copies := sendings * instances
	processed, duplicates := s.outcomes[inbox.Processed].Load(), s.outcomes[inbox.Duplicate].Load()
	letters := int(s.letters.Load())
	if processed != int64(effects) || duplicates != int64(effects*(copies-1)) || letters != refused*copies {
		t.Errorf("processed %d, duplicates %d, letters %d", processed, duplicates, letters)
	}
	t.Logf("%d orders, %d deliveries: %d effects, %d duplicates, %d letters, %d gifts", orders, orders*copies, effects, duplicates, letters, given)
}
