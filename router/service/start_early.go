package service

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/outboxlink"
)

// reportEarlyEvents names the new consumers that may have missed events of their own instance. Call it when the queues exist.
//
// This instance's relay waits for those queues, but in a rolling deploy, the relay of an old instance sends the same
// outbox. If a topic has other queues, the broker confirms its events, although the new queue is not bound yet.
func (a *App) reportEarlyEvents(ctx context.Context) {
	written := outboxlink.Of(a.outbox).Written.Swap(nil).Take()
	sharesTopics := a.hostsRouter() || a.config.PubSub
	if !sharesTopics {
		return
	}

	for _, r := range a.addedRoutes {
		topics := []string{r.Topic}
		if a.hostsRouter() {
			topics = r.queue.watermillTopics
		}

		for _, topic := range topics {
			if written[topic] {
				a.warnOperators(ctx, fmt.Sprintf("this instance published to topic %q before the queue of its new consumer "+
					"existed, so that consumer may have missed those events: check its first effects, and publish only "+
					"after Start has returned", topic), []string{a.broker.Queue(r.Topic)})
			}
		}
	}
}
