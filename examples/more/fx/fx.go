// Package fxshop lets go.uber.org/fx start and stop a service.
package fxshop

import (
	"context"
	"database/sql"

	"go.uber.org/fx"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// BrokerURL is the URL of RabbitMQ or ActiveMQ.
type BrokerURL string

// Order is the body of a message.
type Order struct{ ID string }

var placed = service.Topic[Order]{Name: "orders.placed"}

// Module needs a *sql.DB and a BrokerURL. fx calls every Invoke before the first hook, so Start has all handlers.
var Module = fx.Module("shop", fx.Provide(newService), fx.Invoke(addHandlers))

func newService(lc fx.Lifecycle, exit fx.Shutdowner, db *sql.DB, broker BrokerURL) (*service.App, error) {
	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day}
	app, err := service.Open(context.Background(), pginbox.Database(db, pginbox.Config{}), string(broker), config)
	if err != nil {
		return nil, err
	}

	lc.Append(fx.StopHook(app.Close))
	lc.Append(fx.StartStopHook(app.Start, app.Stop))
	lc.Append(fx.StartHook(func() {
		go func() {
			if app.Wait() != nil { // the service has ended by itself, and has logged why
				_ = exit.Shutdown(fx.ExitCode(1))
			}
		}()
	}))
	return app, nil
}

func addHandlers(app *service.App) {
	service.Handle(app, placed, func(ctx context.Context, o Order) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO orders VALUES ($1)", o.ID)
		return err
	}, service.Options{Key: "json:/ID"})
}
