package middleware

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// Attach makes the handlers of a router idempotent. Call it right after message.NewRouter, add the result's Middleware after
// Retry and PoisonQueue, and run the router as usual. Close the result when the router's Run has returned.
//
// The handlers write through [service.App.DB], and publish through [service.App.Publisher]. The router's Run also relays the
// outbox, runs stored retries and redrives, and purges old claims. ctx limits only Attach itself.
//
// Run returns an error if a handler could lose or double an effect, see [service.Watermill]. Once the router is running,
// Watermill lets it return only nil. So if the service fails later, Run goes on waiting, while [service.App.Ready] and
// "sekali status" report the failure. To end the process then, wait for [service.App.Wait] after the router's Running.
func Attach(ctx context.Context, router *message.Router, db inbox.Database, c service.Config) (*service.App, error) {
	if router == nil {
		return nil, errors.New("attach: the router is nil: pass the result of message.NewRouter")
	}

	app, err := service.Open(ctx, db, service.Watermill, c)
	if err != nil {
		return nil, err
	}
	if err := private.Of(app).Attach(ctx, router); err != nil {
		return nil, fmt.Errorf("attach: %w", errors.Join(err, app.Close()))
	}

	return app, nil
}
