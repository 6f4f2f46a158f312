package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/mill"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// Watermill in place of the broker's URL runs a service on the subscribers and publishers of a Watermill application, see
// [App.NewRouter] and docs/guides/watermill.md. Retries and dead letters wait in the database. Concurrency defaults to 1.
const Watermill = mill.Name

// HandlerConfig configures one handler of [App.NewRouter], in Config.Handlers. The zero value works.
type HandlerConfig struct {
	Options

	// Consumer is the name of the handler's claims. Set it after a rename, and for handlers that compete for the messages
	// of one queue; the other settings of one such handler apply to all. Defaults to the handler's name.
	Consumer string
	// Call makes the handler a request to another service, as [HandleCall] does. The messages that it returns or publishes
	// commit with its result. Defaults to nil: it runs in a transaction.
	Call *CallConfig
}

var errNoHost = errors.New("the service has a broker of its own: pass service.Watermill to Open")

// NewRouter takes the place of message.NewRouter. Add handlers, middleware, plugins and CQRS processors as usual, and
// then call [App.Run] in place of the router's Run. Each handler runs with its middleware in the transaction of its claim.
// The messages that it returns go through the outbox to its publisher. The router's Close stops the service.
//
// A handler's name is stored with its claims. Of all instances, only one handles a message, so a handler that fills a
// cache or feeds browsers belongs on another router.
func (a *App) NewRouter(c message.RouterConfig, logger watermill.LoggerAdapter) (*message.Router, error) {
	switch {
	case a.transport.Host == nil:
		return nil, fmt.Errorf("new router: %w", errNoHost)
	case a.life.Load() != nil:
		return nil, errors.New("new router: Run was called already: add the router and its handlers before")
	}

	r, err := a.transport.Host.NewRouter(c, logger)
	if err != nil {
		return nil, fmt.Errorf("new router: %w", err)
	}
	a.config.Router.CloseTimeout = cmp.Or(a.config.Router.CloseTimeout, c.CloseTimeout)

	return r, nil
}

// Publisher puts the outbox before p, for buses and for handlers that publish themselves. It needs [Watermill]. name is
// stored with unsent messages, so keep it the same in all releases. [App.Close] closes p.
//
// A message with the context of a handler or of [App.InTx] is sent after the commit. Outside of these, a message with
// [AllowPool] in its context is sent at once. Any other is refused: if it came from a handler, each attempt would send one.
//
// [App.Run] reports wrong arguments. Publisher panics if Run was called already.
func (a *App) Publisher(name string, p message.Publisher) message.Publisher {
	if a.life.Load() != nil {
		panic(fmt.Sprintf("publisher %q: Run was called already: add all publishers before", name))
	}
	if a.transport.Host == nil {
		a.refused = append(a.refused, fmt.Errorf("publisher %q: %w", name, errNoHost))
		return a.outbox
	}

	outboxed, err := a.transport.Host.Publishers.Add(name, p)
	a.refused = append(a.refused, err)

	return outboxed
}

func (a *App) hostsRouter() bool { return a.transport.Host != nil && a.transport.Host.HasRouter() }

// processorQueues returns the queues whose handlers are CQRS processors.
func (a *App) processorQueues() (queues []string) {
	for _, r := range a.routes {
		if a.hostsRouter() && a.transport.Host.HasProcessor(r.Topic) {
			queues = append(queues, a.broker.Queue(r.Topic))
		}
	}

	return queues
}

// startHost starts the application's router, and adds a route for each of its consumers.
func (a *App) startHost(ctx context.Context, l *lifetime) error {
	configs := a.config.Handlers
	consumers, err := a.transport.Host.Start(ctx, mill.StartConfig{
		ConsumerOf: func(handler string) string { return cmp.Or(configs[handler].Consumer, handler) },
		Closed:     func() { l.stop(nil) },
	})
	if err != nil {
		return err
	}

	errs := []error{a.transport.CheckHost(ctx)}
	var names []string
	for _, c := range consumers {
		for _, h := range c.Handlers {
			names = append(names, h.Name)
		}
		errs = append(errs, a.addConsumer(c))
	}
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		if !slices.Contains(names, name) {
			errs = append(errs, fmt.Errorf("Handlers has %q, but the router's handlers are %q: correct the name", name, names))
		}
	}

	for _, name := range slices.Sorted(maps.Keys(a.declared)) {
		if a.transport.Host.Consumer(name) == nil {
			errs = append(errs, fmt.Errorf("DeclareTypes names %q, but the router's handlers are %q: correct the name", name, names))
		}
	}

	return errors.Join(errs...)
}

// configOf returns the settings of a consumer. Only one of its handlers may have any, because funcs cannot be compared.
func (a *App) configOf(c *mill.Consumer) (HandlerConfig, error) {
	var found HandlerConfig
	var owner string
	for _, h := range c.Handlers {
		config := a.config.Handlers[h.Name]
		if config == (HandlerConfig{Consumer: config.Consumer}) {
			continue
		}
		if owner != "" {
			return found, fmt.Errorf("handlers %q and %q share the consumer %q, and so its settings: "+
				"set Options and Call for only one of them", owner, h.Name, c.Name)
		}
		found = config
		owner = h.Name
	}

	return found, nil
}

func (a *App) addConsumer(c *mill.Consumer) error {
	config, err := a.configOf(c)
	if err != nil {
		return err
	}

	r := a.singleRoute(c.Name)
	if config.Call != nil {
		r = a.callRoute(c.Name, *config.Call)
		r.PublishAnswer = c.PublishAnswer
	}

	r.queue.watermillTopics = c.Topics()
	r.queue.declared = a.declared[c.Name]

	run := func(ctx context.Context, msgs []*message.Message) error {
		began, err := c.Handle(ctx, msgs[0])
		if err != nil && !began && config.Call != nil {
			return calls.NotMade(err)
		}
		return err
	}

	return addHandler(a, Topic[[]byte]{Name: c.Name}, config.Options, false, r, run)
}
