package service

// A binding outlives its handler, and goes on delivering events that nothing takes. AMQP cannot list bindings, so the shared
// queue's consumer records which of its bindings have lost their handlers. The start refuses to add one to these without a
// declaration, and Config.Unbind removes it from the broker.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// leftoverMark begins a recorded binding that has no handler. It is stored. A release that does not know it reads a routing
// key which no producer uses.
const leftoverMark = "leftover "

// unbound returns the bindings of Unbind.
func (c Config) unbound() (bindings []wire.Route) {
	for _, topic := range c.Unbind {
		bindings = append(bindings, c.routeOf(topic))
	}

	return bindings
}

// checkUnbind refuses to drop the events of a topic that still has a handler, also one with a queue to itself.
func (a *App) checkUnbind() error {
	var errs []error
	for i, binding := range a.config.unbound() {
		isHandled := func(r route) bool { return slices.Contains(r.Bound, binding.String()) }
		if binding.Exchange == "" || slices.ContainsFunc(a.routes, isHandled) {
			errs = append(errs, fmt.Errorf("Unbind has %q, which has a handler or is a plain queue: remove it", a.config.Unbind[i]))
		}
	}

	return errors.Join(errs...)
}

// checkLeftoverBindings tells the shared queue which of its bindings have no handler. It refuses a release that has removed a
// handler, and would make dead letters of its events.
func (a *App) checkLeftoverBindings(ctx context.Context, known registry) error {
	r, shares := a.sharedRoute()
	if !shares {
		return nil
	}
	q := r.queue

	var undeclared []string
	for _, recorded := range known.bindings[a.sharedConsumer()] {
		text, wasLeftover := strings.CutPrefix(recorded, leftoverMark)
		binding := wire.ParseRoute(text, "")
		if slices.Contains(r.Bound, text) || slices.Contains(q.unbound, binding) {
			continue
		}
		q.leftover = append(q.leftover, binding)

		hasMoved := slices.ContainsFunc(a.routes, func(r route) bool { return slices.Contains(r.Bound, text) }) // see checkLeavingTopics
		if !wasLeftover && !hasMoved && !q.covers(binding) {
			undeclared = append(undeclared, a.config.topicOf(binding))
		}
	}
	if len(undeclared) == 0 || q.options.IgnoreOtherTypes {
		return nil
	}

	// In a rollback, or when an old instance restarts during a deploy, the bindings belong to the newer release.
	if isOld, err := a.releases.IsSuperseded(ctx); isOld || err != nil {
		return err
	}

	return fmt.Errorf("run: queue %q is still bound to %q, which have no handler here, so their events would become dead "+
		"letters: to remove these bindings, add them to Unbind in service.Config; to keep them and ignore their events, set "+
		"Options.IgnoreOtherTypes", r.Topic, undeclared)
}

// covers reports whether each event of a binding has a handler.
func (q *queue) covers(binding wire.Route) bool {
	var keys []string
	for _, h := range q.handlers {
		if h.binding.Exchange == binding.Exchange {
			keys = append(keys, h.binding.Key)
		}
	}

	return wire.Covers(keys, binding.Key)
}

// recordedBindings returns the bindings of the shared queue in their stored form.
func (r route) recordedBindings() []string {
	all := slices.Clone(r.Bound)
	for _, binding := range r.queue.leftover {
		all = append(all, leftoverMark+binding.String())
	}

	return all
}

// anyDelivers reports whether one of some bindings delivers the events of a route.
func anyDelivers(bindings []wire.Route, r wire.Route) bool {
	return slices.ContainsFunc(bindings, func(b wire.Route) bool { return b.Exchange == r.Exchange && wire.Matches(b.Key, r.Key) })
}

// unbind starts the jobs that remove the bindings of Config.Unbind. Each waits until no other release has its handler, because
// that release needs the events, and would bind the queue again.
func (a *App) unbind(work *jobs.Runner) {
	r, shares := a.sharedRoute()
	unbinder, canUnbind := broker.As[port.Unbinder](a.broker)
	if !shares || !canUnbind || a.config.NoDeclare {
		return
	}

	for _, binding := range r.queue.unbound {
		subjects := []releases.Subject{releases.Type(a.config.topicOf(binding)), releases.Exchange(binding.Exchange)}
		work.Repeat(jobs.Job{Kind: jobs.Unbinding, Step: func(ctx context.Context) jobs.Result {
			if other, err := a.releases.Find(ctx, r.Topic, subjects); other != releases.Absent || err != nil {
				return jobs.Result{}
			}

			logger := a.config.Logger.With("queue", r.Topic, "binding", binding.String())
			if err := unbinder.Unbind(ctx, r.Topic, binding); err != nil {
				if ctx.Err() == nil {
					logger.WarnContext(ctx, "a binding of Config.Unbind could not be removed, which will be retried", "err", err)
				}
				return jobs.Result{Wait: time.Minute}
			}
			logger.InfoContext(ctx, "the binding is removed: when the queue has none of its events, take it out of Config.Unbind")

			return jobs.Result{Wait: Day}
		}})
	}
}
