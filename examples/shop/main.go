// Shop is an orders API with stock, payment and mail, on package service alone.
//
//	go run -C examples/shop .
//
// It needs no server, and prints a request to try. The [tutorial] goes on from there. These variables replace its stand-ins:
//
//	DATABASE_URL      PostgreSQL; the default is the SQLite file shop.db in the working directory
//	BROKER_URL        RabbitMQ (amqp://) or ActiveMQ (stomp://); the default is AMQP_URL, or else service.InProcess
//	PAYMENTS_URL      the payment provider; the default is the one of package fake
//	SMTP_ADDRESS      the mail server; likewise
//	TRACE_FILE        where spans are appended as JSON; by default they are dropped
//	LISTEN            the address of the API and the web console; the default is 127.0.0.1:8080
//	CONSOLE_PASSWORD  that of the user "operator"; by default a random one is printed, or, beyond loopback, the console is off
//	PAY_WITHIN        how long an order waits for its payment; the default is 15m
//
// The database remembers the queue of each handler, so delete shop.db* when you change the broker.
//
// [tutorial]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/tutorial.md
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
	"golang.org/x/sync/errgroup"

	"github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice"
	"github.com/sekali-mq/sekali/router/service"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	listener, err := net.Listen("tcp", cmp.Or(os.Getenv("LISTEN"), "127.0.0.1:8080"))
	if err != nil {
		log.Fatalf("%v: set LISTEN to a free address", err)
	}
	if err := run(ctx, listener); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, listener net.Listener) (err error) {
	env, err := connect()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, env.close()) }()

	broker := cmp.Or(os.Getenv("BROKER_URL"), os.Getenv("AMQP_URL"), service.InProcess)
	app, err := service.Open(ctx, chooseStore(), broker, otelservice.Instrument(env.telemetry, config()))
	if err != nil {
		return err
	}
	defer app.Close()

	if _, err := app.DB().ExecContext(service.AllowPool(ctx), schema); err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.Handle("/", otelhttp.NewHandler(newShop(app, env.settings).routes(), "api"))
	mux.Handle("/sekali/ready", app.Handler(nil)) // the probe needs no login
	mux.Handle("/sekali/", guardedConsole(app, listener.Addr()))
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}

	fmt.Printf(`Send this twice. It makes one order, one charge and one mail:

  curl -i http://%s/orders -H 'Tenant: acme' -H 'Idempotency-Key: first' \
    -d '{"item":"lamp","quantity":2,"email":"a@example.com"}'

`, listener.Addr())

	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return app.Run(ctx) })
	group.Go(func() error {
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			return err
		}
		return nil
	})
	group.Go(func() error {
		<-ctx.Done()
		limited, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		return server.Shutdown(limited)
	})

	return group.Wait()
}
