package endpoint_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

type Order struct {
	ID   string `json:"id"`
	Item string `json:"item"`
}

type Shop struct {
	app    *service.App
	orders interface {
		Insert(ctx context.Context, o Order) error
	}
}

var (
	placed = service.Topic[Order]{Name: "orders.placed"}

	// Your program has these.
	app          *service.App
	shop         Shop
	accountID    func(*http.Request) string
	authenticate func(http.Handler) http.Handler
)

func (s Shop) Create(w http.ResponseWriter, r *http.Request) {
	var o Order
	if err := json.NewDecoder(r.Body).Decode(&o); err != nil {
		http.Error(w, "invalid order", http.StatusBadRequest)
		return
	}

	ctx := r.Context() // has the transaction
	if err := errors.Join(s.orders.Insert(ctx, o), placed.Publish(ctx, s.app, o)); err != nil {
		http.Error(w, "try again", http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusCreated)
}

func Example() {
	mux := http.NewServeMux()
	idempotent := app.Idempotent(service.EndpointConfig{Caller: accountID, FinishWithin: 30 * time.Second})
	mux.Handle("POST /orders", authenticate(idempotent(http.HandlerFunc(shop.Create))))
}

func ExampleStore_Middleware() {
	_ = func(ctx context.Context, db *sql.DB, box *inbox.Inbox, create http.Handler) error {
		responses, err := endpoint.Open(ctx, db)
		if err != nil {
			return err
		}
		config := endpoint.Config{Caller: accountID, FinishWithin: 30 * time.Second}
		idempotent, err := responses.Middleware(ctx, box, config)
		if err != nil {
			return err
		}

		http.Handle("POST /orders", authenticate(idempotent(create)))
		return nil
	}
}
