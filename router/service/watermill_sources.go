package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// checkOwnQueues refuses a handler that reads its topic through another queue or group than at its last start. If each instance
// has its own, they would share their claims, and only one of them would handle a message.
//
// The queue may just as well have been renamed, which the application can declare. The router of NewRouter needs that only while
// another instance runs.
func (a *App) checkOwnQueues(ctx context.Context, routes []route) error {
	store, ok := inboxlink.Of(a.inbox).Store.(sqldb.InboxStore)
	if !ok || !a.hostsRouter() || a.transport.NoTable || len(routes) == 0 {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, inbox.ReportEvery) // a rename may have locked the registry
	defer cancel()

	recorded, err := store.Sources(limited)
	if err != nil {
		return nil // reportFormerSources reports it
	}

	var errs []error
	first := make(map[string][]sqldb.Source)
	for _, r := range routes {
		c := a.transport.Host.Consumer(r.Topic)
		sources := c.Sources()
		if len(sources) == 0 || !c.KnowsSources() {
			continue
		}
		if len(recorded[c.Name]) == 0 {
			first[c.Name] = sources
		}

		other := a.otherSource(c, recorded[c.Name])
		if other != "" && (a.transport.Host.IsAttached() || a.runsElsewhere(limited, c.Name)) {
			errs = append(errs, fmt.Errorf("run: handler %q has read the queue or group %q, and this instance has another one, but "+
				"only one instance would handle a message: if every instance needs each message, set the handler's EveryInstance "+
				"in Config.Handlers; if it has left %[2]q for good, add that name to Config.Alongside", c.Name, other))
		}
	}
	_ = store.SetSources(limited, first) // at once, for the next instance; reportFormerSources tries again

	return errors.Join(errs...)
}

// otherSource returns the name of a recorded queue or group that a consumer has replaced without a declaration, or "".
func (a *App) otherSource(c *mill.Consumer, recorded []sqldb.Source) string {
	sources := c.Sources()
	isKnown := func(s sqldb.Source) bool { return slices.ContainsFunc(recorded, s.SameAs) }
	if !slices.ContainsFunc(sources, func(s sqldb.Source) bool { return !isKnown(s) }) { // as in a rollback
		return ""
	}

	for _, s := range recorded {
		name := cmp.Or(s.Queue, s.Group)
		isLeft := !s.Former && slices.Contains(c.Topics(), s.Topic) && !slices.ContainsFunc(sources, s.SameAs)
		if isLeft && !slices.Contains(a.config.Alongside, name) {
			return name
		}
	}

	return ""
}

// runsElsewhere reports whether another instance runs a consumer that has not begun here.
func (a *App) runsElsewhere(ctx context.Context, consumer string) bool {
	if a.engine.Load().HasSubscribed() { // the heartbeats include this instance's
		return false
	}

	return a.anyRuns(ctx, []string{consumer})
}

// reportFormerSources names each queue or consumer group that a handler has left while it kept its topic. The consumer's
// name does not show such a change, and the handler goes on without an error.
func (a *App) reportFormerSources(ctx context.Context) error {
	store, ok := inboxlink.Of(a.inbox).Store.(sqldb.InboxStore)
	if !ok {
		return nil
	}
	recorded, err := store.Sources(ctx)
	if err != nil {
		return err
	}

	current := make(map[string][]sqldb.Source)
	var inUse []sqldb.Source
	for _, c := range a.hostedConsumers() {
		current[c.Name] = c.Sources()
		inUse = append(inUse, current[c.Name]...)
	}

	changed := make(map[string][]sqldb.Source)
	for _, c := range a.hostedConsumers() {
		sources := current[c.Name]
		if len(sources) == 0 { // an unknown subscriber may read the same queue, or none, as on the way back to plain Watermill
			continue
		}
		for _, s := range recorded[c.Name] {
			leftItsTopic := !s.Former && !slices.Contains(c.Topics(), s.Topic) // see reportFormerTopics
			if leftItsTopic || slices.ContainsFunc(inUse, s.SameAs) {
				continue
			}

			stranded, remember := inspectFormer(ctx, c, s)
			if stranded {
				a.warnOperators(ctx, formerSourceAdvice(s), []string{c.Name})
			}
			if remember || slices.Contains(a.config.Alongside, cmp.Or(s.Queue, s.Group)) { // a rollback may return to it
				s.Former = true
				sources = append(sources, s)
			}
		}
		if !slices.Equal(sources, recorded[c.Name]) {
			changed[c.Name] = sources
		}
	}

	return store.SetSources(ctx, changed)
}

// inspectFormer reports whether to name a source that a consumer has left, and whether the next start should look again.
//
// The first start after the change names it even if it is empty or has readers: a bound queue keeps filling, and the
// readers may be the instances that this deploy replaces. Later starts name it only if they can count unread messages.
func inspectFormer(ctx context.Context, c *mill.Consumer, s sqldb.Source) (stranded, remember bool) {
	count := c.CounterOf(s.Topic)
	if count == nil || s.Queue == "" {
		return !s.Former, false
	}

	n, err := count(ctx, s.Queue)
	if err == nil && n.Missing {
		return false, false
	}
	unread := err == nil && n.Waiting > 0 && n.Consumers == 0

	return !s.Former || unread, true
}

func formerSourceAdvice(s sqldb.Source) string {
	if s.Queue == "" {
		return fmt.Sprintf("a handler has left consumer group %q of topic %q, and its new group may skip or replay messages: "+
			"unless the new group began at the old one's position, return to the old group", s.Group, s.Topic)
	}

	return fmt.Sprintf("a handler has left queue %q of topic %q, so that queue's messages stay in the broker: until none is "+
		"left, keep a second handler on it, with the same Consumer in Config.Handlers. Then delete the queue", s.Queue, s.Topic)
}
