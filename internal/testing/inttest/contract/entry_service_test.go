package contract

import (
	"context"
	"database/sql"
	"net/http"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/service"
)

// entry puts the program's handlers behind one of Sekali's entry points. It runs in the instance's process.
type entry func(ctx context.Context, p *program) (application, error)

// application is what the program needs of an entry point.
type application struct {
	db   *sql.DB // joins the transaction of its context
	emit emitter
	web  http.Handler // answers at least /sekali/ready
	// attached is nil unless the program runs a router of its own in place of the service.
	attached *message.Router
}

// emitter publishes a job as an event, in the transaction of its context.
type emitter func(ctx context.Context, topic service.Topic[job], j job) error

func serviceAtURL(ctx context.Context, p *program) (application, error) {
	c := p.serviceConfig()
	c.PubSub = p.PubSub

	return p.open(ctx, c)
}

func (p *program) open(ctx context.Context, c service.Config) (application, error) {
	app, err := service.Open(ctx, p.database(), p.Address, c)
	if err != nil {
		return application{}, err
	}

	return p.asService(app), nil
}

// serviceOn is for a transport that has no URL.
func serviceOn(connect func(address, service string) (broker.Broker, error)) entry {
	return func(ctx context.Context, p *program) (application, error) {
		b, err := connect(p.Address, p.Service)
		if err != nil {
			return application{}, err
		}

		return p.openOn(ctx, b)
	}
}

func (p *program) openOn(ctx context.Context, b broker.Broker) (application, error) {
	p.closers = append(p.closers, b)

	app, err := service.OpenOn(ctx, p.database(), b, p.serviceConfig())
	if err != nil {
		return application{}, err
	}

	return p.asService(app), nil
}

func (p *program) serviceConfig() service.Config { return p.withKeepSent(p.usualConfig()) }

func (p *program) usualConfig() service.Config {
	if p.Bare {
		return p.bareConfig()
	}

	return service.Config{
		Name: p.Service, Concurrency: p.Concurrency, Migrate: true, Keep: 30 * service.Day, Propagate: []string{"Tenant"},
		Router: p.routerConfig(), Hooks: p.hooks(), Outbox: p.outboxConfig(),
	}
}

func (p *program) asService(app *service.App) application {
	a := p.adopt(app)
	if p.Task == nil { // the shutdown of handlers would give the relay time
		handlersOf[p.Service](p)
	}

	return a
}

// adopt makes app the program's service, without handlers.
func (p *program) adopt(app *service.App) application {
	p.app = app
	p.closers = append(p.closers, app)

	return application{
		db:  app.DB(),
		web: app.Handler(console.For(app, func(*http.Request) (string, error) { return "ada", nil })),
		emit: func(ctx context.Context, topic service.Topic[job], j job) error {
			topic.Name = p.Prefix + topic.Name
			return topic.Publish(ctx, app, j)
		},
	}
}
