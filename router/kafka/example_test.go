package kafka_test

import (
	"context"
	"log"
	"os"

	_ "github.com/lib/pq"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/service"
)

// A service on Kafka needs only a blank import of this package, and the URL. This one copies a compacted topic.
func Example() {
	type Product struct{ ID, Name string }
	ctx := context.Background()
	db := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{})

	app, err := service.Open(ctx, db, "kafka://kafka1:9092,kafka2:9092?start=oldest", service.Config{
		Name: "stock", Migrate: true,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()

	catalog := service.Topic[Product]{Name: "catalog", RecordKey: func(p Product) string { return p.ID }}

	service.Handle(app, service.Topic[Product]{Name: "products"}, func(ctx context.Context, p Product) error {
		if id, ok := service.Tombstone(ctx); ok {
			return catalog.PublishTombstone(ctx, app, Product{ID: id})
		}
		return catalog.Publish(ctx, app, p)
	}, service.Options{Tombstones: true})
}

// A login with an OAuth token, which another process renews.
func ExampleNew() {
	ctx := context.Background()
	db := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{})

	login := oauth.Oauth(func(context.Context) (oauth.Auth, error) {
		token, err := os.ReadFile("/var/run/kafka/token")
		return oauth.Auth{Token: string(token)}, err
	})
	b, err := kafka.New("kafka+ssl://kafka1:9093?start=oldest", kafka.Config{
		Service: "stock", ClientOptions: []kgo.Opt{kgo.SASL(login)},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer func() { _ = b.Close() }()

	app, err := service.OpenOn(ctx, db, b, service.Config{Name: "stock"})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()
}
