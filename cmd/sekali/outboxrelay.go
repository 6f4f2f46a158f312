package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/scheme"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func (a *app) outboxRelay() *cobra.Command {
	var pubSub bool
	var exchange, serviceExchange, owner, environmentName string
	var wait time.Duration
	c := &cobra.Command{
		Use:   "relay",
		Short: "Send messages until it is interrupted",
		Long: `Sends the messages of the outbox, for services that run no relay themselves. It runs
until you interrupt it. If another relay runs, it waits, and takes over when that
one stops.

A topic is the name of a queue, unless you give --exchange, --topic-exchange or --pubsub.
Use what the services use. On RabbitMQ, exchanges and queues must exist. ActiveMQ and Artemis
need --pubsub or --pubsub=false. On Kafka, it needs no flag, and creates missing topics. On other
brokers, only a service can relay.

It never deletes a row before the broker has stored the message, unless no queue
takes it and its service has named the topic in outbox.Config.OptionalTopics.`,
		Example: `  sekali outbox relay
  sekali outbox relay --exchange events`,
		Args: noOperands,
	}
	c.Flags().BoolVar(&pubSub, "pubsub", false, "a topic is a fanout exchange, a virtual topic or a multicast address, as with PubSub")
	c.Flags().StringVar(&serviceExchange, "exchange", "", "a topic is a routing key of this `exchange`, or KEY@OTHER, as with Config.Exchange")
	c.Flags().StringVar(&exchange, "topic-exchange", "", "a topic is a routing key of this `exchange`, as with rabbit.TopicExchange")
	c.Flags().DurationVar(&wait, "unroutable-wait", 10*time.Minute, "how long a message that no queue takes counts as waiting, before it counts as set aside")
	c.Flags().StringVar(&owner, "owner", "", "send the messages of the service with this `name` in outbox.Config.Owner")
	c.Flags().StringVar(&environmentName, "environment", "", "store this `name`, and refuse a database of another environment, as Config.Environment does")
	c.RunE = func(c *cobra.Command, _ []string) error {
		var config rabbit.PublisherConfig
		switch {
		case pubSub && exchange != "":
			return usagef("--pubsub and --topic-exchange: choose one")
		case serviceExchange != "" && (pubSub || exchange != ""):
			return usagef("--exchange excludes --pubsub and --topic-exchange: choose one")
		case serviceExchange != "":
			config.Topics = rabbit.TopicExchange(serviceExchange, "")
			config.Topics.Exchange = func(topic string) string { return wire.ParseRoute(topic, serviceExchange).Exchange }
			config.Topics.RoutingKey = func(topic string) string { return wire.ParseRoute(topic, serviceExchange).Key }
		case pubSub:
			config.Topics = rabbit.PubSub("")
		case exchange != "":
			config.Topics = rabbit.TopicExchange(exchange, "")
		}
		if err := environment.CheckName(environmentName); err != nil {
			return usagef("--environment is %q: %s", environmentName, err)
		}
		o, err := a.outboxOf(c.Context(), outbox.Config{Owner: owner, UnroutableWait: cmp.Or(wait, -1)})
		if err != nil {
			return err
		}
		url, _ := a.brokerURL()
		needsExchanges := exchange != "" || serviceExchange != ""
		switch on := scheme.Traits(url); {
		case on.VirtualHosts, on.Scheme == "": // connecting explains an unknown scheme
		case on.Log && needsExchanges:
			return usagef("%s has only topics: remove --topic-exchange and --exchange", scheme.Product(url))
		case !on.Log && (needsExchanges || !c.Flags().Changed("pubsub")):
			return usagef("on %s, give --pubsub or --pubsub=false as the services have PubSub, and no --topic-exchange or --exchange",
				scheme.Product(url))
		}
		if err := a.declareRelayEnvironment(c.Context(), o, environmentName); err != nil {
			return err
		}
		a.virtualTopics = pubSub
		b, err := a.broker(c.Context())
		if err != nil {
			return err
		}
		registry := o.openInbox
		if err := a.checkRelayBroker(c.Context(), &registry, b); err != nil {
			return err
		}
		watch := outboxlink.Of(o.table).Recovery.Environment
		self := environment.Service{Name: relayService, Environment: environmentName, Brokers: hostlist.Addresses(url)}
		if err := watch.Arrive(c.Context(), self); err != nil {
			return o.source.Explain(err)
		}

		var sent counter
		if !b.traits().VirtualHosts {
			to, err := a.withQueues(c.Context(), b, registry.db)
			if err != nil {
				return err
			}
			return a.relay(c.Context(), o, b, port.Named{Publisher: countedTopics{port.Topics(to, registry.box), &sent}, Name: b.name()}, &sent)
		}
		pub, err := rabbit.NewPublisher(b.rabbit, config)
		if err != nil {
			return b.explain(err)
		}
		defer func() { _ = pub.Close() }()
		return a.relay(c.Context(), o, b, counted{pub, &sent}, &sent)
	}
	return c
}

// checkRelayBroker asks if the registry beside the outbox says that its services are on another broker. A relay that
// has the outbox to itself would not notice.
func (a *app) checkRelayBroker(ctx context.Context, o *openInbox, b *broker) error {
	if a.open(ctx, o, source.Options{Logger: slog.New(slog.DiscardHandler)}) != nil {
		return nil //nolint:nilerr // a producer needs no inbox
	}
	consumers, err := o.box.Consumers(ctx)
	topologies, topologiesErr := private.Of(o.box).Topologies(ctx)
	if cmp.Or(err, topologiesErr) != nil {
		o.box = nil
		return nil //nolint:nilerr // and its relay no privilege on it
	}

	other := ""
	for _, c := range consumers {
		inHost := traits.Recorded(topologies[c.Name]).VirtualHosts
		switch name := topologies[c.Name].Broker; {
		case c.Queue == "":
		case inHost && b.traits().VirtualHosts, name == b.name():
			return nil
		case inHost:
			other = "not registered on it"
		default:
			other = "on " + port.Label(name)
		}
	}
	if other == "" {
		return nil
	}

	return a.confirm(ctx, fmt.Sprintf("This sends the messages to %s, but the consumers of this database are %s, "+
		"where their service relays by itself", b, other))
}

// tellEvery is how often the relay says what it has sent.
const tellEvery = 10 * time.Second

func (a *app) relay(ctx context.Context, o *openOutbox, b *broker, target transport.Publisher, confirmed *counter) error {
	other, err := o.table.Target(ctx)
	if err != nil {
		return o.source.Explain(err)
	}
	a.stderr.Linef("sekali: sending messages from %s to %s until it is interrupted (Ctrl-C)", o.source, b)
	if other != "" {
		a.stderr.Linef("sekali: another relay runs: this one waits, and takes over when that one stops")
	}
	ended := make(chan error, 1)
	go func() { ended <- o.table.Relay(ctx, target) }()
	tick := time.NewTicker(tellEvery)
	defer tick.Stop()
	for told := int64(0); ; {
		select {
		case <-tick.C:
			if sent := confirmed.Load(); sent > told {
				a.stderr.Linef("sekali: sent %s so far", plural(sent, "message"))
				told = sent
			}
		case err := <-ended:
			if err != nil { // the other relay has another target
				return failf("%s", cmp.Or(errors.Unwrap(err), err)) // without the name of the Go function
			}
			sent := confirmed.Load()
			a.out.Object(map[string]int64{"sent": sent}, func() {
				a.out.Linef("Sent %s. Next: see what is left: %s", plural(sent, "message"), advice.OutboxList)
			})
			return nil
		}
	}
}

// counter counts the messages that the broker has stored.
type counter struct{ atomic.Int64 }

func (c *counter) count(errs []error) []error {
	for _, err := range errs {
		if err == nil {
			c.Add(1)
		}
	}
	return errs
}

type counted struct {
	*rabbit.Publisher

	sent *counter
}

// PublishTopics is how the relay sends to RabbitMQ.
func (c counted) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	return c.sent.count(c.Publisher.PublishTopics(ctx, topics, msgs))
}

// countedTopics is counted for any publisher.
type countedTopics struct {
	transport.Publisher

	sent *counter
}

// PublishEach implements transport.Publisher.
func (c countedTopics) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	return c.sent.count(c.Publisher.PublishEach(ctx, topic, msgs...))
}

// PublishTopics is how the relay sends.
func (c countedTopics) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	return c.sent.count(port.PublishPage(ctx, c.Publisher, topics, msgs))
}
