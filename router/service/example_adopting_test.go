package service_test

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// takeOver continues a hand-written consumer under the name that its rows have.
func takeOver() service.Config {
	config := service.Config{Name: "shop", Migrate: true}
	config.Router.Stack.Consumer = "stock-service" // the consumer_name of your rows
	return config
}

// handleStock is the old handler without its transaction and its INSERT into processed_messages.
func handleStock(app *service.App, book func(ctx context.Context, o Order) error) {
	stock := service.Topic[Order]{Name: "stock"}
	service.Handle(app, stock, book, service.Options{Key: "header:event_id"}) // the message_key of your rows
}

// A service takes over the table processed_messages of its hand-written predecessor, which may still be running.
func ExampleConfig_takingOverATable() {
	shop := newDemo() // a SQLite database
	defer shop.close()
	shop.exec(`CREATE TABLE processed_messages (consumer_name TEXT NOT NULL, message_key TEXT NOT NULL,
		processed_at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (consumer_name, message_key))`)
	shop.exec("INSERT INTO processed_messages (consumer_name, message_key) VALUES ('stock-service', 'e-1')")

	app := shop.open(sqliteinbox.Config{}, takeOver())
	handleStock(app, printing[Order]("booked"))

	fmt.Println(shop.deliver("stock", "e-1", `{"id":"o-1","item":"lamp"}`)) // the predecessor has processed it
	fmt.Println(shop.deliver("stock", "e-2", `{"id":"o-2","item":"desk"}`))
	// Output:
	// duplicate
	// booked {ID:o-2 Item:desk}
	// processed
}
