package service_test

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/router/service"
)

// Debezium repeats changes after a restart, with new timestamps.
//
//   - To decode only the new row, use JSONAt with /after. If Debezium sends schemas, begin every pointer with /payload,
//     also for the outbox event router.
//   - A repeated snapshot has new keys, so write its rows (Op is r) with an upsert.
//   - A truncate and the rows of an incremental snapshot have no such key, and become dead letters.
func ExampleJSONAt_debezium() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	handleRowChanges(app, func(_ context.Context, c RowChange) error {
		fmt.Println(c.Op, *c.After)
		return nil
	})

	const change = `{"op":"u","after":{"id":"o-1","item":%q},"source":{"table":"orders","lsn":%d},"ts_ms":%d}`
	fmt.Println(shop.deliver("shop.public.orders", "", fmt.Sprintf(change, "lamp", 71, 1000)))
	fmt.Println(shop.deliver("shop.public.orders", "", fmt.Sprintf(change, "lamp", 71, 2000)))
	fmt.Println(shop.deliver("shop.public.orders", "", fmt.Sprintf(change, "desk", 72, 3000)))
	// Output:
	// u {o-1 lamp}
	// processed
	// duplicate
	// u {o-1 desk}
	// processed
}

type RowChange struct {
	Op            string
	Before, After *Order
}

func handleRowChanges(app *service.App, apply func(context.Context, RowChange) error) {
	const position = "json:/source/lsn, json:/source/table, json:/op"
	rows := service.Topic[RowChange]{Name: "shop.public.orders", Codec: service.JSONAt[RowChange]("")}
	service.Handle(app, rows, apply, service.Options{
		Key:         "join(" + position + ", json:/after/id), join(" + position + ", json:/before/id)",
		Fingerprint: rows.FingerprintBy(func(c RowChange) any { return c }),
	})
}
