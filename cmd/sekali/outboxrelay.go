package main

import (
	"cmp"
	"context"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func (a *app) outboxRelay() *cobra.Command {
	var pubSub, unroutable bool
	var exchange, owner string
	var wait time.Duration
	c := &cobra.Command{
		Use:   "relay",
		Short: "Send messages until it is interrupted",
		Long: `Sends the messages of the outbox, for services that run no relay themselves. It runs
until you interrupt it. If another relay runs, it waits, and takes over when that
one stops.

A topic is the name of a queue, unless you give --pubsub or --topic-exchange. Use
what the services use. Exchanges and queues must exist.

It never loses a message: it deletes a row after the broker has stored the message.`,
		Example: `  sekali outbox relay
  sekali outbox relay --topic-exchange events`,
		Args: cobra.NoArgs,
	}
	c.Flags().BoolVar(&pubSub, "pubsub", false, "a topic is the name of a fanout exchange, as with rabbit.PubSub")
	c.Flags().StringVar(&exchange, "topic-exchange", "", "a topic is a routing key of this `exchange`, as with rabbit.TopicExchange")
	c.Flags().BoolVar(&unroutable, "allow-unroutable", false, "drop messages for which no queue is bound, instead of setting them aside")
	c.Flags().DurationVar(&wait, "unroutable-wait", 10*time.Minute, "how long to retry a message that no queue takes, before it is set aside")
	c.Flags().StringVar(&owner, "owner", "", "send the messages of the service with this `name` in outbox.Config.Owner")
	c.RunE = func(c *cobra.Command, _ []string) error {
		config := rabbit.PublisherConfig{AllowUnroutable: unroutable}
		switch {
		case pubSub && exchange != "":
			return usagef("--pubsub and --topic-exchange: choose one")
		case pubSub:
			config.Topics = rabbit.PubSub("")
		case exchange != "":
			config.Topics = rabbit.TopicExchange(exchange, "")
		}
		o, err := a.outboxOf(c.Context(), outbox.Config{Owner: owner, UnroutableWait: cmp.Or(wait, -1)})
		if err != nil {
			return err
		}
		b, err := a.broker(c.Context())
		if err != nil {
			return err
		}
		pub, err := rabbit.NewPublisher(b.conn, config)
		if err != nil {
			return b.explain(err)
		}
		defer func() { _ = pub.Close() }()
		return a.relay(c.Context(), o, b, pub)
	}
	return c
}

// tellEvery is how often the relay says what it has sent.
const tellEvery = 10 * time.Second

func (a *app) relay(ctx context.Context, o *openOutbox, b *broker, pub *rabbit.Publisher) error {
	other, err := o.Target(ctx)
	if err != nil {
		return o.source.Explain(err)
	}
	a.stderr.Linef("sekali: sending messages from %s to RabbitMQ at %s until it is interrupted (Ctrl-C)", o.source, b.conn.Address())
	if other != "" {
		a.stderr.Linef("sekali: another relay runs: this one waits, and takes over when that one stops")
	}
	target := &counted{Publisher: pub}
	ended := make(chan error, 1)
	go func() { ended <- o.Relay(ctx, target) }()
	tick := time.NewTicker(tellEvery)
	defer tick.Stop()
	for told := int64(0); ; {
		select {
		case <-tick.C:
			if sent := target.sent.Load(); sent > told {
				a.stderr.Linef("sekali: sent %s so far", plural(sent, "message"))
				told = sent
			}
		case err := <-ended:
			if err != nil { // the other relay has another target
				return failf("%s", strings.TrimPrefix(err.Error(), "relay: "))
			}
			sent := target.sent.Load()
			a.out.Object(map[string]int64{"sent": sent}, func() {
				a.out.Linef("Sent %s. Next: sekali outbox list says what is left.", plural(sent, "message"))
			})
			return nil
		}
	}
}

// counted counts the messages that the broker has stored.
type counted struct {
	*rabbit.Publisher

	sent atomic.Int64
}

// PublishTopics is how the relay sends.
func (c *counted) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	errs := c.Publisher.PublishTopics(ctx, topics, msgs)
	for _, err := range errs {
		if err == nil {
			c.sent.Add(1)
		}
	}
	return errs
}
