package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/recovery"
	"github.com/sekali-mq/sekali/internal/shell"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// checkFormerQueues refuses to leave a topic's claims behind, in the consumer that it had on another broker, or before
// PubSub changed. A queue's name is its consumer's. Where a move looks like the exchange of one handler for another, it warns.
func (a *App) checkFormerQueues(ctx context.Context) error {
	if a.config.Router.Stack.Consumer != "" || a.broker.Name() == "" {
		return nil
	}

	consumers, err := a.inbox.Consumers(ctx)
	topologies, topologiesErr := a.inbox.Topologies(ctx)
	subscriptions, subscriptionsErr := a.subscriptions(ctx)
	if err := cmp.Or(err, topologiesErr, subscriptionsErr); err != nil {
		if ctx.Err() != nil {
			return nil //nolint:nilerr // Run ends without an error then
		}
		return fmt.Errorf("run: %w", err)
	}

	consumers = slices.DeleteFunc(consumers, func(c inbox.Consumer) bool { return c.Service != a.config.Name })
	_, onRabbitMQ := a.broker.(*rabbit.Broker)
	hasRunHere := slices.ContainsFunc(consumers, func(c inbox.Consumer) bool { // on this kind of broker
		return c.Queue != "" && (topologies[c.Name].Broker == "") == onRabbitMQ
	})

	var unread, stranded []string
	for _, c := range consumers {
		handled := slices.ContainsFunc(a.routes, func(r route) bool { return a.broker.Queue(r.topic) == c.Name })
		if c.Queue == "" || handled { // an endpoint has no queue
			continue
		}

		unread = append(unread, c.Name)
		if !hasRunHere && !c.Paused() {
			stranded = append(stranded, c.Name)
		}
	}

	var errs []error
	var added []string
	for _, r := range a.routes {
		queue := a.broker.Queue(r.topic)
		if slices.ContainsFunc(consumers, func(c inbox.Consumer) bool { return c.Name == queue }) {
			continue
		}

		added = append(added, queue)
		for _, name := range unread {
			ported := topologies[name].Broker != ""
			// Topics has named both queues. Two Apps with one Name may read a topic from both.
			chosen := onRabbitMQ && !ported && !a.config.PubSub
			recorded := slices.ContainsFunc(subscriptions, func(s recovery.Subscription) bool { return s.Consumer == name && s.Topic == r.topic })
			if !chosen && (recorded || a.wasQueueOf(r.topic, name, ported)) {
				errs = append(errs, fmt.Errorf("run: topic %q has the new queue %q, whose consumer would not recognise duplicates of the "+
					"messages of %q: drain the old queue, pause its consumer, and run: %s", r.topic, queue, name,
					shell.Command("sekali inbox rename", `--why "new queue"`, shell.Quote(name), shell.Quote(queue))))
			}
		}
	}

	switch {
	case len(added) == 0:
		return nil
	case len(errs) > 0:
		return errors.Join(errs...)
	case len(stranded) > 0:
		return fmt.Errorf("run: the new queues %q would not recognise duplicates of the messages of %q, which this service has read "+
			"on another broker: for each that moves, drain its queue, pause its consumer, and run: sekali inbox rename OLD NEW "+
			`--why "new queue"; for each that does not, run: sekali pause OLD --why "not moving", and resume it after `+
			"this start if it is still in use", added, stranded)
	case len(unread) > 0:
		a.config.Logger.WarnContext(ctx, "new consumers start without claims, and others of this service have no handler here: "+
			"if a new queue replaces one of theirs, duplicates of earlier messages run again; in that case stop the service now, "+
			"choose an unused name for the new queue, and give it to the old consumer with sekali inbox rename",
			"new", added, "others", unread)
	}

	return nil
}

// subscriptions returns the topics of consumers. Only KeepSent records them.
func (a *App) subscriptions(ctx context.Context) ([]recovery.Subscription, error) {
	link := recovery.Of(a.outbox)
	if !link.On() {
		return nil, nil
	}

	store, err := link.Store(ctx)
	if err != nil {
		return nil, err
	}

	return store.Subscriptions(ctx)
}

// wasQueueOf reports whether a transport gives this name to the queue of a topic. ported says that it is not RabbitMQ.
func (a *App) wasQueueOf(topic, name string, ported bool) bool {
	if !ported {
		_, rest, _ := strings.Cut(name, ".") // of TopicExchange: "<service>.<topic>@<exchange>"
		exchange, ok := strings.CutPrefix(rest, topic+"@")

		return name == topic || name == rabbit.PubSub(a.config.Name).Queue(topic) || ok && !strings.Contains(exchange, "@")
	}

	isVirtual := strings.HasPrefix(name, "Consumer.") &&
		strings.HasSuffix(name, ".VirtualTopic."+strings.TrimPrefix(topic, "VirtualTopic."))
	// Package pubsub appends the name of the service, which may have changed.
	isOfService := func(queue string) bool { return queue != topic && strings.TrimSuffix(queue, path.Ext(queue)) == topic }

	return name == topic || isVirtual || name == topic+"."+a.config.Name || isOfService(name) && isOfService(a.broker.Queue(topic))
}
