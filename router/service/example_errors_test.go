package service_test

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

// The error of a handler decides what happens to its message.
func ExamplePermanent() {
	var (
		app                                *service.App
		reserve                            func(context.Context, Order) error
		errNoItem, errClosed, errCancelled error
	)

	service.Handle(app, service.Topic[Order]{Name: "orders.stock"}, func(ctx context.Context, o Order) error {
		err := reserve(ctx, o)
		switch {
		case errors.Is(err, errNoItem):
			return service.Permanent(err) // a dead letter at once
		case errors.Is(err, errClosed):
			return service.RetryAfter(err, time.Hour) // the warehouse opens later
		case errors.Is(err, errCancelled):
			return service.Skip // rolled back, and acknowledged
		}
		return err
	}, service.Options{})
}

// The changes of each order are handled in the order of their numbers.
func ExampleOrderConfig() {
	var (
		app     *service.App
		changes service.Topic[Order]
		apply   func(context.Context, Order) error
	)

	service.Handle(app, changes, apply, service.Options{Order: &service.OrderConfig{}})
}
