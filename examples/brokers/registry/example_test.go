//go:build long

package registry_test

import (
	"context"
	"log"
	"os"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/sekali-mq/sekali/examples/brokers/registry"
	"github.com/sekali-mq/sekali/router/service"
)

type Order struct {
	ID    string `avro:"id"    json:"id"`
	Cents int64  `avro:"cents" json:"cents"`
}

const orderSchema = `{"type": "record", "name": "shop.Order", "fields": [
	{"name": "id", "type": "string"}, {"name": "cents", "type": "long"}]}`

func Example() {
	var app *service.App // from service.Open
	book := func(context.Context, Order) error { return nil }

	client, err := sr.NewClient(sr.URLs(os.Getenv("REGISTRY_URL")))
	if err != nil {
		log.Fatal(err)
	}
	codec := registry.Avro[Order](client, avro.MustParse(orderSchema))

	orders := service.Topic[Order]{Name: "orders", Codec: codec}
	service.Handle(app, orders, book, service.Options{
		KeyFunc:     orders.KeyBy("id", func(o Order) string { return o.ID }),
		Fingerprint: orders.FingerprintBy(func(o Order) any { return []any{o.ID, o.Cents} }),
	})
}
