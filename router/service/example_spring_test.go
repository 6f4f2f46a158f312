package service_test

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/router/service"
)

// A Spring application declares the queue, and its JSON converter finds the class in a header.
func ExampleTopic_spring() {
	msg, err := forSpring.Message(context.Background(), Order{ID: "o-1", Item: "lamp"}) // what Publish sends
	check(err)

	fmt.Println(msg.Metadata.Get("__TypeId__"), string(msg.Payload))
	// Output: com.shop.Order {"id":"o-1","item":"lamp"}
}

var forSpring = service.Topic[Order]{
	Name: "shipped", ConsumerDeclares: true, Type: "com.shop.Order", TypeFrom: "header:__TypeId__",
}
