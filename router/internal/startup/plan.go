// Package startup lets a service follow the start of its router, and lets that start wait for a broker that is
// unavailable. Its Link is embedded, and adds no exported name.
package startup

import (
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
)

// Plan says how a router starts. The zero value starts within StartTimeout.
type Plan struct {
	// Patience lets the start outlast an outage. Defaults to nil: each step has one try.
	Patience *Patience
	// Shutdown is the deadline that the router shares with its owner. Defaults to a deadline of its own.
	Shutdown *jobs.Shutdown
	// Prepared is called when the consumers are registered, before the first subscription. Defaults to nil.
	Prepared func()
	// Started is called when every handler has its subscription, with a text about the queues. Defaults to nil: the
	// router logs that text.
	Started func(queues string)
	// Direct lets subscribers call the stack themselves. Nothing may then be added to Watermill's router: no
	// middleware, plugin or decorator.
	Direct bool
	// GuardedHandlers says that each handler keeps its own middleware from repeating it, or hiding its error.
	GuardedHandlers bool
	// HoldsLanes says that the owner lets lanes wait behind their dead letters, which a router cannot do itself.
	HoldsLanes bool
	// Processors are the queues whose handlers are Watermill's CQRS processors.
	Processors []string
	// Dispatchers say, by queue, which messages only another release of the service may handle. Defaults to none.
	Dispatchers map[string]settle.Dispatcher
	// SimulatedCrashes turns the counting of crashes off, for a test that injects faults into each statement.
	SimulatedCrashes bool
	// InProcess says that the relay passes messages to the handlers, so it can send none after they have stopped.
	InProcess bool
	// PublishAnswer has, by the topics of calls, what publishes the answers of searches and operators. HandleCall reads it.
	PublishAnswer map[string]func(answer *message.Message) error
}

// Link is embedded in a router.Router.
type Link struct{ plan Plan }

func (l *Link) startupPlan() *Plan { return &l.plan }

// PlanOf returns the plan of a router. Change it before Run.
func PlanOf(router interface{ startupPlan() *Plan }) *Plan { return router.startupPlan() }
