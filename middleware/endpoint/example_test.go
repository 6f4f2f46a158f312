package endpoint_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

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

var placed = service.Topic[Order]{Name: "orders.placed"}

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

// A client repeats its request, and there is one order with one event.
func Example() {
	app, db, cleanUp := openShop() // on SQLite
	defer cleanUp()
	shop := Shop{app: app, orders: orderTable{app.DB()}}

	mux := http.NewServeMux()
	idempotent := app.Idempotent(service.EndpointConfig{Caller: accountID})
	mux.Handle("POST /orders", authenticate(idempotent(http.HandlerFunc(shop.Create))))

	fmt.Println(postOrder(mux, "k-1", `{"id":"o-1","item":"lamp"}`).Code)
	fmt.Println(postOrder(mux, "k-1", `{"id":"o-1","item":"lamp"}`).Code)
	fmt.Println(postOrder(mux, "k-1", `{"id":"o-2","item":"desk"}`).Code) // another request with the same key

	var orders int
	check(db.QueryRow("SELECT count(*) FROM orders").Scan(&orders))
	events, _, err := app.Outbox().Waiting(context.Background()) // app.Run sends them
	check(err)
	fmt.Println(orders, "order,", events, "event")
	// Output:
	// 201
	// 201
	// 422
	// 1 order, 1 event
}
