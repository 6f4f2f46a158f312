package service

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// checkRewiring refuses new consumers in the release that replaces a middleware.Stack. One Stack can serve several
// handlers, so a handler may lack its claims although each old consumer has a handler.
func (a *App) checkRewiring(ctx context.Context, known registry, added []route) error {
	declared := func(name string) bool { return slices.Contains(a.config.Alongside, name) }
	fresh := slices.DeleteFunc(a.queuesOf(added), declared)
	if len(fresh) == 0 {
		return nil
	}

	former, _ := identity.FormerQueues(ctx, private.Of(a.inbox)) // a service needs no permission on the actions
	hasRun := slices.ContainsFunc(known.consumers, func(c inbox.Consumer) bool { return c.Service == a.config.Name })

	var moving []string
	for _, c := range known.consumers {
		hadOtherQueue := !wire.OfApplication(c.Queue) || former[c.Name] != ""
		mayBeOfStack := c.Queue != "" && hadOtherQueue && known.traitsOf(c).VirtualHosts // presumed without a transport

		switch {
		case !mayBeOfStack, declared(c.Name) && !a.handles(c):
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
		fresh, moving, fresh[0], moving[0])
}

// followRewiring tells the relay of a move from a middleware.Stack, and until the stop, of a move back. Without the
// right to read the actions it does nothing, and the two relays refuse each other.
func (a *App) followRewiring(work *jobs.Runner) {
	ctx := work.Context()
	former, _ := identity.FormerQueues(ctx, private.Of(a.inbox))
	if len(former) == 0 {
		return
	}
	own, _ := a.ownConsumers(ctx)
	moved := func(c inbox.Consumer) bool {
		return former[c.Name] != "" && wire.OfApplication(former[c.Name]) != wire.OfApplication(c.Queue)
	}
	if !slices.ContainsFunc(own, moved) {
		return
	}

	state := outboxlink.Of(a.outbox).Rewiring
	state.Moved.Store(true)
	a.noteMoveBack(ctx, state)
	work.Repeat(jobs.Job{
		Kind: jobs.Rewiring,
		Step: func(ctx context.Context) jobs.Result {
			a.noteMoveBack(ctx, state)
			return jobs.Result{}
		},
		Last: func(context.Context) { state.Back.Store(false) }, // the Stack may have no relay, so the shutdown sends what is left
	})
}

func (a *App) noteMoveBack(ctx context.Context, state *outboxlink.Rewiring) {
	own, err := a.ownConsumers(ctx)
	if err != nil || len(own) == 0 {
		return
	}

	back := !slices.ContainsFunc(own, func(c inbox.Consumer) bool { return wire.OfApplication(c.Queue) })
	if was := state.Back.Swap(back); back && !was {
		a.config.Logger.WarnContext(ctx, "the consumers were moved back from service.Watermill to a middleware.Stack, "+
			"so events wait for the relay of the version with the Stack: start that version, stop this instance, and then "+
			"repeat your command sekali inbox accept-queue")
	}
}

// ownConsumers returns the consumers of the handlers. Without handlers, it returns all consumers of the service.
func (a *App) ownConsumers(ctx context.Context) ([]inbox.Consumer, error) {
	all, err := a.inbox.Consumers(ctx)

	return slices.DeleteFunc(all, func(c inbox.Consumer) bool {
		return c.Service != a.config.Name || len(a.routes) > 0 && !a.handles(c)
	}), err
}
