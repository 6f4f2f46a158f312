package cli

import (
	"context"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAQueueThatRabbitMQDoesNotHaveIsNotAccepted(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.stop()
	d.declare("orders.v2")

	d.call("inbox", "accept-queue", d.queue, "ordres.v2", "--why", "x", "--yes", "--leave-behind").
		wants(exitFailed, fmt.Sprintf("has no queue %q", d.registered("ordres.v2")))
	d.call("inbox", "accept-queue", d.queue, "orders.v2", "--why", "x").wants(exitDone)
	_, err := d.start("orders.v2")
	testkit.Must(t, err)
}

func TestOnlyTheQueueOfARefusedStartIsAccepted(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: "stock", Service: "shop", Queue: "stock"}))

	db := sqliteinbox.Database(s.db, sqliteinbox.Config{})
	config := service.Config{Name: "shop", Migrate: true, Logger: silent.Logger}
	app, err := service.OpenOn(t.Context(), db, &memory{name: "nats"}, config)
	testkit.Must(t, err)
	defer app.Close()
	service.Handle(app, service.Topic[string]{Name: "stock"}, func(context.Context, string) error { return nil }, service.Options{})
	testkit.Says(t, fmt.Sprint(app.Run(t.Context())), "accept-queue")

	s.call("inbox", "accept-queue", "stock", "/nats/stok", "--why", "x", "--yes", "--leave-behind").
		wants(exitFailed, `"/nats/stok"`, `Did you mean "/nats/stock"?`)
	s.call("inbox", "accept-queue", "stock", "/nats/stock", "--why", "x", "--leave-behind").wants(exitDone)
}
