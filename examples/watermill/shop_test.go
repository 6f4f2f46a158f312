package main

import (
	"database/sql"
	"net/http"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func Example() {
	main()
	// Output:
	// orders      3, each sent twice to two handlers
	// duplicates  6 skipped
	// failures    1 rolled back
	// stock       7 of 10 apples
	// invoices    3 for 370 cents
	// revenue     370 cents
}

// Deliver runs each handler with duplicates, and cuts its connection around each statement.
func TestAnOrderTakesEffectOnce(t *testing.T) {
	setUp := func(app *service.App, _ *sql.DB) http.Handler {
		router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
		if err != nil {
			t.Fatal(err)
		}
		pubSub := gochannel.NewGoChannel(gochannel.Config{}, watermill.NopLogger{})
		if err := setUpRouter(router, app, pubSub, pubSub); err != nil {
			t.Fatal(err)
		}
		return nil
	}
	svc := servicetest.New(t, "sqlite", sqliteinbox.Database, schema, newConfig(), setUp)

	svc.Deliver(t, servicetest.Send(service.Topic[order]{Name: "orders"}, order{ID: "o-1", Item: "apple", Cents: 100}))

	invoices := servicetest.Published(svc, service.Topic[invoice]{Name: "invoices"})
	want := invoice{OrderID: "o-1", Cents: 100}
	if len(invoices) != 1 || invoices[0].Value != want {
		t.Errorf("invoices: %+v; want only %+v", invoices, want)
	}

	var left, revenue int
	err := svc.DB().QueryRowContext(t.Context(), "SELECT n, cents FROM stock, revenue").Scan(&left, &revenue)
	if err != nil || left != 9 || revenue != 100 {
		t.Errorf("stock %d, revenue %d, %v; want 9 and 100", left, revenue, err)
	}
}
