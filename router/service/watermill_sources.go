package service

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/mill"
)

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
			if remember {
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
