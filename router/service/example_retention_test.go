package service_test

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The service creates and upgrades its own tables, and recognises duplicates for 30 days.
func ExampleConfig_retention() {
	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day}
	purged := make(chan int64, 1)
	config.Hooks.Purged = func(_ context.Context, e inbox.Event) { purged <- e.Purged.Deleted }
	app, shop := openShop(config) // service.Open, on SQLite and service.InProcess
	defer shop.close()
	service.Handle(app, service.Topic[Order]{Name: "stock"}, printing[Order]("booked"), service.Options{})

	const claim = "INSERT INTO processed_messages (consumer_name, message_key, processed_at) VALUES ('stock', $1, $2)"
	shop.exec(claim, "e-1", time.Now().Add(-29*service.Day).UnixMilli())
	shop.exec(claim, "e-2", time.Now().Add(-31*service.Day).UnixMilli())

	shop.start()
	fmt.Println(<-purged, "claim purged")
	fmt.Println(shop.deliver("stock", "e-1", `{"id":"o-1","item":"lamp"}`))
	fmt.Println(shop.deliver("stock", "e-2", `{"id":"o-2","item":"desk"}`)) // this copy comes too late
	// Output:
	// 1 claim purged
	// duplicate
	// booked {ID:o-2 Item:desk}
	// processed
}
