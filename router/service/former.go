package service

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// checkOtherServices refuses to leave a topic's claims behind under a former Name. That looks like a second service
// in the database, so a second one must be declared.
func (a *App) checkOtherServices(known registry, added []route) error {
	var errs []error
	seen := map[string]bool{a.config.Name: true}
	for _, r := range added {
		for _, c := range known.consumers {
			if seen[c.Service] || slices.Contains(a.config.Alongside, c.Service) || !a.mayReplaceFor(known, c, r) {
				continue
			}

			seen[c.Service] = true
			errs = append(errs, fmt.Errorf("run: service %[1]q has read topic %[2]q in this database, and "+
				"service %[3]q would not recognise duplicates of its messages: if they are one service, set Name back to %[1]q; "+
				"if they are two, add %[1]q to Alongside in service.Config", c.Service, r.Topic, a.config.Name))
		}
	}

	return errors.Join(errs...)
}

// checkFormerQueues refuses to leave claims behind in a consumer that has no handler any more. A queue's name is its
// consumer's, so that happens after a change of the topic, the broker, PubSub or Topics. A renamed topic looks like the
// exchange of one handler for another, so that exchange must be declared.
func (a *App) checkFormerQueues(ctx context.Context, known registry, added []route) error {
	var moves []error
	var unhandled []string
	for _, c := range known.consumers {
		isOurs := c.Service == a.config.Name && c.Queue != "" // an endpoint has no queue
		if !isOurs || a.handles(c) || slices.Contains(a.config.Alongside, c.Name) {
			continue
		}

		if !known.retired.Has(c.Name) && !a.isUnused(ctx, c) {
			unhandled = append(unhandled, c.Name)
		}
		for _, r := range added {
			if !a.mayReplace(known, c, r.Topic) {
				continue
			}

			queue := a.broker.Queue(r.Topic)
			moves = append(moves, fmt.Errorf("run: topic %q has the new queue %q, whose consumer would not recognise "+
				"duplicates of the messages of %q: drain the old queue, pause its consumer, and run: %s (if both queues "+
				"stay in use, add %[3]q to Alongside in service.Config instead)",
				r.Topic, queue, c.Name, renameCommand(c.Name, queue)))
		}
	}
	if len(moves) > 0 || len(unhandled) == 0 {
		return errors.Join(moves...)
	}

	queues := a.queuesOf(added)
	rename := renameCommand(onlyOr(unhandled, "OLD"), onlyOr(queues, "NEW"))
	if a.anyRuns(ctx, unhandled) {
		return fmt.Errorf("run: the queues %q are new, and another process runs %q, which have no handler here: if that process "+
			"stays, add %[2]q to Alongside in service.Config; if a new queue replaces one of these, it would not recognise "+
			"duplicates, so drain the old one, pause its consumer, and run: %s", queues, unhandled, rename)
	}

	return fmt.Errorf("run: the new queues %q would not recognise duplicates of the messages of %q, which have no handler "+
		"here: if a new queue replaces one of these, drain the old one, pause its consumer, and run: %s (if none does, "+
		"add %[2]q to Alongside in service.Config instead, or retire each removed one with sekali inbox retire)",
		queues, unhandled, rename)
}

// isUnused reports that a consumer has never had a claim, and has no stored message. A successor would then lack nothing.
func (a *App) isUnused(ctx context.Context, c inbox.Consumer) bool {
	store, ok := inboxlink.Of(a.inbox).Store.(sqldb.InboxStore)
	if !ok {
		return false
	}
	if never, err := store.NeverHadKeys(ctx, c); !never || err != nil {
		return false
	}

	queue := wire.ParseQueueID(c.Queue).Name
	oldest, err := store.OldestQueued(ctx, []string{queue, c.Name})

	return oldest.IsZero() && err == nil
}

// anyRuns reports whether a process sends heartbeats for one of some consumers.
func (a *App) anyRuns(ctx context.Context, consumers []string) bool {
	processes, _ := a.inbox.Processes(ctx)
	return slices.ContainsFunc(processes, func(p inbox.Process) bool {
		return history.Running(p) && slices.Contains(consumers, p.Consumer)
	})
}

func renameCommand(from, to string) string {
	return shell.Command("sekali inbox rename", `--why "new queue"`, shell.Quote(from), shell.Quote(to))
}

// onlyOr returns the only name, or else the placeholder.
func onlyOr(names []string, placeholder string) string {
	if len(names) == 1 {
		return names[0]
	}

	return placeholder
}

// checkFormerHandlers refuses to leave claims behind under the former name of a Watermill handler. A consumer without
// a service may be the same handler on its own router.
func (a *App) checkFormerHandlers(ctx context.Context, known registry, added []route) error {
	if err := a.checkTakeovers(ctx, known, added); err != nil {
		return err
	}

	var unhandled []string
	for _, c := range known.consumers {
		mayBeOurs := c.Queue != "" && (c.Service == a.config.Name || c.Service == "")
		isHandled := a.handles(c) || slices.Contains(a.pendingConsumers, c.Name)
		isDeclared := known.retired.Has(c.Name) || slices.Contains(a.config.Alongside, c.Name)
		if mayBeOurs && !isHandled && !isDeclared && !a.isUnused(ctx, c) {
			unhandled = append(unhandled, c.Name)
		}
	}
	if len(unhandled) == 0 {
		return nil
	}
	if a.anyRuns(ctx, unhandled) {
		return fmt.Errorf("run: the consumers %q are new, and %q have no handler here, but run in another process: if that "+
			"process stays, add %[2]q to Config.Alongside; if a handler was renamed, it would run duplicates, so set its former "+
			"name as its Consumer in Config.Handlers", a.queuesOf(added), unhandled)
	}

	return fmt.Errorf("run: the consumers %q are new, and %q have no handler, so a renamed handler would run duplicates: "+
		"set its former name as its Consumer in Config.Handlers; if none was renamed, add %[2]q to Config.Alongside, "+
		"or retire each removed one with sekali inbox retire",
		a.queuesOf(added), unhandled)
}

// mayReplaceFor is mayReplace for all that a route reads.
func (a *App) mayReplaceFor(known registry, c inbox.Consumer, r route) bool {
	hasRead := func(topic string) bool {
		return slices.Contains(known.bindings[c.Name], topic) || a.hasReadBinding(known, c, a.config.routeOf(topic))
	}

	return a.mayReplace(known, c, r.Topic) || slices.ContainsFunc(r.Bound, hasRead)
}

// mayReplace reports whether a new consumer of a topic could be the successor of c, because that has read the topic.
func (a *App) mayReplace(known registry, c inbox.Consumer, topic string) bool {
	if c.Queue == "" {
		return false
	}

	queue := wire.ParseQueueID(c.Queue).Name
	former := known.traitsOf(c)
	address := port.TraitsOf(a.broker).Address(topic)
	named := func(name string) bool {
		return a.wasQueueOf(c.Service, topic, name, former) || a.wasQueueOf(c.Service, address, former.Address(name), former)
	}
	recorded := func(s recovery.Subscription) bool {
		return s.Consumer == c.Name && (s.Topic == topic || s.Topic == address)
	}

	return slices.ContainsFunc(known.subscriptions, recorded) || named(c.Name) || named(queue)
}

// wasQueueOf reports whether a transport with the former traits gives this name to a service's queue of a topic.
func (a *App) wasQueueOf(service, topic, name string, former traits.Set) bool {
	if former.VirtualHosts {
		_, rest, _ := strings.Cut(name, ".") // of TopicExchange: "<service>.<topic>@<exchange>"
		exchange, ok := strings.CutPrefix(rest, topic+"@")

		return name == topic || name == rabbit.PubSub(service).Queue(topic) || ok && !strings.Contains(exchange, "@")
	}

	isVirtual := traits.IsVirtualQueue(name, topic)
	// Package pubsub appends the name of the service, which may have changed.
	isOfService := func(queue string) bool { return queue != topic && strings.TrimSuffix(queue, path.Ext(queue)) == topic }

	return name == topic || isVirtual || name == topic+"."+service || isOfService(name) && isOfService(a.broker.Queue(topic))
}
