package service

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Day is the unit for Config.Keep.
const Day = 24 * time.Hour

// Config of a service. Only Name is required.
type Config struct {
	// Name of the service. It owns the consumers, so keep it the same in all releases.
	Name string
	// Environment, such as "production", is stored in the database at the first start that names one. On that database and
	// its copies, Open then refuses every other value, and this service without one. It is for the copies that Open cannot
	// recognise by itself, see docs/operations/copies.md. Take it from your deployment. Defaults to none.
	Environment string
	// Concurrency is the number of messages of each queue that an instance handles at once. With more than one, messages
	// overtake each other unless they share a lane, see docs/guides/ordering.md. It does not apply to HandleCall, and
	// Options.Concurrency overrides it. Defaults to 1, which is one loop for each queue.
	Concurrency int
	// Migrate creates or upgrades all of Sekali's tables. Defaults to false: Open refuses an older schema.
	Migrate bool
	// Keep is the retention of claims, at least a Day. A duplicate that comes later takes effect again, see
	// docs/operations/production.md#retention. Defaults to none: nothing is deleted, so the tables grow.
	Keep time.Duration
	// KeepSent keeps sent messages for so long, and makes their replay safe after a restore or the loss of a broker, see
	// [outbox.Config.KeepSent] and docs/operations/recovery.md. Set it in every service. The messages are kept with their
	// bodies. Default event IDs and call keys are then derived from the handled message's claim, so a handler that runs
	// again publishes duplicates, which its consumers skip. Defaults to none: such messages are lost.
	KeepSent time.Duration
	// Hooks see every outcome, for metrics and traces. Defaults to none.
	Hooks inbox.Hooks
	// Exchange is a topic exchange of RabbitMQ, see docs/guides/rabbitmq.md. The Name of each Topic is then a routing key,
	// and all handlers of Handle share one queue, which is bound with their keys and patterns. The Name "key@other" is a key
	// of another exchange, and "queue@" is a plain queue. Defaults to none: each topic is a queue.
	Exchange string
	// Queue names the shared queue of Exchange, and its consumer. Defaults to Name.
	Queue string
	// Unbind names the topics of Exchange whose handlers of Handle were removed. Their events are skipped, and the shared queue
	// loses their bindings when no other release has such a handler. With NoDeclare, the operators remove the bindings.
	// Defaults to none: Run refuses a release that leaves a binding without a handler, unless it has Options.IgnoreOtherTypes.
	Unbind []string
	// PubSub gives each service a queue of its own for a topic, so that all of them get every event. Set it in producers
	// and consumers. On RabbitMQ it is short for rabbit.PubSub(Name) in Router.Topics. It makes virtual topics on
	// ActiveMQ, and multicast addresses on Artemis. Defaults to false: a topic is one queue, except on Kafka and with
	// package pubsub.
	PubSub bool
	// Alongside names the other services in this database that read one of this service's topics. It can also name
	// consumers of this service that have no handler at the start, queues and groups that a Watermill handler has left, and
	// hand-written consumers with rows in the table of claims. Defaults to none: Run takes them for a former Name or queue, whose claims a new consumer would lack.
	Alongside []string
	// Middleware wraps every handler, batch and call. The first one is the outermost. Defaults to none.
	Middleware []Middleware
	// Handlers configures the handlers of a Watermill router, by their names. Defaults to the zero value for each.
	Handlers map[string]HandlerConfig
	// Lane names the messages of a Watermill router that must stay in order, such as by Kafka's record key. They wait behind
	// each other's retries. "" means no lane. The strings, bytes, integers and times that it reads from the message's context
	// are stored, so retries and redrives have them, too. Defaults to none: Run then refuses a subscriber that
	// may deliver in order, unless its handler has Options.Lane or a PoisonQueue.
	Lane func(msg *message.Message) string
	// SendLane names the outgoing events of a [Watermill] application that must stay in order, such as by their partition
	// key. The relay sends up to 16 lanes side by side. It gets the stored event, without its handler's context, and "" is a
	// lane like any other. Defaults to none: all events leave in order, one at a time through Watermill's publishers.
	SendLane func(topic string, msg *message.Message) string
	// AllowLoss accepts what a Pub/Sub of a [Watermill] application is known to lose. Join several values of [Loss] with |.
	// Defaults to none: Run refuses such a Pub/Sub, and names the fix.
	AllowLoss Loss
	// Propagate names headers, such as a tenant's, that follow from a message to all messages that its handler causes,
	// see [Header] and [WithHeader]. They are no part of a key. Defaults to none.
	Propagate []string
	// NoDeclare leaves queues, exchanges and topics to operators, with a URL of RabbitMQ, Artemis or Kafka.
	// Defaults to false: missing ones are declared.
	NoDeclare bool
	// DB configures App.DB. Open sets its Strict, unless Lenient is set here or there. Defaults to the zero value.
	DB inbox.DBConfig
	// Lenient lets App.DB run statements without a transaction in their context. If a handler drops its context, such a
	// write can happen twice. Defaults to false: they are refused.
	Lenient bool
	// Router has exchanges and queue names (Topics), TLS, timeouts, and the defaults of all handlers. Defaults to
	// one queue for each topic, with the topic's name.
	Router router.Config
	// Outbox has the hooks and the owner of the outbox. Defaults to the zero value.
	Outbox outbox.Config
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

// NoLane as Config.Lane declares that the order of messages does not matter: later messages overtake a delayed retry.
func NoLane(*message.Message) string { return "" }

// concurrencyOf returns 0 if a consumer of Handlers has the default of a transaction.
func (c Config) concurrencyOf(consumer string) int {
	for name, h := range c.Handlers {
		hasOwn := h.Concurrency > 0 || h.Call != nil
		if hasOwn && cmp.Or(h.Consumer, name) == consumer {
			return max(1, h.Concurrency)
		}
	}

	return c.Router.Concurrency
}

// hasKeyLanes reports whether a consumer of Handlers has Options.Lane.
func (c Config) hasKeyLanes(consumer string) bool {
	for name, h := range c.Handlers {
		if h.Lane != "" && cmp.Or(h.Consumer, name) == consumer {
			return true
		}
	}

	return false
}

// hasKeyRule reports whether the application has chosen the key rule of a consumer of Handlers.
func (c Config) hasKeyRule(consumer string) bool {
	for name, h := range c.Handlers {
		if (h.Key != "" || h.KeyFunc != nil) && cmp.Or(h.Consumer, name) == consumer {
			return true
		}
	}

	return c.Router.Stack.Key != nil
}

func (c Config) check(db inbox.Database) error {
	var errs []error
	if db.Err != nil {
		errs = append(errs, db.Err)
	} else if db.Pool == nil || db.Open == nil || db.Migrate == nil {
		errs = append(errs, errors.New(`there is no database: pass one such as pginbox.Connect("postgres", url, pginbox.Config{})`))
	}
	if c.Name == "" {
		errs = append(errs, errors.New("Name is empty: name the service in service.Config"))
	} else if other := db.Config.Service; other != "" && other != c.Name {
		errs = append(errs, fmt.Errorf("Name is %q, but Service in the database's Config is %q: set only Name, to the name "+
			"under which this service has run so far", c.Name, other))
	}
	if err := environment.CheckName(c.Environment); err != nil {
		errs = append(errs, fmt.Errorf("Environment is %q: %w", c.Environment, err))
	}
	if c.Keep != 0 && c.Keep < Day {
		errs = append(errs, fmt.Errorf("Keep is %s, but a retry can wait for a day, and claims must outlast it: raise "+
			"Keep; 30 * service.Day is usual", c.Keep))
	}
	if own := c.Outbox.KeepSent; c.KeepSent != 0 && own != 0 && own != c.KeepSent {
		errs = append(errs, errors.New("KeepSent and Outbox.KeepSent differ: set only KeepSent"))
	}
	if own := c.Router.Concurrency; c.Concurrency != 0 && own != 0 && own != c.Concurrency {
		errs = append(errs, errors.New("Concurrency and Router.Concurrency differ: set only Concurrency"))
	}
	if c.Concurrency < 0 {
		errs = append(errs, fmt.Errorf("Concurrency is %d: must not be negative", c.Concurrency))
	}
	if c.DB.MaxBuffer < 0 {
		errs = append(errs, fmt.Errorf("DB.MaxBuffer is %d: must not be negative", c.DB.MaxBuffer))
	}
	if c.PubSub && c.Router.Topics.Queue != nil {
		errs = append(errs, errors.New("PubSub and Router.Topics both choose the queues' names: remove one"))
	}
	if c.Exchange != "" && (c.PubSub || c.Router.Topics.Queue != nil) {
		errs = append(errs, errors.New("Exchange chooses the queues and their bindings: remove PubSub and Router.Topics"))
	}
	if strings.Contains(c.Exchange, "@") {
		errs = append(errs, fmt.Errorf("Exchange is %q, but @ separates a routing key from its exchange: use Router.Topics", c.Exchange))
	}
	if c.Queue != "" && c.Exchange == "" {
		errs = append(errs, errors.New("Queue is the queue of an exchange: set Exchange, or name the queue in Topic.Name"))
	}
	if len(c.Unbind) > 0 && c.Exchange == "" {
		errs = append(errs, errors.New("Unbind removes bindings of an exchange: set Exchange, or remove Unbind"))
	}
	if c.NoDeclare && c.Router.Topology != nil {
		errs = append(errs, errors.New("NoDeclare leaves the queues to operators, but Router.Topology declares them: "+
			"remove Topology if operators create the queues, and otherwise NoDeclare"))
	}

	for _, name := range c.Propagate {
		if err := checkShared(name); err != nil {
			errs = append(errs, fmt.Errorf("Propagate: %w", err))
		}
	}

	return errors.Join(errs...)
}

func (c Config) withDefaults() Config {
	c.Logger = secret.Logger(c.Logger)
	c.DB.Lenient = (c.Lenient || c.DB.Lenient) && !c.DB.Strict
	c.DB.Strict = !c.DB.Lenient
	c.Outbox.Logger = cmp.Or(c.Outbox.Logger, c.Logger)
	c.Outbox.KeepSent = cmp.Or(c.KeepSent, c.Outbox.KeepSent)
	c.Outbox.Service = cmp.Or(c.Outbox.Service, c.Outbox.Owner, c.Name)
	c.Outbox.Hooks.Write = propagating(c.Propagate, c.Outbox.Hooks.Write)

	if c.Exchange != "" {
		c.Queue = cmp.Or(c.Queue, c.Name)
		c.Router.Topics = c.exchangeTopics()
	}
	if c.Exchange != "" && c.Outbox.KeepSent > 0 {
		c.Outbox.Hooks.Write = namingExchange(c.Exchange, c.Outbox.Hooks.Write)
	}

	r := &c.Router
	r.Concurrency = cmp.Or(c.Concurrency, r.Concurrency)
	r.Stack.BatchBy = batchingBy(c.Propagate, r.Stack.BatchBy)
	if c.PubSub {
		r.Topics = rabbit.PubSub(c.Name)
	}
	r.Logger = cmp.Or(r.Logger, c.Logger)
	r.Stack.Logger = cmp.Or(r.Stack.Logger, r.Logger)

	return c
}
