package service

// A topic's claims belong to the consumer that has read it. With Config.Exchange, a topic can change its consumer although
// no consumer is new: it joins or leaves the shared queue. So that queue's consumer records its bindings, and each start
// compares the bindings that are new to a consumer with those of the service's other consumers.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// sharedRoute returns false unless a handler reads the queue of Config.Exchange.
func (a *App) sharedRoute() (route, bool) {
	i := slices.IndexFunc(a.routes, func(r route) bool { return r.queue.shared })
	if i < 0 {
		return route{}, false
	}

	return a.routes[i], true
}

// sharedConsumer returns the consumer of the queue of Config.Exchange, also if no handler reads that any more.
func (a *App) sharedConsumer() string {
	r, _ := a.sharedRoute()
	return cmp.Or(r.Name, a.config.Queue)
}

// swapBindings records the bindings of consumers, and returns the former ones of all. With nil, it only reads.
func (a *App) swapBindings(ctx context.Context, bindings map[string][]string) (map[string][]string, error) {
	store, ok := inboxlink.Of(a.inbox).Store.(sqldb.InboxStore)
	if !ok || a.config.Exchange == "" {
		return nil, nil
	}

	return store.SwapTopics(ctx, bindings)
}

// recordBindings needs registered consumers. It must succeed before the first delivery: otherwise a topic could have claims
// here, and later leave the shared queue unnoticed.
func (a *App) recordBindings(ctx context.Context) error {
	r, shares := a.sharedRoute()
	if !shares {
		return nil
	}

	if _, err := a.swapBindings(ctx, map[string][]string{a.sharedConsumer(): r.recordedBindings()}); err != nil {
		return fmt.Errorf("run: record the bindings of queue %q: %w", r.Topic, err)
	}

	return nil
}

// newBindings returns the bindings of the shared queue that its last start did not have.
func (a *App) newBindings(known registry) []string {
	r, _ := a.sharedRoute()
	return without(r.Bound, known.bindings[a.sharedConsumer()])
}

// checkJoiningTopics refuses to bind a topic to the shared queue while another consumer has its claims.
func (a *App) checkJoiningTopics(ctx context.Context, known registry) error {
	r, shares := a.sharedRoute()
	if !shares {
		return nil
	}

	bindings := a.newBindings(known)
	var former []string
	for _, c := range known.consumers {
		isLeft := c.Service == a.config.Name && !a.handles(c) && !slices.Contains(a.config.Alongside, c.Name)
		hasRead := func(binding string) bool { return a.hasReadBinding(known, c, a.config.routeOf(binding)) }
		if isLeft && slices.ContainsFunc(bindings, hasRead) && !a.hasCopiedClaims(ctx, c.Name, a.sharedConsumer()) {
			former = append(former, c.Name)
		}
	}
	if len(former) == 0 {
		return nil
	}

	exists := slices.ContainsFunc(known.consumers, func(c inbox.Consumer) bool { return c.Name == a.sharedConsumer() })

	return fmt.Errorf("run: queue %q gets the events that the consumers %q have read, and would not recognise their "+
		"duplicates: stop the producers, let the old version finish its queues and retries, stop it, and run: %s "+
		"(if the old queues stay in use, add %[2]q to Alongside in service.Config instead)",
		r.Topic, former, strings.Join(mergeCommands(former, a.sharedConsumer(), exists), " && "))
}

// hasReadBinding reports whether a consumer with a queue to itself has got events that match a binding.
func (a *App) hasReadBinding(known registry, c inbox.Consumer, binding wire.Route) bool {
	queue := wire.ParseQueueID(c.Queue).Name
	_, rest, _ := strings.Cut(queue, ".") // of TopicExchange: "<service>.<topic>@<exchange>"
	if own := wire.ParseRoute(rest, ""); own.Exchange != "" {
		return wire.Matches(binding.Key, own.Key) || wire.Matches(own.Key, binding.Key)
	}

	return a.mayReplace(known, c, binding.Key) || c.Queue != "" && wire.Matches(binding.Key, queue)
}

func (a *App) hasCopiedClaims(ctx context.Context, from, to string) bool {
	return slices.ContainsFunc(a.actions(ctx), func(action driver.Action) bool {
		return action.Action == audit.ActionCopyClaims && action.Consumer == to && audit.ChangedFrom(action.Detail, from)
	})
}

// mergeCommands give a consumer the claims of others. Claims can be copied only to a consumer that exists, so the first one
// is renamed if necessary.
func mergeCommands(from []string, to string, exists bool) (commands []string) {
	const why = `--why "one queue"`
	to = shell.Word(to)
	if !exists {
		commands = append(commands,
			shell.Command("sekali pause", why, shell.Word(from[0])),
			shell.Command("sekali inbox rename", "--stopped "+why, shell.Word(from[0]), to),
			shell.Command("sekali resume", why, to))
		from = from[1:]
	}
	for _, name := range from {
		commands = append(commands,
			shell.Command("sekali inbox copy-claims", why, shell.Word(name), to),
			shell.Command("sekali inbox retire", why, shell.Word(name)))
	}

	return commands
}

// checkLeavingTopics refuses a new consumer of a topic that the shared queue has read, and reads no longer. That happens
// when a handler of Handle becomes a batch or a call.
func (a *App) checkLeavingTopics(known registry, added []route) error {
	queue := a.sharedConsumer()
	if slices.Contains(a.config.Alongside, queue) {
		return nil
	}
	shared, _ := a.sharedRoute()
	left := wire.Subscribed(without(known.bindings[queue], shared.Bound))

	var errs []error
	for _, r := range added {
		if !r.queue.shared && left.MayRead(r.Topic) {
			errs = append(errs, fmt.Errorf("run: topic %q has the new queue %q, whose consumer would not recognise duplicates "+
				"of the messages of %q: publish these events with a new routing key; or wait until producers no longer "+
				"resend, remove the old binding, and add %[3]q to Alongside in service.Config for one start",
				r.Topic, a.broker.Queue(r.Topic), queue))
		}
	}

	return errors.Join(errs...)
}
