package console

import (
	"errors"
	"io"
	"net/http"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/servicelink"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/order"
)

// For returns the console of a *service.App. Pass it to App.Handler, which adds the readiness probe:
//
//	mux.Handle("/sekali/", app.Handler(console.For(app, authorize)))
//
// authorize is as in [Config.Authorize]. If it is nil, the console refuses every request, and only provides the health
// metrics, as in sekaliprom.Health(console.For(app, nil)).
//
// An App has one console, which App.Close closes. Each call returns that console with another login.
func For(app servicelink.App, authorize func(*http.Request) (operator string, err error)) *Handler {
	shared, _ := private.Of(app).Console(openOn).(*Handler) // only this function opens one

	own := *shared
	if authorize != nil {
		own.config.Authorize = authorize
	}

	return &own
}

func openOn(service *servicelink.Parts) io.Closer {
	return newHandler(service.Letters, Config{
		Authorize: refuseAll,
		Broker:    port.DepthsOf(service.Broker),
		Publisher: port.Queues(service.Broker),
		Calls:     []*calls.Ledger{service.Calls},
		Outboxes:  []Outbox{service.Outbox},
		Order:     []*order.Store{service.Order},
		Logger:    service.Logger,
	})
}

func refuseAll(*http.Request) (string, error) { return "", errors.New("the console has no login") }
