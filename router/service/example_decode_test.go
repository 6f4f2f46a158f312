package service_test

import (
	"context"
	"fmt"
	"log"

	"github.com/sekali-mq/sekali/router/service"
)

// Middleware and the hooks of the outbox get encoded messages. Decode reads the ones of a topic's Type.
func ExampleTopic_Decode() {
	type Payment struct{ Cents int }
	paid := service.Topic[Payment]{Name: "payments", Type: "paid"}
	refunded := service.Topic[Payment]{Name: "payments", Type: "refunded"}

	msg, err := paid.Message(context.Background(), Payment{Cents: 250})
	if err != nil {
		log.Fatal(err)
	}

	fmt.Println(paid.Decode(msg))
	fmt.Println(refunded.Decode(msg))
	// Output:
	// {250} true <nil>
	// {0} false <nil>
}
