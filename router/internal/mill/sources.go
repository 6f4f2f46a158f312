package mill

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Sources returns the queues and consumer groups that the handlers read, each once. Call it when they have subscribed.
func (c *Consumer) Sources() []sqldb.Source {
	var all []sqldb.Source
	for _, h := range c.Handlers {
		for _, s := range h.sources() {
			if !slices.Contains(all, s) {
				all = append(all, s)
			}
		}
	}

	return all
}

// Reads reports whether name is the handler's topic, or is known to be its queue on the broker.
func (h *Handler) Reads(name string) bool {
	return name == h.Topic || slices.ContainsFunc(h.sources(), func(s sqldb.Source) bool { return s.Queue == name })
}

// sources prefers what Sekali's subscriber has reported, because a decorator may have changed the topic.
func (h *Handler) sources() (all []sqldb.Source) {
	for _, q := range h.queues {
		all = append(all, sqldb.Source{Topic: h.Topic, Queue: q.Name})
	}
	if len(all) > 0 {
		return all
	}

	queues, groups := watermillcheck.SourcesOf(h.subscriber, h.Topic)
	for _, queue := range queues {
		all = append(all, sqldb.Source{Topic: h.Topic, Queue: queue})
	}
	for _, group := range groups {
		all = append(all, sqldb.Source{Topic: h.Topic, Group: group})
	}

	return all
}

// CounterOf returns a function that counts any queue on the broker of a topic. It returns nil for a stock subscriber.
func (c *Consumer) CounterOf(topic string) func(ctx context.Context, queue string) (broker.Count, error) {
	if h := c.HandlerOf(topic); h != nil && len(h.queues) > 0 {
		return h.queues[0].CountOther
	}

	return nil
}

// KnowsSources reports whether Sources is right even before the handlers have subscribed.
func (c *Consumer) KnowsSources() bool {
	return !slices.ContainsFunc(c.Handlers, func(h *Handler) bool {
		return len(h.queues) == 0 && watermillcheck.MayChangeTopics(h.subscriber)
	})
}
