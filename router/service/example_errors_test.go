package service_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

// The error of a handler decides what happens to its message.
func ExamplePermanent() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	errNoItem := errors.New("no such item")
	errClosed := errors.New("the warehouse is closed")
	errNoOrder := errors.New("the order is not placed")
	errCancelled := errors.New("the order was cancelled")
	failures := map[string]error{"o-2": errNoItem, "o-3": errClosed, "o-4": errCancelled, "o-5": errNoOrder}
	reserve := func(ctx context.Context, o Order) error {
		return errors.Join(Stock{app.DB()}.Add(ctx, o.Item, -1), failures[o.ID])
	}

	service.Handle(app, service.Topic[Order]{Name: "orders.stock"}, func(ctx context.Context, o Order) error {
		err := reserve(ctx, o)
		switch {
		case errors.Is(err, errNoItem):
			return service.Permanent(err) // a dead letter at once
		case errors.Is(err, errClosed):
			return service.RetryAfter(err, time.Hour) // the warehouse opens later
		case errors.Is(err, errNoOrder):
			return service.NotYet(err, time.Minute) // no failure: the message is early
		case errors.Is(err, errCancelled):
			return service.Skip // rolled back, and acknowledged
		}
		return err
	}, service.Options{})

	for _, id := range []string{"o-1", "o-2", "o-3", "o-4", "o-5"} {
		fmt.Println(id, shop.deliver("orders.stock", id, `{"id":"`+id+`","item":"lamp"}`))
	}
	fmt.Println(shop.query("SELECT n FROM stock"), "of 3 left")
	// Output:
	// o-1 processed
	// o-2 dead letter
	// o-3 retried later
	// o-4 unclaimed
	// o-5 later
	// 2 of 3 left
}

// The changes of each order are handled in the order of their numbers.
func ExampleOrderConfig() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	changes := service.Topic[Order]{Name: "orders.changes"}
	applied := make(chan string, 3)
	apply := func(_ context.Context, o Order) error {
		applied <- o.Item
		return nil
	}

	service.Handle(app, changes, apply, service.Options{Order: &service.OrderConfig{}})

	// A producer with Topic.Group sets these headers. The third change overtakes the second.
	shop.deliver("orders.changes", "e-1", `{"id":"o-1","item":"lamp"}`, "sekali_group", "o-1", "sekali_number", "1")
	shop.deliver("orders.changes", "e-3", `{"id":"o-1","item":"sofa"}`, "sekali_group", "o-1", "sekali_number", "3")
	shop.deliver("orders.changes", "e-2", `{"id":"o-1","item":"desk"}`, "sekali_group", "o-1", "sekali_number", "2")
	fmt.Println(<-applied, <-applied, <-applied)
	// Output: lamp desk sofa
}
