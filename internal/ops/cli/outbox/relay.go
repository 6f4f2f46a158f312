package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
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
		Args: usage.NoOperands,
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
			return exit.Usagef("--pubsub and --topic-exchange: choose one")
		case serviceExchange != "" && (pubSub || exchange != ""):
			return exit.Usagef("--exchange excludes --pubsub and --topic-exchange: choose one")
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
			return exit.Usagef("--environment is %q: %s", environmentName, err)
		}
		o, err := databases.OutboxOf(c.Context(), a.App, outbox.Config{Owner: owner, UnroutableWait: cmp.Or(wait, -1)})
		if err != nil {
			return err
		}
		url, _ := brokers.URL(a.App)
		needsExchanges := exchange != "" || serviceExchange != ""
		switch on := scheme.Traits(url); {
		case on.VirtualHosts, on.Scheme == "": // connecting explains an unknown scheme
		case on.Log && needsExchanges:
			return exit.Usagef("%s has only topics: remove --topic-exchange and --exchange", scheme.Product(url))
		case !on.Log && (needsExchanges || !c.Flags().Changed("pubsub")):
			return exit.Usagef("on %s, give --pubsub or --pubsub=false as the services have PubSub, and no --topic-exchange or --exchange",
				scheme.Product(url))
		}
		if err := a.declareRelayEnvironment(c.Context(), o, environmentName); err != nil {
			return err
		}
		a.VirtualTopics = pubSub
		b, err := brokers.Connect(c.Context(), a.App)
		if err != nil {
			return err
		}
		registry := o.Inbox
		if err := a.checkRelayBroker(c.Context(), &registry, b); err != nil {
			return err
		}
		watch := outboxlink.Of(o.Table).Recovery.Environment
		self := environment.Service{Name: relayService, Environment: environmentName, Brokers: hostlist.Addresses(url)}
		if err := watch.Arrive(c.Context(), self); err != nil {
			return o.Source.Explain(err)
		}

		var sent views.Counter
		if !b.Traits().VirtualHosts {
			to, err := brokers.WithQueues(c.Context(), a.App, b, registry.DB)
			if err != nil {
				return err
			}
			return a.relay(c.Context(), o, b, port.Named{Publisher: views.CountedTopics{Publisher: port.Topics(to, registry.Box), Sent: &sent}, Name: b.Name()}, &sent)
		}
		pub, err := rabbit.NewPublisher(b.Rabbit, config)
		if err != nil {
			return b.Explain(err)
		}
		defer func() { _ = pub.Close() }()
		return a.relay(c.Context(), o, b, counted{pub, &sent}, &sent)
	}
	return c
}

// checkRelayBroker asks if the registry beside the outbox says that its services are on another broker. A relay that
// has the outbox to itself would not notice.
func (a *app) checkRelayBroker(ctx context.Context, o *databases.Inbox, b *brokers.Broker) error {
	if databases.Open(ctx, a.App, o, source.Options{Logger: slog.New(slog.DiscardHandler)}) != nil {
		return nil //nolint:nilerr // a producer needs no inbox
	}
	consumers, err := o.Box.Consumers(ctx)
	topologies, topologiesErr := private.Of(o.Box).Topologies(ctx)
	if cmp.Or(err, topologiesErr) != nil {
		o.Box = nil
		return nil //nolint:nilerr // and its relay no privilege on it
	}

	other := ""
	for _, c := range consumers {
		inHost := traits.Recorded(topologies[c.Name]).VirtualHosts
		switch name := topologies[c.Name].Broker; {
		case c.Queue == "":
		case inHost && b.Traits().VirtualHosts, name == b.Name():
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

	return a.Confirm(ctx, fmt.Sprintf("This sends the messages to %s, but the consumers of this database are %s, "+
		"where their service relays by itself", b, other))
}

// tellEvery is how often the relay says what it has sent.
const tellEvery = 10 * time.Second

func (a *app) relay(ctx context.Context, o *databases.Outbox, b *brokers.Broker, target transport.Publisher, confirmed *views.Counter) error {
	other, err := o.Table.Target(ctx)
	if err != nil {
		return o.Source.Explain(err)
	}
	a.Stderr.Linef("sekali: sending messages from %s to %s until it is interrupted (Ctrl-C)", o.Source, b)
	if other != "" {
		a.Stderr.Linef("sekali: another relay runs: this one waits, and takes over when that one stops")
	}
	ended := make(chan error, 1)
	go func() { ended <- o.Table.Relay(ctx, target) }()
	tick := time.NewTicker(tellEvery)
	defer tick.Stop()
	for told := int64(0); ; {
		select {
		case <-tick.C:
			if sent := confirmed.Load(); sent > told {
				a.Stderr.Linef("sekali: sent %s so far", advice.Plural(sent, "message"))
				told = sent
			}
		case err := <-ended:
			if err != nil { // the other relay has another target
				return exit.Failf("%s", cmp.Or(errors.Unwrap(err), err)) // without the name of the Go function
			}
			sent := confirmed.Load()
			a.Out.Object(map[string]int64{"sent": sent}, func() {
				a.Out.Linef("Sent %s. Next: see what is left: %s", advice.Plural(sent, "message"), advice.OutboxList)
			})
			return nil
		}
	}
}

type counted struct {
	*rabbit.Publisher

	sent *views.Counter
}

// PublishTopics is how the relay sends to RabbitMQ.
func (c counted) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	return c.sent.Count(c.Publisher.PublishTopics(ctx, topics, msgs))
}

// relayService is the name under which "outbox relay" is stored, as one more service of the database.
const relayService = "outbox relay"

// declareRelayEnvironment stores --environment, and refuses a database of another environment.
func (a *app) declareRelayEnvironment(ctx context.Context, o *databases.Outbox, name string) error {
	mark, err := environment.Declare(ctx, databases.OutboxDB(o), relayService, name)
	switch {
	case err != nil:
		return o.Source.Explain(err)
	case mark.Refuses(relayService, name):
		return mark.Refusal("--environment", name)
	}

	return nil
}
