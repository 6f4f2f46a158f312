// Package servicelink is what a service.App shares with its web console, and with middleware.Attach.
//
// The service and the console do not import each other. A service without a console should not link the console's templates and the operators'
// rules, and a console without a service should not link a broker's client. So the App embeds a private link to its [Parts],
// and console.For follows that link.
package servicelink

import (
	"context"
	"io"
	"log/slog"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/order"
)

// App is a *service.App, or a type that embeds one.
type App = private.Linked[*Parts]

// Parts are the tables and the broker of an open service. The exported fields do not change after service.Open.
type Parts struct {
	Letters *dlq.Letters
	Outbox  Outbox
	Calls   *calls.Ledger
	Order   *order.Store
	Broker  broker.Broker
	Logger  *slog.Logger
	// Attach lets a router's Run run the service, with the values of ctx.
	Attach func(ctx context.Context, r *message.Router) error

	mu      sync.Mutex
	console io.Closer // nil until the first call of Console
	closed  bool
}

// Outbox is an *outbox.Outbox. Importing that package would link SQL drivers into every program that has a console.
type Outbox interface {
	Unsent(ctx context.Context, key string) ([]letter.Unsent, error)
}

// Console returns the service's only console, which the first call opens. After Close, the console is closed, too.
func (p *Parts) Console(open func(*Parts) io.Closer) io.Closer {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.console != nil {
		return p.console
	}

	p.console = open(p)
	if p.closed {
		_ = p.console.Close() // it has begun nothing that could fail to end
	}

	return p.console
}

// Close closes the console, if the service has one. The service closes the other parts afterwards.
func (p *Parts) Close() error {
	p.mu.Lock()
	p.closed = true
	console := p.console
	p.mu.Unlock()

	if console == nil {
		return nil
	}

	return console.Close()
}
