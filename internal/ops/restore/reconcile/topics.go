package reconcile

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// KeptTopic is what a producer has sent to a topic of a broker.
type KeptTopic struct {
	recovery.SentTopic

	Producer string
}

func (t KeptTopic) String() string {
	if t.Broker == "" {
		return fmt.Sprintf("%q from %s", t.Topic, t.Producer)
	}

	return fmt.Sprintf("%q from %s on %q", t.Topic, t.Producer, t.Broker)
}

// checkTopics refuses a selected topic that is a typo of a kept one. Nothing would be compared, so nothing would be missing.
func (sc *Scope) checkTopics(ctx context.Context) error {
	if len(sc.sel.Topics) == 0 || len(sc.Unread) > 0 {
		return nil
	}

	var kept []string
	for _, p := range sc.producers {
		topics, err := p.site.Store.Topics(ctx, time.Time{})
		if err != nil {
			return p.site.Unreachable(system.PartDatabase, err)
		}
		for _, t := range topics {
			kept = append(kept, t.Topic)
		}
	}

	for _, typed := range sc.sel.Topics {
		if !slices.Contains(kept, typed) && input.IsTypo(typed, kept) {
			return fmt.Errorf("no kept message has the topic %q; there are: %s", typed, input.Choices(typed, kept))
		}
	}

	return nil
}

// TopicsUntil returns the topics that had messages before a time.
func (sc *Scope) TopicsUntil(ctx context.Context, until time.Time) (all []KeptTopic, err error) {
	for _, p := range sc.producers {
		topics, err := p.site.Store.Topics(ctx, time.Time{})
		if err != nil {
			return nil, p.site.Unreachable(system.PartDatabase, err)
		}
		for _, t := range topics {
			t.Newest = times.Earlier(t.Newest, until)
			if t.Oldest.Before(until) {
				all = append(all, KeptTopic{t, p.name})
			}
		}
	}

	return all, nil
}

// MayRead reports whether a topic matches one of the consumer's names, routing keys or patterns.
func (c *Comparison) MayRead(topic string) bool { return wire.Subscribed(c.Topics).MayRead(topic) }

// Reads reports whether the consumer gets the messages of a topic.
func (c *Comparison) Reads(t recovery.SentTopic) bool {
	return c.MayRead(t.Topic) && c.reaches(t.Broker)
}

// MovedFrom reports that a former queue of the consumer would have got a topic that its present one does not.
func (c *Comparison) MovedFrom(t recovery.SentTopic) bool {
	return !c.Reads(t) && slices.ContainsFunc(c.FormerQueues, func(former string) bool {
		queue := wire.ParseQueueID(former)
		named := func(topic string) bool {
			return topic == t.Topic || strings.Replace(c.Queue, topic, t.Topic, 1) == queue.Name
		}
		leftAddress := slices.Contains(traits.Presume(queue.Host).AddressTopics(queue.Name), t.Topic) &&
			!slices.Contains(c.Traits.AddressTopics(c.Queue), t.Topic)

		return (t.Broker == "" || t.Broker == queue.Host) && (queue.Name == t.Topic || leftAddress || slices.ContainsFunc(c.Topics, named))
	})
}

// Publishers names the given databases that have a message for one of the consumer's topics, sent or not.
func (c *Comparison) Publishers(ctx context.Context) ([]string, error) {
	var names []string
	for _, p := range c.producers {
		publishes, err := p.publishes(ctx, c.Topics)
		if err != nil {
			return nil, err
		}
		if publishes {
			names = append(names, p.name)
		}
	}

	return names, nil
}

// publishes reports whether the database has a message for one of the topics, sent or not.
func (p *producer) publishes(ctx context.Context, topics []string) (bool, error) {
	for _, rows := range p.rows.Published() {
		page, err := rows.SentPage(ctx, recovery.SentFilter{Topics: topics, Limit: 1})
		if err != nil {
			return false, p.site.Unreachable(system.PartDatabase, err)
		}
		if len(page) > 0 {
			return true, nil
		}
	}

	return false, nil
}
