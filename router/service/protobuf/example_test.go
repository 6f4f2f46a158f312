package protobuf_test

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/protobuf"
)

type Order struct {
	ID string `json:"id"`
}

// Each topic has the codec of its producer.
func Example() {
	var (
		placed  = service.Topic[Order]{Name: "orders.placed"} // JSON
		paid    = service.Topic[Order]{Name: "orders.paid", Codec: service.JSONAt[Order]("/message")}
		shipped = service.Topic[Order]{Name: "orders.shipped", Codec: service.CloudEvents[Order]{Source: "/shop"}}
		priced  = service.Topic[*structpb.Struct]{Name: "orders.priced", Codec: protobuf.Codec[*structpb.Struct]{}}
	)

	shipped.EventID = func(o Order) string { return "shipped-" + o.ID }
	for _, topic := range []service.Topic[Order]{placed, paid, shipped} {
		msg, err := topic.Message(context.Background(), Order{ID: "7"})
		if err != nil {
			panic(err)
		}
		fmt.Printf("%s\n", msg.Payload)
	}
	fmt.Println(priced.Codec.ContentType())

	// Output:
	// {"id":"7"}
	// {"message":{"id":"7"}}
	// {"data":{"id":"7"},"datacontenttype":"application/json","id":"shipped-7","source":"/shop","specversion":"1.0","type":"orders.shipped"}
	// application/x-protobuf; messageType=google.protobuf.Struct
}
