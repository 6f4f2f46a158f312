package service

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// reportEarlyEvents names the new consumers that may have missed events of their own instance. Call it when the queues exist.
//
// This instance's relay waits for those queues, but in a rolling deploy, the relay of an old instance sends the same
// outbox. If a topic has other queues, the broker confirms its events, although the new queue is not bound yet.
func (a *App) reportEarlyEvents(ctx context.Context) {
	written := outboxlink.Of(a.outbox).Written.Swap(nil).Take()
	report := func(queue string, reads wire.Subscribed) {
		for _, topic := range slices.Sorted(maps.Keys(written)) {
			if reads.MayRead(topic) {
				a.warnOperators(ctx, fmt.Sprintf("this instance published to topic %q before the queue of its new consumer "+
					"existed, so that consumer may have missed those events: check its first effects, and publish only "+
					"after Start has returned", topic), []string{queue})
			}
		}
	}

	report(a.config.Queue, a.addedBindings)
	for _, r := range a.addedRoutes {
		switch {
		case a.hostsRouter():
			report(a.broker.Queue(r.Topic), r.queue.watermillTopics)
		case a.config.PubSub || a.config.Exchange != "":
			report(a.broker.Queue(r.Topic), r.Topics())
		}
	}
}
