// Package assembly is the seam between a service and what it runs on. An opener gets a [Service] and returns a
// [Transport]: a broker with settings. Package service builds its engine from these, whichever opener it has chosen.
//
// Package servicetest passes its own opener to service.OpenOn, and shares [StandIn] with service.InProcess. So package
// service does not know that it is tested, and imports nothing from internal/testing.
package assembly

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/internal/engine"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// Service is what an opener knows. The service's tables are open, and it has no handlers yet.
type Service struct {
	// URLConfig has the service's name and logger, PubSub and NoDeclare.
	broker.URLConfig

	// Exchange is service.Config.Exchange, which Router.Topics has already.
	Exchange string
	// Concurrency is service.Config.Concurrency.
	Concurrency int
	// ConcurrencyOf returns the concurrency that a Watermill application has set for a consumer, or 0.
	ConcurrencyOf func(consumer string) int
	// HasKeyLanes reports whether a Watermill application has set Options.Lane for a consumer.
	HasKeyLanes func(consumer string) bool
	// HasKeyRule reports whether a Watermill application has chosen the key rule of a consumer.
	HasKeyRule func(consumer string) bool
	// Router is service.Config.Router.
	Router router.Config
	Inbox  *inbox.Inbox
	Outbox stack.Outbox
	Calls  *calls.Ledger
	// Lane is service.Config.Lane. For service.NoLane, it is nil, and Unordered is true.
	Lane      func(msg *message.Message) string
	Unordered bool
	// SendLane is service.Config.SendLane.
	SendLane func(topic string, msg *message.Message) string
	// AllowLoss is service.Config.AllowLoss.
	AllowLoss watermillcheck.Loss
}

// Parts returns the parts of an engine on a broker.
func (s Service) Parts(b broker.Broker) engine.Parts {
	return engine.Parts{Broker: b, Inbox: s.Inbox, Outbox: s.Outbox, Calls: s.Calls}
}

// Transport is a broker, and how a service runs on it. Only Broker and Router are required.
type Transport struct {
	// Broker gets its queues for retries and dead letters in the service's database.
	Broker broker.Broker
	// Owned makes the service close Broker.
	Owned bool
	// Host lets the application add a Watermill router and its publishers. A route of such a router has the name of its
	// consumer as its Topic.
	Host *mill.Host
	// CheckHost may refuse a Host that has started, also one without handlers. It is required with Host.
	CheckHost func(ctx context.Context) error

	// Router replaces Service.Router.
	Router router.Config
	// Outbox replaces Service.Outbox for the relay, unless it is nil.
	Outbox stack.Outbox
	// Prepare may change or refuse the configuration and the routes. It runs once, when a service with handlers starts.
	// The engine is built after it. Without Prepare, Open builds the engine, and reports its configuration errors.
	Prepare func(c *router.Config, routes []*Route) error

	// CollectFirst starts the collectors before the handlers. It is for a broker on which a dead letter queue may exist
	// only from its first subscription on, such as Google Cloud Pub/Sub.
	CollectFirst bool
	// RelayDelivers says that the relay passes messages to the handlers, so it can send none after they have stopped.
	RelayDelivers bool
	// NoRedrives leaves the redrives that the CLI hands over unsent.
	NoRedrives bool
	// NoTable leaves retries, lanes and dead letters to Broker. It is for a test's broker, which stands in for the table, too.
	NoTable bool
	// NoCrashCount turns off the search for messages that crash the process.
	NoCrashCount bool
	// NoReleases ignores the handlers of other instances, such as those of earlier tests in the same database.
	NoReleases bool
}

// Route is the consumer of one topic. Its func passes each message through the user's middleware to one of the Handlers.
type Route struct {
	engine.Consumer

	Handlers []*Handler
	// Lane is the rule of service.Options.Lane, or nil.
	Lane inbox.Key
}

// Topics returns the topics that the route's queue gets.
func (r Route) Topics() []string {
	if r.Bound != nil {
		return r.Bound
	}

	return []string{r.Topic}
}

// Handler is a user's func without its type parameters.
type Handler struct {
	// Type is the declared type of its messages, or "".
	Type string
	// Run decodes and handles. Only a batch has several messages.
	Run func(ctx context.Context, msgs []*message.Message) error
	// RunFailure decodes, and runs the failure handler. It is nil without one.
	RunFailure func(ctx context.Context, msg *message.Message, cause error) error
}

// Opener is a broker that brings its own settings to service.OpenOn.
type Opener interface {
	broker.Broker

	// OpenTransport must release what it has opened if it fails.
	OpenTransport(s Service) (Transport, error)
}
