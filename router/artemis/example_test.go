package artemis_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"log"
	"os"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/service"
)

// A service on Artemis needs only a blank import of this package, and the URL.
func Example() {
	ctx := context.Background()
	db := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{})

	app, err := service.Open(ctx, db, "artemis://stock:secret@localhost:61616", service.Config{
		Name: "stock", Migrate: true,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()
}

// Two nodes, whose certificates are from a private authority.
func ExampleNew() {
	ctx, roots := context.Background(), x509.NewCertPool()
	db := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{})

	b, err := artemis.New("artemis+ssl://stock:secret@mq1:61617,mq2:61617", artemis.Config{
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
