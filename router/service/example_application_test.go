package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

// openDemo is openShop for Examples that need no producer.
func openDemo() (app *service.App, cleanUp func()) {
	app, shop := openShop(shopConfig)
	return app, shop.close
}

// Stock is a repository that knows nothing of Sekali.
type Stock struct{ db *sql.DB }

func (s Stock) Left(ctx context.Context, item string) (n int, err error) {
	err = s.db.QueryRowContext(ctx, "SELECT n FROM stock WHERE item = $1", item).Scan(&n)
	return n, err
}

func (s Stock) Add(ctx context.Context, item string, n int) error {
	_, err := s.db.ExecContext(ctx, "UPDATE stock SET n = n + $1 WHERE item = $2", n, item)
	return err
}

// The application owns the process. It serves requests even if the broker is unavailable at its start.
func ExampleApp_Start() {
	app, cleanUp := openDemo()
	defer cleanUp()
	ctx, exit := context.WithCancel(context.Background())
	exit() // a signal does this in a real program

	run := func() error {
		starting, cancel := context.WithTimeout(context.Background(), 15*time.Second)
		defer cancel()
		if err := app.Start(starting); err != nil {
			return err
		}
		go func() { _ = app.Wait(); exit() }() // the service can end by itself

		<-ctx.Done() // serve requests until here

		stopping, cancel := context.WithTimeout(context.Background(), 28*time.Second)
		defer cancel()
		return app.Stop(stopping)
	}

	fmt.Println(run())
	// Output: <nil>
}

// One repository serves a GET route, and a POST route whose first try fails.
func ExampleAllowPool() {
	app, cleanUp := openDemo()
	defer cleanUp()
	stock, statuses := Stock{app.DB()}, []int{http.StatusInternalServerError, http.StatusCreated}
	accountID := func(*http.Request) string { return "alice" }

	mux := http.NewServeMux()
	mux.HandleFunc("GET /lamps", func(w http.ResponseWriter, r *http.Request) {
		n, err := stock.Left(r.Context(), "lamp")
		check(err)
		fmt.Fprint(w, n, " left")
	})
	mux.HandleFunc("POST /lamps", func(w http.ResponseWriter, r *http.Request) {
		check(stock.Add(r.Context(), "lamp", -1))
		w.WriteHeader(statuses[0])
		statuses = statuses[1:]
	})

	allowPool := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			next.ServeHTTP(w, r.WithContext(service.AllowPool(r.Context())))
		})
	}
	api := allowPool(app.Idempotent(service.EndpointConfig{Caller: accountID})(mux))

	for _, method := range []string{"POST", "POST", "POST", "GET"} {
		w, r := httptest.NewRecorder(), httptest.NewRequest(method, "/lamps", http.NoBody)
		r.Header.Set("Idempotency-Key", "k-1")
		api.ServeHTTP(w, r)
		fmt.Printf("%s %d %q\n", method, w.Code, w.Body)
	}
	// Output:
	// POST 500 ""
	// POST 201 ""
	// POST 201 ""
	// GET 200 "2 left"
}

// Two instances run the same cron job.
func ExampleApp_Once() {
	app, cleanUp := openDemo()
	defer cleanUp()
	ctx, stock := context.Background(), Stock{app.DB()}
	due := time.Date(2030, 1, 7, 3, 0, 0, 0, time.UTC)

	for range 2 {
		slot := due.UTC().Format(time.DateOnly) // the same on every instance
		ran, err := app.Once(ctx, "restock", slot, func(ctx context.Context) error {
			return stock.Add(ctx, "lamp", 10)
		})
		fmt.Println(ran, err)
	}
	fmt.Println(stock.Left(service.AllowPool(ctx), "lamp"))
	// Output:
	// true <nil>
	// false <nil>
	// 13 <nil>
}

// A client repeats the request of a gRPC method.
func ExampleApp_Once_grpc() {
	app, cleanUp := openDemo()
	defer cleanUp()
	stock := Stock{app.DB()}
	type SellRequest struct{ RequestID, Item string }

	sell := func(ctx context.Context, account string, req *SellRequest) error {
		if req.RequestID == "" {
			return errors.New("request_id is required")
		}
		key := fmt.Sprintf("%q %q", account, req.RequestID) // each caller has its own keys
		_, err := app.Once(ctx, "Shop/Sell", key, func(ctx context.Context) error {
			return stock.Add(ctx, req.Item, -1)
		})
		return err
	}

	ctx, req := context.Background(), &SellRequest{"r-1", "lamp"}
	fmt.Println(sell(ctx, "alice", req), sell(ctx, "alice", req))
	fmt.Println(stock.Left(service.AllowPool(ctx), "lamp"))
	// Output:
	// <nil> <nil>
	// 2 <nil>
}

// Checkout is a use case. It imports nothing of Sekali.
type Checkout struct {
	InTx    func(ctx context.Context, fn func(context.Context) error) error
	Publish func(ctx context.Context, o Order) error
}

func (c Checkout) Place(ctx context.Context, o Order) error {
	return c.InTx(ctx, func(ctx context.Context) error {
		return c.Publish(ctx, o) // and any calls of repositories
	})
}

// A use case gets its transaction and its topic as funcs, so a unit test needs no database. The mock rolls nothing back:
// test rollbacks, duplicates and crashes with package servicetest.
func ExampleTopic_Publish_mock() {
	app, cleanUp := openDemo()
	defer cleanUp()
	ctx, placed, handled := context.Background(), service.Topic[Order]{Name: "placed"}, make(chan Order, 1)
	service.Handle(app, placed, func(_ context.Context, o Order) error { handled <- o; return nil }, service.Options{})
	check(app.Start(ctx))

	checkout := Checkout{
		InTx:    app.InTx,
		Publish: func(ctx context.Context, o Order) error { return placed.Publish(ctx, app, o) },
	}

	var sent []Order
	mocked := Checkout{
		InTx:    func(ctx context.Context, fn func(context.Context) error) error { return fn(ctx) },
		Publish: func(_ context.Context, o Order) error { sent = append(sent, o); return nil },
	}

	check(errors.Join(checkout.Place(ctx, Order{"o-1", "lamp"}), mocked.Place(ctx, Order{"o-2", "desk"})))
	fmt.Println(<-handled, sent, app.Stop(ctx))
	// Output: {o-1 lamp} [{o-2 desk}] <nil>
}
