package dlq_test

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
)

// A handler does not know lamps. After it is fixed, a redrive sends their orders again.
func Example() {
	ctx := context.Background()
	letters, shop := openShop() // on SQLite and GoChannel; until it is fixed, its handler knows only apples
	defer shop.close()
	shop.order("order-1", "apple")
	shop.order("order-2", "lamp")
	shop.order("order-3", "lamp")

	kinds, err := letters.Kinds(ctx, dlq.Filter{})
	check(err)
	for _, kind := range kinds {
		fmt.Println(kind.Count, "dead letters in", kind.Queue+":", kind.Shape)
	}

	shop.fixed.Store(true)
	choice := dlq.RedriveConfig{Filter: dlq.Filter{Kind: kinds[0].ID}}
	plan, err := letters.Plan(ctx, choice) // changes nothing
	check(err)
	fmt.Println("to send:", plan.Queues)
	run, err := letters.Redrive(ctx, middleware.Trust(shop.broker), choice)
	check(err)
	fates, err := letters.Fates(ctx, run.ID)
	check(err)
	fmt.Printf("%d sent, %d processed, %d came back\n", run.Sent, fates.Processed, fates.Back)
	// Output:
	// sold: order-1 apple
	// 2 dead letters in orders.stock: handle orders.stock/"#": no such item
	// to send: map[orders.stock:2]
	// sold: order-2 lamp
	// sold: order-3 lamp
	// 2 sent, 2 processed, 0 came back
}
