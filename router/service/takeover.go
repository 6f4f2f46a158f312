package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// A service names each consumer after its queue, or after its Watermill handler. A hand-wired program, with its own router or
// consume loop, could choose any name. A service that replaces it must find the claims under that name, or it would run
// duplicates. So a handler without a consumer of its own name takes over the one that has read its queue. No claim moves, and
// the old instances can run beside the new ones. The registration refuses another key rule, as it does for every consumer.

// consumerName returns the name of a route's claims.
func (a *App) consumerName(r route) string {
	return cmp.Or(r.Name, a.config.Router.Stack.Consumer, a.broker.Queue(r.Topic))
}

// knowsName reports whether a consumer has that name, or has had it.
func (r registry) knowsName(name string) bool {
	return slices.ContainsFunc(r.consumers, func(c inbox.Consumer) bool {
		return c.Name == name || slices.Contains(c.FormerNames, name)
	})
}

// mayTakeOver reports whether a consumer belongs to this service, and the user has not declared that it runs elsewhere or has ended.
func (a *App) mayTakeOver(known registry, c inbox.Consumer) bool {
	return c.Service == a.config.Name && !known.retired.Has(c.Name) && !slices.Contains(a.config.Alongside, c.Name)
}

// takeOverByQueue names the consumers of typed handlers.
func (a *App) takeOverByQueue(ctx context.Context, known registry) error {
	var errs []error
	for i, r := range a.routes {
		queue := a.broker.Queue(r.Topic)
		if known.knowsName(queue) {
			continue
		}

		registered := wire.QueueOn(a.broker.Name(), queue).String()
		var names []string
		for _, c := range known.consumers {
			if c.Queue == registered && a.mayTakeOver(known, c) {
				names = append(names, c.Name)
			}
		}

		switch len(names) {
		case 0:
		case 1:
			a.routes[i].Name = names[0]
			a.config.Logger.InfoContext(ctx, "the queue's handler uses the claims of its earlier consumer", "queue", queue, "consumer", names[0])
		default:
			errs = append(errs, fmt.Errorf("run: the consumers %q have all read queue %q, and its handler can use the claims of only "+
				"one: add the others to Alongside in service.Config", names, queue))
		}
	}

	return errors.Join(errs...)
}

// isOfOwnRouter reports whether a consumer has run on a program's own router, with queues for its retries and dead letters, and an
// application may take it over, or has.
func (r registry) isOfOwnRouter(c inbox.Consumer) bool {
	return c.TakenOver != "" || inboxlink.HadOwnQueues(c, r.topologies[c.Name])
}

// hasRunAsClaimAlone reports whether a consumer may have run behind the middleware of 44de440e, or in Inbox.Do.
func (r registry) hasRunAsClaimAlone(c inbox.Consumer) bool {
	return c.StoredTopic != "" || inboxlink.IsHandWired(c, r.topologies[c.Name]) && !r.isOfOwnRouter(c)
}

// queueOnOwnRouter returns the topic or queue that such a consumer has read.
func queueOnOwnRouter(c inbox.Consumer) string {
	name := wire.ParseQueueID(cmp.Or(c.TakenOver, c.Queue)).Name
	return name
}

// takeOverByTopic names the consumers of a Watermill application's handlers. It leaves a handler without a name unless exactly
// one consumer fits it, and fits no other handler. checkTakeovers then refuses the start, and names the choices.
func (a *App) takeOverByTopic(ctx context.Context, known registry, handlers []*mill.Handler) {
	var unnamed []*mill.Handler
	var inUse []string
	for _, h := range handlers {
		configured := a.config.Handlers[h.Name].Consumer
		inUse = append(inUse, cmp.Or(configured, h.Name))
		if configured == "" && !known.knowsName(h.Name) && a.declared[h.Name] == nil { // DeclareTypes has used the name
			unnamed = append(unnamed, h)
		}
	}

	candidates := make(map[string][]string) // consumers, by handler
	takers := make(map[string]int)          // handlers, by consumer
	for _, c := range known.consumers {
		// The middleware that Attach replaces has named each consumer after its handler, so another name is a rename.
		hadFreeName := known.isOfOwnRouter(c) || !a.transport.Host.IsAttached() && inboxlink.IsHandWired(c, known.topologies[c.Name])
		if !hadFreeName || !a.mayTakeOver(known, c) || slices.Contains(inUse, c.Name) {
			continue
		}
		for _, h := range unnamed {
			if h.Reads(queueOnOwnRouter(c)) {
				candidates[h.Name] = append(candidates[h.Name], c.Name)
				takers[c.Name]++
			}
		}
	}

	for _, handler := range slices.Sorted(maps.Keys(candidates)) {
		names := candidates[handler]
		if len(names) > 1 || takers[names[0]] > 1 {
			continue
		}

		config := a.config.Handlers[handler]
		config.Consumer = names[0]
		a.config.Handlers[handler] = config
		a.config.Logger.InfoContext(ctx, "the handler uses the claims of its earlier consumer", "handler", handler, "consumer", names[0])
	}
}

// checkRetryTopics refuses to strand the retries and redrives of a consumer that an application takes over. On a broker
// without delays, they went through a private topic, which was registered as the consumer's queue.
func (a *App) checkRetryTopics(known registry) error {
	var errs []error
	for _, c := range known.consumers {
		hosted := a.transport.Host.Consumer(c.Name)
		if hosted == nil || c.Service != a.config.Name || !known.isOfOwnRouter(c) {
			continue
		}

		queue := queueOnOwnRouter(c)
		isRead := slices.ContainsFunc(hosted.Handlers, func(h *mill.Handler) bool { return h.Reads(queue) })
		if !isRead && !slices.Contains(a.config.Alongside, queue) {
			errs = append(errs, fmt.Errorf("run: consumer %q has read the topic or queue %q, where its retries may wait, and no "+
				"handler reads that now: keep a second handler on it, with the same Consumer in Config.Handlers; once it is empty "+
				"and no old instance runs, or if it is the handler's own queue, add %[2]q to Config.Alongside instead", c.Name, queue))
		}
	}

	return errors.Join(errs...)
}

// checkTakeovers refuses new consumers in an application that comes from its own router. There, one consumer could serve several
// handlers, so a handler may lack its claims although each old consumer has a handler.
func (a *App) checkTakeovers(ctx context.Context, known registry, added []route) error {
	declared := func(name string) bool { return slices.Contains(a.config.Alongside, name) }
	fresh := slices.DeleteFunc(a.queuesOf(added), declared)
	if len(fresh) == 0 {
		return nil
	}

	former, _ := identity.FormerQueues(ctx, private.Of(a.inbox), known.consumers) // a service needs no permission on the actions
	hasRun := slices.ContainsFunc(known.consumers, func(c inbox.Consumer) bool { return c.Service == a.config.Name })

	var moving []string
	for _, c := range known.consumers {
		hadOtherQueue := !wire.OfApplication(c.Queue) || former[c.Name] != ""
		mayBeOfOwnRouter := c.Queue != "" && hadOtherQueue && known.traitsOf(c).VirtualHosts // presumed without a transport

		switch {
		case !mayBeOfOwnRouter, declared(c.Name) && !a.handles(c):
		case c.Service == a.config.Name && a.servedOneHandler(known, c): // checkFormerHandlers finds a rename
		case c.Service == a.config.Name:
			moving = append(moving, c.Name)
		case !hasRun && c.Service != "" && !declared(c.Service):
			return fmt.Errorf("run: service %q is new in this database, and lacks the claims of service %q: if they are one "+
				"service, set Name to %[2]q; if they are two, add %[2]q to Config.Alongside", a.config.Name, c.Service)
		}
	}
	if len(moving) == 0 {
		return nil
	}

	return fmt.Errorf("run: %q would start without claims, and so run duplicates: give each handler the consumer that it had, "+
		"of %q, as in Config.Handlers[%q] = service.HandlerConfig{Consumer: %q}; add a handler that had none to Config.Alongside",
		fresh, moving, fresh[0], onlyOr(moving, "NAME"))
}

// servedOneHandler reports whether a consumer was taken over before, or looks like the default of the middleware that Attach
// replaces. That registered a handler only at its first message, so a handler without a row is no sign of a lost name.
func (a *App) servedOneHandler(known registry, c inbox.Consumer) bool {
	if c.StoredTopic != "" {
		return true
	}
	hosted := a.transport.Host.Consumer(c.Name)
	keepsItsTopic := hosted == nil || slices.Contains(hosted.Topics(), c.Queue)

	return a.transport.Host.IsAttached() && known.hasRunAsClaimAlone(c) && keepsItsTopic
}

// noteTakeovers finds the consumers that a Watermill application has from a program's own router, or will have, and tells its
// relay. An application without handlers counts all consumers of the service.
func (a *App) noteTakeovers(ctx context.Context, known registry) {
	former, _ := identity.FormerQueues(ctx, private.Of(a.inbox), known.consumers) // a service needs no permission on the actions

	a.takenOver = make(map[string]string)
	for _, c := range known.consumers {
		queue := former[c.Name]
		if !wire.OfApplication(c.Queue) {
			queue = c.Queue
		}

		isOwn := c.Service == a.config.Name && (len(a.routes) == 0 || a.handles(c))
		hasMoved := wire.OfApplication(c.Queue) && queue != "" && !wire.OfApplication(queue) // also by sekali inbox accept-queue
		if isOwn && (hasMoved || known.isOfOwnRouter(c)) {
			a.takenOver[c.Name] = queue
		}
	}

	hadOwnRelay := func(c inbox.Consumer) bool { return c.Service == a.config.Name && known.hasRunAsClaimAlone(c) }
	outboxlink.Of(a.outbox).TookOver.Store(len(a.takenOver) > 0 || slices.ContainsFunc(known.consumers, hadOwnRelay))
}

// keepTakeovers starts the job that undoes what old instances do to the consumers that were taken over: one that starts records
// its own topology, and their collector stores letters under the old queue. The consumers must be registered.
func (a *App) keepTakeovers(work *jobs.Runner) {
	if len(a.takenOver) == 0 {
		return
	}

	work.Repeat(jobs.Job{Kind: jobs.Takeover, Step: func(ctx context.Context) jobs.Result {
		began := time.Now()
		for _, name := range slices.Sorted(maps.Keys(a.takenOver)) {
			if err := a.keepTakeover(ctx, name); err != nil && ctx.Err() == nil {
				a.config.Logger.WarnContext(ctx, "the consumer's old dead letters could not move to its queue, which will be retried",
					"consumer", name, "err", err)
			}
		}

		const shareOfTime = 100 // the search can be slow among very many letters
		return jobs.Result{Wait: max(jobs.Takeover.Every, shareOfTime*time.Since(began))}
	}})
}

func (a *App) keepTakeover(ctx context.Context, name string) error {
	if err := private.Of(a.inbox).RenewTakeover(ctx, name); err != nil {
		return err
	}

	c, found, err := a.inbox.Consumer(ctx, name)
	if err != nil || !found || !wire.OfApplication(c.Queue) { // an operator has moved it on
		return err
	}

	return letter.FollowOf(a.letters)(ctx, c, a.takenOver[name])
}
