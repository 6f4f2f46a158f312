package calls_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// A shop that lets a courier ship its orders.
func Example() {
	_ = run
}

// courierAnswer is what the courier has said about an order.
type courierAnswer struct{ Order, Status, Body string }

var (
	ordersPaid      = service.Topic[string]{Name: "orders.paid"}
	courierRequests = service.Topic[string]{Name: "courier.book"}
	courierAnswers  = service.Topic[courierAnswer]{Name: "courier.answered"}
)

func run(ctx context.Context, db *sql.DB, broker string) error {
	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day}
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), broker, config)
	if err != nil {
		return err
	}
	defer app.Close()

	s := shipping{app}
	courier := calls.Config{Remembers: 24 * time.Hour, OnlyTransport: true}
	service.Handle(app, ordersPaid, s.reserve, service.Options{})
	service.HandleCall(app, courierRequests, courierAnswers, book, courier, service.Options{})
	service.Handle(app, courierAnswers, s.ship, service.Options{})

	return app.Run(ctx)
}

type shipping struct{ app *service.App }

// reserve decides. The request to the courier is sent only if the piece was there.
func (s shipping) reserve(ctx context.Context, order string) error {
	res, err := s.app.DB().ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = 'apple' AND n > 0")
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); n == 0 {
		return err // sold out
	}
	return courierRequests.Publish(ctx, s.app, order)
}

var courierHTTP = &http.Client{Transport: calls.Transport{}} // sends the key

// book makes the call, and nothing else.
func book(ctx context.Context, order string) (courierAnswer, error) {
	address := "https://courier.example/labels?order=" + url.QueryEscape(order)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, http.NoBody)
	if err != nil {
		return courierAnswer{}, err
	}
	res, err := courierHTTP.Do(req)
	if err != nil {
		return courierAnswer{}, err
	}
	defer res.Body.Close()

	body, err := io.ReadAll(res.Body)
	switch {
	case err != nil:
		return courierAnswer{}, err
	case res.StatusCode == http.StatusTooManyRequests, res.StatusCode == http.StatusUnauthorized, res.StatusCode == http.StatusForbidden:
		return courierAnswer{}, calls.NotMade(errors.New(res.Status)) // this courier promises that it did nothing
	case res.StatusCode >= http.StatusInternalServerError, res.StatusCode == http.StatusConflict, res.StatusCode == http.StatusRequestTimeout:
		return courierAnswer{}, errors.New(res.Status) // not known
	}
	return courierAnswer{Order: order, Status: res.Status, Body: string(body)}, nil // a refusal is an answer, too
}

// ship writes the answer to the database. It can fail and run again: the call is not repeated.
func (s shipping) ship(ctx context.Context, a courierAnswer) error {
	_, err := s.app.DB().ExecContext(ctx, "INSERT INTO shipments (order_id, status, label) VALUES ($1, $2, $3)", a.Order, a.Status, a.Body)
	return err
}

// A Watermill router gets one message twice, and makes one call.
func Example_watermill() {
	ctx := context.Background()
	shop := openShop() // on SQLite
	defer shop.close()
	pubSub := gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, watermill.NopLogger{})
	router, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	check(err)

	once, err := middleware.Attach(ctx, router, sqliteinbox.Database(shop.db, sqliteinbox.Config{}), service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day,
		AllowLoss: service.LossOnRestart, // a GoChannel is only in memory
		Handlers:  map[string]service.HandlerConfig{"courier": {Call: &calls.Config{Remembers: 24 * time.Hour}}},
	})
	check(err)
	defer once.Close()
	router.AddMiddleware(once.Middleware)

	book := func(msg *message.Message) ([]*message.Message, error) {
		fmt.Println("calling the courier, with a key:", calls.Key(msg.Context()) != "")
		return []*message.Message{message.NewMessage(watermill.NewUUID(), []byte("L-7"))}, nil
	}
	router.AddHandler("courier", "courier.book", pubSub, "courier.answered", pubSub, book)
	answers, err := pubSub.Subscribe(ctx, "courier.answered")
	check(err)

	var running sync.WaitGroup
	running.Go(func() { check(router.Run(ctx)) })
	<-router.Running()
	msg := message.NewMessage("order-1", nil)
	check(pubSub.Publish("courier.book", msg, msg))

	answer := <-answers
	answer.Ack()
	fmt.Printf("the answer is %s\n", answer.Payload)
	check(router.Close())
	running.Wait()
	// Output:
	// calling the courier, with a key: true
	// the answer is L-7
}

// A consumer loop gets one message twice, and makes one call.
func ExampleLedger_Inbox() {
	ctx := context.Background()
	shop := openShop() // on SQLite
	defer shop.close()

	courier, err := shop.ledger.Inbox(shop.box, shop.out, "courier.answered", calls.Config{Remembers: 24 * time.Hour})
	check(err)
	check(courier.Register(ctx, inbox.Consumer{Name: "courier"}))

	book := func(ctx context.Context) error {
		fmt.Println("calling the courier, with a key:", calls.Key(ctx) != "")
		return shop.out.Publish("courier.answered", message.NewMessageWithContext(ctx, watermill.NewUUID(), []byte("L-7")))
	}
	for range 2 {
		outcome, err := courier.Do(ctx, inbox.Claim{Consumer: "courier", Key: "order-1"}, book)
		check(err)
		fmt.Println(outcome)
	}

	answers, _, err := shop.out.Waiting(ctx)
	check(err)
	fmt.Println(answers, "answer in the outbox")
	// Output:
	// calling the courier, with a key: true
	// processed
	// duplicate
	// 1 answer in the outbox
}

// A service that can be searched, but ignores keys. After a lost response, the search takes the place of a second request.
func ExampleConfig() {
	shop := openShop() // on SQLite
	defer shop.close()

	labels := map[string][]byte{} // that the courier has, by the key of the call
	book := func(ctx context.Context) error {
		fmt.Println("the courier makes a label")
		labels[calls.Key(ctx)] = []byte("L-7")
		return errors.New("the response is lost")
	}

	courier := shop.courierInbox(calls.Config{
		Timeout:   200 * time.Millisecond, // a real service needs seconds
		FindAfter: time.Millisecond,       // the longest lag of its search
		Find: func(_ context.Context, key string) (*message.Message, error) {
			label, ok := labels[key] // if the search fails, return its error
			if !ok {
				return nil, nil // it did nothing
			}
			return message.NewMessage(watermill.NewUUID(), label), nil
		},
	})
	fmt.Println(deliver(courier, "order-1", book))
	// Output:
	// the courier makes a label
	// processed
}

// An operator has asked the courier about uncertain calls. The command "sekali calls" does the same.
func ExampleLedger_List() {
	ctx := context.Background()
	shop := openShop() // on SQLite
	defer shop.close()
	ledger := shop.ledger

	labels := map[string][]byte{} // that the courier has, by the key of the call
	book := func(ctx context.Context) error {
		fmt.Println("the courier makes a label")
		labels[calls.Key(ctx)] = []byte("L-7")
		return errors.New("the response is lost")
	}
	courier := shop.courierInbox(calls.Config{Timeout: 200 * time.Millisecond})
	fmt.Println(deliver(courier, "order-1", book)) // the call is uncertain, and its message a dead letter

	note := inbox.Note{Who: "ada", Why: "asked the courier"}
	uncertain, err := ledger.List(ctx, calls.Filter{State: "uncertain"})
	if err != nil {
		log.Fatal(err)
	}
	for _, call := range uncertain {
		if label, ok := labels[call.CallKey]; ok {
			err = ledger.ResolveMade(ctx, call.ID, label, note)
		} else {
			err = ledger.ResolveNotMade(ctx, call.ID, note)
		}
		if err != nil && !errors.Is(err, calls.ErrNotUncertain) { // an answer came late
			log.Print(err)
		}
	}

	fmt.Println(deliver(courier, "order-1", book)) // the redrive
	// Output:
	// the courier makes a label
	// conflict
	// processed
}

type order struct {
	ID      int
	Status  string
	Version int
}

// setStatus can be repeated, and an old message cannot overwrite a newer one.
func setStatus(ctx context.Context, db *sql.DB, o order) error {
	_, err := db.ExecContext(ctx, "UPDATE orders SET status = ?, version = ? WHERE id = ? AND version < ?", o.Status, o.Version, o.ID, o.Version)
	return err
}

// TestWriteThatCanBeRepeated shows the write with a version that docs/guides/calls.md recommends.
func TestWriteThatCanBeRepeated(t *testing.T) {
	t.Parallel()
	db := testinbox.Open(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "test.db")))
	_, err := db.Exec("CREATE TABLE orders (id INTEGER PRIMARY KEY, status TEXT, version INTEGER, balance INTEGER); INSERT INTO orders VALUES (1, 'OPEN', 1, 0)")
	testkit.Must(t, err)
	paid, shipped := order{1, "PAID", 2}, order{1, "SHIPPED", 3}
	for _, o := range []order{paid, shipped, shipped, paid} { // two copies, one of them late
		testkit.Must(t, setStatus(t.Context(), db, o))
		_, err := db.Exec("UPDATE orders SET balance = balance + 10000 WHERE id = ?", o.ID)
		testkit.Must(t, err)
	}
	var status string
	var balance int
	testkit.Must(t, db.QueryRow("SELECT status, balance FROM orders").Scan(&status, &balance))
	if status != "SHIPPED" {
		t.Errorf("the status is %s, want SHIPPED", status)
	}
	if balance == 20000 {
		t.Error("adding 10,000 is right after a repetition: then the page is wrong")
	}
}
