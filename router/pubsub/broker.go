package pubsub

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/transport/portable"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/outlet"
)

// Config of a Broker. Name and Service are stored with claims and dead letters, so they must never change.
type Config struct {
	// Name tells this broker from others that use the same database, as in "kafka" or "kafka:eu". Required.
	Name string
	// Service names the queues and consumer groups. It has letters, digits, '-' and '_'. Required.
	Service string
	// CreateTopic creates a topic if it is missing. It is called before each subscription, before the first publish
	// to a topic, and after a failed one. Defaults to nil: topics exist, or the Pub/Sub creates them.
	CreateTopic func(ctx context.Context, topic string) error
	// Classify says what an error of the Pub/Sub means. Return broker.Refused for one that would come again, such as
	// an oversize message: the outbox then sets the message aside. Return broker.NotSent only if no attempt can have
	// reached the broker. Errors of [broker.Result.Errorf] need no Classify. Defaults to broker.Unknown for all.
	Classify func(err error) broker.Result
	// Queues says whether the service reads the private topics of its queues. It keeps its own retries, redrives and dead
	// letters in its database either way. Defaults to InTopics.
	Queues Queues
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

// Queues is a place for the private queues of a service.
type Queues uint8

const (
	// InTopics gives each queue two private topics, see PrivateName. A service reads what an earlier release, or the
	// broker itself, has put there.
	InTopics Queues = iota
	// InDatabase uses no private topics. Use it if the service may not create topics, as often on SQS and Google Cloud Pub/Sub.
	InDatabase
	// MovingToDatabase is InDatabase for a program that has run with InTopics. It still reads the private topics.
	MovingToDatabase
)

// Subscription says what a Watermill subscriber will read.
type Subscription struct {
	// Topic that Subscribe will get.
	Topic string
	// Group names the consumer group, durable consumer or subscription. All instances of a service have the same
	// one, and no other topic or service has it. It has at most 49 lower-case letters, digits and '-'.
	Group string
	// Concurrency is how many unacked messages are of use. The subscriber may deliver fewer. It is 1 if the order of
	// arrival matters.
	Concurrency int
}

// Broker is a broker.Broker on a Watermill Pub/Sub. To add an ability such as broker.Counter, embed it in a type of
// your own.
//
// # Headers
//
// A Pub/Sub may change or obey a header: NATS trims values, and drops a message whose Nats-Msg-Id it has seen. So these
// travel URL-encoded in the header "sekali-packed", and arrive unchanged:
//
//   - values with control characters, outer blanks or invalid UTF-8
//   - names that are no HTTP tokens, begin with "Nats-", or are "Status"
//
// A UUID of that kind, or of more than 36 bytes, travels in "sekali-packed-uuid", and other consumers see a hash in
// its place. Values that a Pub/Sub puts into a message's context, such as Kafka's offset, do not reach handlers.
//
// # Failures
//
//	a publish fails                      its result is unknown, unless Config.Classify knows better; Ready reports it
//	a publish hangs                      the caller continues at its deadline; at most 64 publishes run at once
//	a subscription ends                  it is made again with backoff, and Ready reports it until then
//	the Pub/Sub reconnects by itself     Ready notices only if something is published
//	a handler outlasts the ack deadline  it may finish; the log warns, and the message comes again as a duplicate
//
// Messages are published one at a time, so each waits for one round trip to the broker.
type Broker struct {
	config        Config
	outlet        *outlet.Outlet
	newSubscriber func(Subscription) (message.Subscriber, error)

	lifetime    context.Context // ends at Close
	end         context.CancelFunc
	created     sync.Map         // the topics to which the last publish succeeded
	subscribers sync.Map         // those that are in use
	warned      once.Set[string] // the texts of logged warnings
	health      health
}

var _ broker.Broker = (*Broker)(nil)

// New returns a broker that owns publisher, and closes it. newSubscriber must return a new subscriber each time: the
// broker subscribes it to one topic, and closes it.
func New(publisher message.Publisher, newSubscriber func(Subscription) (message.Subscriber, error), c Config) (*Broker, error) {
	var errs []error
	if _, inMemory := publisher.(*gochannel.GoChannel); inMemory {
		errs = append(errs, errors.New("GoChannel loses its messages with the process, after the outbox has deleted them: "+
			"use service.InProcess"))
	}
	if publisher == nil || newSubscriber == nil {
		errs = append(errs, errors.New("publisher or newSubscriber is nil: pass both"))
	}
	if c.Name == "" || len(c.Name) > 255 {
		errs = append(errs, errors.New(`Name is empty or has more than 255 bytes: name the broker, as in "kafka"`))
	}
	warnings, lossy := watermillcheck.CheckPublisher(publisher, "publisher")
	if err := errors.Join(append(errs, lossy, portable.CheckService(c.Service))...); err != nil {
		return nil, fmt.Errorf("new pubsub broker: %w", err)
	}

	c.Logger = secret.Logger(c.Logger).With("broker", c.Name)
	for _, w := range warnings {
		c.Logger.Warn(w.Text)
	}

	b := &Broker{config: c, outlet: outlet.New(publisher), newSubscriber: newSubscriber}
	b.lifetime, b.end = context.WithCancel(context.Background())

	return b, nil
}

// Name implements broker.Broker.
func (b *Broker) Name() string { return b.config.Name }

// Queue returns "<topic>.<service>".
func (b *Broker) Queue(topic string) string { return topic + "." + b.config.Service }

// DeadLetterQueues returns "<queue>.dlq".
func (b *Broker) DeadLetterQueues(queue string) []string {
	return []string{queue + portable.DeadLetters}
}

// Capabilities implements broker.Capable.
func (b *Broker) Capabilities() broker.Capabilities {
	return broker.Capabilities{DatabaseQueues: b.config.Queues != InTopics}
}

// Ready reports a publish that has just failed, and subscriptions that have ended. It cannot see an outage during
// which the Pub/Sub reconnects by itself and nothing is published.
func (b *Broker) Ready() error {
	if b.lifetime.Err() != nil {
		return fmt.Errorf("broker %q: %w", b.config.Name, broker.ErrClosed)
	}

	return secret.Error(b.health.err())
}

// Close stops the subscribers that still run, and closes the publisher.
func (b *Broker) Close() error {
	b.end()
	if err := b.outlet.Close(); err != nil {
		return fmt.Errorf("close broker %q: %w", b.config.Name, err)
	}

	return nil
}

// createTopic calls Config.CreateTopic.
func (b *Broker) createTopic(ctx context.Context, topic string) error {
	if b.config.CreateTopic == nil {
		return nil
	}
	if err := b.config.CreateTopic(ctx, topic); err != nil {
		return fmt.Errorf("create topic %q: %w", topic, err)
	}

	return nil
}

// classify adds the result of Config.Classify to an error that has none.
func (b *Broker) classify(err error) error {
	if b.config.Classify == nil || broker.ResultOf(err) != broker.Unknown {
		return err
	}

	return withResult(b.config.Classify(err), err)
}

func withResult(r broker.Result, err error) error {
	if r == broker.Refused || r == broker.NotSent {
		return r.Errorf("%w", err)
	}

	return err
}
