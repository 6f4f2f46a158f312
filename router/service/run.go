package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/router/internal/engine"
	"github.com/sekali-mq/sekali/router/internal/unread"
)

// run does the work of the service until ctx ends.
func (a *App) run(ctx context.Context, l *lifetime) error {
	if err := cmp.Or(errors.Join(a.refused...), errors.Join(a.checkOverlaps(), a.checkUnbind())); err != nil {
		return err
	}
	work := jobs.NewRunner(ctx)
	ctx = work.Context()

	known, err := a.readRegistryAtStart(ctx)
	if err != nil {
		return err
	}
	if host := a.transport.Host; host != nil {
		defer l.shutdown.Finish("the application's subscribers", host.Stop)
		if err := a.startHost(work, l, known); err != nil {
			return fmt.Errorf("run: %w", err)
		}
		a.noteTakeovers(ctx, known)
	}
	if a.losses != nil {
		work.Repeat(jobs.Job{Kind: jobs.FailoverCheck, Step: a.losses.Step})
	}
	if len(a.routes) == 0 && !a.hostsRouter() {
		outboxlink.Of(a.outbox).Written.Store(nil)
		return a.recordExit(l, a.relayOnly(work, l))
	}

	if err := a.prepareRoutes(ctx, known, a.routes); err != nil {
		return err
	}
	e, err := a.builtEngine()
	if err != nil {
		return err
	}
	for _, r := range a.routes {
		if err := e.Add(a.consumerOf(r, known)); err != nil {
			return err
		}
	}

	a.registerRelease(ctx)
	a.publishRoutes()
	a.engine.Store(e)
	work.Fail(e.Run(ctx, engine.Options{
		Patience:     l.patience,
		Shutdown:     l.shutdown,
		Collectors:   func() []engine.Collector { return a.collectors(a.routes) },
		CollectFirst: a.transport.CollectFirst,
		Registered:   a.registered,
		Subscribed: func(ctx context.Context) {
			work.Fail(a.checkOwnQueues(ctx, a.routes)) // again, for an instance that has started at the same moment
			a.reportRisks(ctx)
			a.startJobs(work)
		},
		Started:       func(ctx context.Context, queues string) { a.started(ctx, l, queues) },
		Joinable:      a.hostsRouter(),
		NoCrashCount:  a.transport.NoCrashCount,
		RelayDelivers: a.transport.RelayDelivers,
	}))

	return a.recordExit(l, work.Stop(l.shutdown))
}

// prepareRoutes checks the routes that are about to start, and sets up their lanes. They are among a.routes.
func (a *App) prepareRoutes(ctx context.Context, known registry, routes []route) error {
	if err := a.setLanes(routes); err != nil {
		return err
	}
	if err := a.checkSplitLanes(); err != nil {
		return err
	}
	if err := a.holdLanes(ctx, routes); err != nil {
		return err
	}

	return a.checkNewConsumers(ctx, known)
}

// registered is the last step of the start before the consumers subscribe.
func (a *App) registered(ctx context.Context) error {
	if !a.hostsRouter() {
		return a.recordBindings(ctx)
	}

	return a.openHost(ctx, a.routes)
}

// publishRoutes shows the jobs the routes, and sizes the pool for them.
func (a *App) publishRoutes() {
	a.running.Store(new(slices.Clone(a.routes)))
	a.sizePool()
}

// runningRoutes returns the routes for code that runs beside the start.
func (a *App) runningRoutes() []route {
	if routes := a.running.Load(); routes != nil {
		return *routes
	}

	return a.routes
}

// consumerOf completes a route's consumer with what is known only at the start.
func (a *App) consumerOf(r route, known registry) engine.Consumer {
	c := r.Consumer
	c.FingerprintSetting = a.fingerprintSetting(r.queue)
	if !a.transport.NoReleases {
		c.Dispatcher = a.dispatcherOf(r.queue)
	}
	if a.hostsRouter() {
		a.completeHosted(&c, known)
	}
	a.checkEchoesOf(r)

	return c
}

// reportRisks names what this release can lose or strand, although it runs.
func (a *App) reportRisks(ctx context.Context) {
	a.reportStranded(ctx)
	a.reportEarlyEvents(ctx)
	a.reportForeignLetters(ctx)
}

// startJobs starts the jobs that need the handlers' queues.
func (a *App) startJobs(work *jobs.Runner) {
	a.retain(work)
	a.keepTakeovers(work)
	a.unbind(work)
	a.startJobsOf(work, slices.Clone(a.routes))
}

// startJobsOf starts the jobs that serve the queues of routes.
func (a *App) startJobsOf(work *jobs.Runner, routes []route) {
	if len(routes) == 0 {
		return
	}

	a.openLanes(work, routes)
	a.followOldLetters(work, routes)
	if !a.transport.NoRedrives {
		work.Go(jobs.Redrives.Name, func(ctx context.Context) error {
			private.Of(a.letters).Serve(ctx, a.broker, a.link.Environment, a.queuesOf(routes)...)
			return nil
		})
	}
}

func (a *App) heartbeats() []jobs.Heartbeat { return []jobs.Heartbeat{inboxlink.Of(a.inbox).History} }

// recordExit shows operators why the service has ended by itself, and returns err.
func (a *App) recordExit(l *lifetime, err error) error {
	if err != nil && !closed(l.stopping) {
		inboxlink.Of(a.inbox).History.RecordExit(err)
	}

	return err
}

// relayOnly runs a service without handlers.
func (a *App) relayOnly(work *jobs.Runner, l *lifetime) error {
	stopWatchingRelay := a.watchRelay()
	heartbeat := make(chan struct{})
	go func() { // at once, because a rolling deploy may soon end the other instances
		defer close(heartbeat)
		inboxlink.Of(a.inbox).Heartbeat()
	}()
	stopWatchingQueues := unread.Watch(work.Context(), a.outbox, a.broker, a.inbox)

	work.Go("the relay", a.relay)
	work.Go(jobs.Purge.Name, func(ctx context.Context) error {
		if len(a.endpoints) > 0 || a.awaitOnce(ctx) {
			a.retain(work)
		}
		return nil
	})
	work.Go("the start", func(ctx context.Context) error {
		if err := l.patience.Do(ctx, engine.Step{Broker: a.broker}); err != nil && ctx.Err() == nil {
			return fmt.Errorf("run: %w", err)
		}

		select {
		case <-heartbeat:
		case <-ctx.Done():
		}
		if ctx.Err() == nil {
			a.started(ctx, l, "")
		}
		return nil
	})

	err := work.Wait(l.shutdown)
	l.shutdown.Finish("the last heartbeat", func() {
		stopWatchingQueues()
		stopWatchingRelay()
	})

	return err
}

// watchRelay shows operators a service without handlers, and its stalls, until stop is called.
func (a *App) watchRelay() (stop func()) {
	recorder := inboxlink.Of(a.inbox).History
	recorder.Watch(a, func() []history.Stall {
		return append(history.Stalled(history.Broker, "", port.Stall(a.broker)), history.Stalled(history.Relay, "", a.outbox.Ready())...)
	})

	return func() {
		recorder.Unwatch(a)
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		a.inbox.Ended(ctx)
	}
}

// deadLetterQueues returns those of the broker. The user's DeadLetterTopic replaces the first one.
func (a *App) deadLetterQueues(queue string) []string {
	queues := a.broker.DeadLetterQueues(queue)
	if name := a.config.Router.Stack.DeadLetterTopic; name != nil {
		return append([]string{name(queue)}, queues[min(1, len(queues)):]...)
	}

	return queues
}

func (a *App) deadLetterQueuesOf(routes []route) (queues []string) {
	for _, r := range routes {
		queues = append(queues, a.deadLetterQueues(a.broker.Queue(r.Topic))...)
	}
	slices.Sort(queues)

	return slices.Compact(queues)
}

// selectorOf returns the Selector that tells this service's letters from others in a dead letter queue, or "".
func (a *App) selectorOf(deadLetterQueue string) string {
	for _, r := range a.routes {
		if r.Config.Selector != "" && slices.Contains(a.broker.DeadLetterQueues(a.broker.Queue(r.Topic)), deadLetterQueue) {
			return r.Config.Selector
		}
	}

	return ""
}

// collectors returns one for each dead letter queue of routes.
func (a *App) collectors(routes []route) (all []engine.Collector) {
	for _, queue := range a.deadLetterQueuesOf(routes) {
		store := letter.CollectorOf(a.letters)(letter.Collecting{
			Unstorable: port.Unstorable(a.broker), Unregistered: a.onForeignLetter(queue), Concurrent: true,
		})
		all = append(all, engine.Collector{Queue: queue, Selector: a.selectorOf(queue), Store: store})
	}

	return all
}
