package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/internal/engine"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// attach implements servicelink.Parts.Attach.
func (a *App) attach(ctx context.Context, r *message.Router) error {
	values := context.WithoutCancel(ctx) // the context of the router's Run ends the service
	if err := a.transport.Host.Attach(r, func() error { return a.Run(values) }); err != nil {
		return err
	}
	a.config.Router.CloseTimeout = cmp.Or(a.config.Router.CloseTimeout, watermillcheck.CloseTimeout(r))

	return nil
}

// startHost starts the application's router, and adds a route for each of its consumers.
func (a *App) startHost(work *jobs.Runner, l *lifetime, known registry) error {
	ctx := work.Context()
	handlers, err := a.transport.Host.Start(ctx, mill.Events{
		Added: func(h *mill.Handler) error { return a.startLater(work, h) },
		Closed: func(cause error) {
			if cause != nil {
				work.Fail(fmt.Errorf("run: %w", cause))
				return
			}
			l.stop(nil)
		},
	})
	if err != nil {
		return err
	}

	return errors.Join(a.addHandlers(ctx, known, handlers), a.checkNames(handlers))
}

// addHandlers checks handlers of the router, and adds the routes of their consumers.
func (a *App) addHandlers(ctx context.Context, known registry, handlers []*mill.Handler) error {
	a.takeOverByTopic(ctx, known, handlers)
	consumers, err := a.transport.Host.Add(handlers, a.config.roleOf)
	if err != nil {
		return err
	}

	errs := []error{a.transport.CheckHost(ctx)}
	for _, c := range consumers {
		a.routes = slices.DeleteFunc(a.routes, func(r route) bool { return r.Topic == c.Name && r.queue.watermillTopics != nil })
		errs = append(errs, a.checkEventGroups(c), a.addConsumer(c))
	}

	return errors.Join(errs...)
}

func (c Config) roleOf(handler string) mill.Role {
	h := c.Handlers[handler]
	return mill.Role{Consumer: cmp.Or(h.Consumer, handler), EveryInstance: h.EveryInstance}
}

// checkNames refuses settings that would reach no handler.
func (a *App) checkNames(handlers []*mill.Handler) error {
	const fix = "correct the name; if RunHandlers adds that handler later, add the name to Config.Alongside"

	var names []string
	for _, h := range handlers {
		names = append(names, h.Name)
	}
	comesLater := func(name string) bool { return slices.Contains(a.config.Alongside, name) }

	var errs []error
	for _, name := range slices.Sorted(maps.Keys(a.config.Handlers)) {
		h := a.config.Handlers[name]
		if !slices.Contains(names, name) && !comesLater(name) {
			errs = append(errs, fmt.Errorf("Handlers has %q, but the router's handlers are %q: %s", name, names, fix))
		}
		if h.EveryInstance && h != (HandlerConfig{EveryInstance: true}) {
			errs = append(errs, fmt.Errorf("handler %q has EveryInstance, so it has no claim: remove its other settings", name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(a.declared)) {
		if a.transport.Host.Consumer(name) == nil && !comesLater(name) {
			errs = append(errs, fmt.Errorf("DeclareTypes names %q, but the router's handlers are %q: %s", name, names, fix))
		}
	}

	return errors.Join(errs...)
}

// openHost is the last step before registered routes subscribe.
func (a *App) openHost(ctx context.Context, routes []route) error {
	if err := a.checkOwnQueues(ctx, routes); err != nil {
		return err
	}

	return a.transport.Host.Open(ctx)
}

// startLater takes a handler that RunHandlers starts in a running service through the steps of the start.
func (a *App) startLater(work *jobs.Runner, h *mill.Handler) error {
	host := a.transport.Host
	before := slices.Clone(a.routes)

	a.pendingConsumers = nil
	for _, name := range host.HandlerNames() {
		a.pendingConsumers = append(a.pendingConsumers, a.config.roleOf(name).Consumer)
	}

	err := a.join(work, h)
	if err != nil {
		host.Remove(h)
		a.routes = before
	}
	a.publishRoutes()

	return err
}

func (a *App) join(work *jobs.Runner, h *mill.Handler) error {
	ctx := work.Context()
	known, err := a.readRegistryAtStart(ctx)
	if err != nil {
		return err
	}
	name := a.config.roleOf(h.Name).Consumer
	hadJobs := slices.ContainsFunc(a.routes, func(r route) bool { return r.Topic == name }) // it was stopped, and starts again

	if err := a.addHandlers(ctx, known, []*mill.Handler{h}); err != nil {
		return err
	}
	if a.transport.Host.RunsEverywhere(h) {
		return a.openHost(ctx, nil)
	}

	added := a.routes[len(a.routes)-1:]
	if err := a.prepareRoutes(ctx, known, added); err != nil {
		return err
	}

	needJobs := slices.Clone(added)
	if hadJobs {
		needJobs = nil
	}
	a.registerRelease(ctx)
	registered := func(ctx context.Context) error { return a.openHost(ctx, added) }
	if err := a.engine.Load().Join(a.consumerOf(added[0], known), registered, a.collectors(needJobs)); err != nil {
		return err
	}
	a.reportMoves(ctx)
	a.startJobsOf(work, needJobs)

	return nil
}

// completeHosted adds what the engine must know of a consumer of the application's router.
func (a *App) completeHosted(c *engine.Consumer, known registry) {
	hosted := a.transport.Host.Consumer(c.Topic)
	c.Guarded = true
	c.Processor = hosted.HasProcessor()
	c.IsStopping = hosted.IsStopping
	if hosted.HasOutside() {
		c.Outside = hosted.Outside
	}

	a.acceptOldMiddleware(c, hosted, known)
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

	config.OnFailure, err = config.OnFailure.inRouter(c)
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
	isProcessor := c.HasProcessor()
	if isProcessor && r.queue.declared == nil {
		r.queue.build = buildDigest()
	}

	run := func(ctx context.Context, msgs []*message.Message) error {
		began, err := c.Handle(ctx, msgs[0])
		if err != nil && began && isProcessor {
			err = r.queue.declared.checkSkip(msgs[0], err)
			err = r.queue.declared.checkUnknown(msgs[0], err)
			if undecodable := r.queue.declared.asUndecodable(msgs[0], err); undecodable != nil {
				err = undecodable
				began = false
			}
		}
		if err != nil && !began && config.Call != nil {
			return calls.NotMade(err)
		}
		return err
	}

	return addHandler(a, Topic[[]byte]{Name: c.Name}, config.Options, false, r, run)
}
