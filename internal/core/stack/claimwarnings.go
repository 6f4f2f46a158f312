package stack

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// warnOfWrongClaims runs before a handler registers its consumer. Middleware sees neither a subscriber's queue nor the
// router's other handlers, so a right program can look the same, and nothing is refused.
func (d *delivery) warnOfWrongClaims(ctx context.Context, consumer string) {
	handler := message.HandlerNameFromCtx(ctx)
	subscription := inboxlink.Subscription{Consumer: consumer, Topic: message.SubscribeTopicFromCtx(ctx)}
	first, _ := inboxlink.Of(d.handler.inbox).Handlers.LoadOrStore(subscription, handler)

	if first != handler && d.config.Queue != "" && queueOf(ctx) == "" {
		d.handler.guard.Warn(ctx, "two handlers of one topic share their claims, so only one of them gets each message: "+
			"unless they compete for one queue, give each its own Consumer and Queue", "other", first, "consumer", consumer)
	}
	namedAfterHandler := d.config.ConsumerIsHandler || d.config.Consumer == "" && queueOf(ctx) == ""
	if !namedAfterHandler {
		return
	}

	if former := d.formerNames(ctx, subscription); len(former) > 0 {
		d.handler.guard.Warn(ctx, "a new handler starts without claims, and other handlers have read its topic: if it was "+
			"renamed, duplicates of earlier messages run again; in that case stop, and give it its former name", "others", former)
	}
}

// formerNames returns the service's consumers that a new consumer may replace: they have read its queue, and have not
// run in this process.
func (d *delivery) formerNames(ctx context.Context, s inboxlink.Subscription) []string {
	box := d.handler.inbox
	all, _ := box.Consumers(ctx) // the registration, which follows, reports an unavailable database

	var names []string
	for _, c := range all {
		if c.Name == s.Consumer {
			return nil
		}

		_, queue := wire.SplitQueueName(c.Queue)
		sameSource := queue == s.Topic || queue == d.config.queue(ctx, s.Consumer)
		_, runsHere := inboxlink.Of(box).Handlers.Load(inboxlink.Subscription{Consumer: c.Name, Topic: s.Topic})
		if sameSource && c.Service == private.Of(box).Service() && !runsHere {
			names = append(names, c.Name)
		}
	}

	return names
}
