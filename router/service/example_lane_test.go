package service_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

type OrderEvent struct {
	Order string `json:"order"`
	State string `json:"state"`
}

// The events of one order wait behind its retry, while other orders go on.
func ExampleOptions_lane() {
	app, shop := openShop(service.Config{Name: "stock", Concurrency: 8}) // on SQLite and service.InProcess
	defer shop.close()

	applied := make(chan OrderEvent, 3)
	apply := func(ctx context.Context, e OrderEvent) error {
		if e == (OrderEvent{"1234", "placed"}) && inbox.Attempt(ctx) == 1 {
			return inbox.RetryAfter(errors.New("the warehouse does not answer"), time.Hour)
		}
		applied <- e
		return nil
	}

	events := service.Topic[OrderEvent]{Name: "orders"}
	service.Handle(app, events, apply, service.Options{
		Key:  "join(json:/order, json:/state)", // identifies one event
		Lane: "json:/order",                    // the events with one value stay in order
	})

	shop.deliver("orders", "e-1", `{"order":"1234","state":"placed"}`)
	shop.deliver("orders", "e-2", `{"order":"1234","state":"paid"}`)
	shop.deliver("orders", "e-3", `{"order":"5678","state":"placed"}`)
	fmt.Println(<-applied)

	shop.exec("UPDATE sekali_queued SET due_at = 0 WHERE behind = 0") // an hour passes
	fmt.Println(<-applied)
	fmt.Println(<-applied)
	// Output:
	// {5678 placed}
	// {1234 placed}
	// {1234 paid}
}
