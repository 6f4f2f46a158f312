package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/direct"
	"github.com/sekali-mq/sekali/internal/drain"
	"github.com/sekali-mq/sekali/internal/harness"
	"github.com/sekali-mq/sekali/internal/history"
	"github.com/sekali-mq/sekali/internal/port"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/router"
)

// Run handles messages until ctx ends, and lets running handlers finish. It also relays the outbox, moves dead letters
// to their table, sends the redrives that the CLI hands over, and purges old claims. It returns the errors of [Handle]
// and its siblings before it starts anything. An App runs once.
//
// With Config.Keep, the purge runs at start and every 12 to 24 hours, on the claims of this service's handlers. It also
// deletes the finished calls and closed dead letters of the whole database, after Keep or 30 days, whichever is longer.
//
// An idle instance makes at most 10 round trips a second to its database, however many handlers it has. It makes more
// while messages wait, such as held ones, and on MySQL with autocommit off.
func (a *App) Run(ctx context.Context) error {
	if a.ran.Swap(true) {
		return errors.New("run: this service has been started before: open a new one")
	}
	if err := errors.Join(a.refused...); err != nil {
		return err
	}

	if len(a.routes) == 0 {
		a.relaying.Store(true)
		defer a.relaying.Store(false)
		defer a.watchRelay()()

		group, ctx := errgroup.WithContext(ctx)
		group.Go(func() error { return a.config.Router.Outbox.Relay(ctx, port.Topics(a.broker, a.inbox)) })
		group.Go(func() error {
			if len(a.endpoints) > 0 || a.awaitOnce(ctx) {
				a.retain(ctx)
			}
			return nil
		})

		return secret.Error(group.Wait())
	}

	if err := a.checkNewConsumers(ctx); err != nil {
		return err
	}
	r, err := a.newRouter()
	if err != nil {
		return err
	}
	for _, route := range a.routes {
		if err := route.addTo(r); err != nil {
			return err
		}
	}
	direct.Allow(r) // users cannot reach it; their middleware runs inside the claim
	a.router.Store(r)

	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return r.Run(ctx) })

	select {
	case <-ctx.Done():
	case <-r.Watermill().Running(): // the queues exist now
		for _, queue := range a.allDeadLetterQueues() {
			group.Go(func() error {
				if err := a.collect(ctx, queue); ctx.Err() == nil {
					return fmt.Errorf("run: collect dead letters from %q: %w", queue, err)
				}
				return nil
			})
		}
		group.Go(func() error { a.retain(ctx); return nil })
		group.Go(func() error { a.serveRedrives(ctx); return nil })
	}

	return secret.Error(group.Wait())
}

// watchRelay shows operators a service without handlers, and its stalls, until stop is called.
func (a *App) watchRelay() (stop func()) {
	recorder := history.Of(a.inbox)
	recorder.Watch(a, func() []history.Stall {
		return append(history.Stalled(history.Broker, "", a.broker.Ready()), history.Stalled(history.Relay, "", a.outbox.Ready())...)
	})

	return func() {
		recorder.Unwatch(a)
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		a.inbox.Ended(ctx)
	}
}

// Ready returns nil while the service runs and nothing is paused or stalled, and otherwise what is wrong.
func (a *App) Ready() error {
	if a.relaying.Load() {
		return secret.Error(errors.Join(a.broker.Ready(), a.outbox.Ready()))
	}
	if r := a.router.Load(); r != nil {
		return r.Ready()
	}

	return errors.New("the service is starting or stopping")
}

func (r route) addTo(to *router.Router) (err error) {
	switch {
	case r.batch != nil:
		err = to.HandleBatch(r.topic, r.batch)
	case r.call != nil:
		err = to.HandleCall(r.topic, r.answers, r.callConfig, r.call)
	default:
		err = to.Handle(r.topic, r.single)
	}
	if err != nil {
		return err
	}

	return to.Configure(r.topic, r.config)
}

// deadLetterQueues returns those of the broker. The user's DeadLetterTopic replaces the first one.
func (a *App) deadLetterQueues(queue string) []string {
	queues := a.broker.DeadLetterQueues(queue)
	if name := a.config.Router.Stack.DeadLetterTopic; name != nil {
		return append([]string{name(queue)}, queues[min(1, len(queues)):]...)
	}

	return queues
}

func (a *App) allDeadLetterQueues() (queues []string) {
	for _, r := range a.routes {
		queues = append(queues, a.deadLetterQueues(a.broker.Queue(r.topic))...)
	}
	slices.Sort(queues)

	return slices.Compact(queues)
}

// serveRedrives sends what the CLI records for the queues of this service.
func (a *App) serveRedrives(ctx context.Context) {
	if _, inTest := a.broker.(harness.Broker); inTest { // the test decides what is delivered
		return
	}

	a.letters.Serve(ctx, a.broker, a.queuesOf(a.routes)...)
}

// collect moves dead letters to their table. It always returns why it has ended.
func (a *App) collect(ctx context.Context, queue string) error {
	sub, err := port.DeadLetters(a.broker, 1)
	if err != nil {
		return err
	}
	defer func() { _ = sub.Close() }()

	store := a.letters.Collector(dlq.CollectorConfig{Unstorable: port.Unstorable(a.broker)})
	if err := drain.Run(ctx, sub, queue, drain.Config{Store: store}); err != nil {
		return err
	}

	return errors.New("the subscription has ended, the log has the cause")
}
