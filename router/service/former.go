package service

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/shell"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// checkFormerQueues refuses to leave a topic's claims behind, in the consumer that it had on another broker, or before
// PubSub changed. A queue's name is its consumer's.
func (a *App) checkFormerQueues(ctx context.Context) error {
	if a.config.Router.Stack.Consumer != "" || a.broker.Name() == "" {
		return nil
	}

	consumers, err := a.inbox.Consumers(ctx)
	topologies, topologiesErr := a.inbox.Topologies(ctx)
	if err := cmp.Or(err, topologiesErr); err != nil {
		if ctx.Err() != nil {
			return nil //nolint:nilerr // Run ends without an error then
		}
		return fmt.Errorf("run: %w", err)
	}

	_, onRabbitMQ := a.broker.(*rabbit.Broker)
	for _, r := range a.routes {
		queue := a.broker.Queue(r.topic)
		if slices.ContainsFunc(consumers, func(c inbox.Consumer) bool { return c.Name == queue && c.Service == a.config.Name }) {
			continue
		}

		for _, c := range consumers {
			ported := topologies[c.Name].Broker != ""
			handled := slices.ContainsFunc(a.routes, func(r route) bool { return a.broker.Queue(r.topic) == c.Name })
			chosen := onRabbitMQ && !ported && !a.config.PubSub // Topics has named both queues
			if c.Service == a.config.Name && !handled && !chosen && a.wasQueueOf(r.topic, c.Name, ported) {
				return fmt.Errorf("run: topic %q has the new queue %q, whose consumer would not recognise duplicates of the "+
					"messages of %q: drain the old queue, pause its consumer, and run: %s", r.topic, queue, c.Name,
					shell.Command("sekali inbox rename", `--why "new queue"`, shell.Quote(c.Name), shell.Quote(queue)))
			}
		}
	}

	return nil
}

// wasQueueOf reports whether a transport gives this name to the queue of a topic. ported says that it is not RabbitMQ.
func (a *App) wasQueueOf(topic, name string, ported bool) bool {
	if !ported {
		return name == topic || name == rabbit.PubSub(a.config.Name).Queue(topic)
	}

	isVirtual := strings.HasPrefix(name, "Consumer.") &&
		strings.HasSuffix(name, ".VirtualTopic."+strings.TrimPrefix(topic, "VirtualTopic."))
	// Package pubsub appends the name of the service, which may have changed.
	isOfService := func(queue string) bool { return queue != topic && strings.TrimSuffix(queue, path.Ext(queue)) == topic }

	return name == topic || isVirtual || name == topic+"."+a.config.Name || isOfService(name) && isOfService(a.broker.Queue(topic))
}
