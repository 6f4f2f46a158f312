package activemq_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"log"
	"os"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/service"
)

// A service on ActiveMQ needs only the URL.
func Example() {
	ctx := context.Background()
	db := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{})

	app, err := service.Open(ctx, db, "stomp://stock:secret@localhost:61613", service.Config{Name: "stock", Migrate: true})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()

	service.Handle(app, service.Topic[order]{Name: "orders"}, func(ctx context.Context, o order) error {
		_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item)
		return err
	}, service.Options{})

	if err := app.Run(ctx); err != nil {
		log.Fatal(err)
	}
}

// Two nodes, whose certificates are of a private authority.
func ExampleNew() {
	ctx, roots := context.Background(), x509.NewCertPool()
	db := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{})

	b, err := activemq.New("stomp+ssl://stock:secret@mq1:61614,mq2:61614", activemq.Config{
		Service: "stock", PubSub: true, TLS: &tls.Config{RootCAs: roots},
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

type order struct {
	Item string `json:"item"`
	N    int64  `json:"n"`
}
