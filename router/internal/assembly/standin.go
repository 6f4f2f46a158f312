package assembly

import (
	"cmp"
	"fmt"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/internal/engine"
)

// StandIn lets a service keep its configuration for RabbitMQ on a broker in this process. On that broker, a topic is its
// own queue, and one message of a queue runs at a time.
type StandIn struct {
	// Bindings say which handlers would get a message on RabbitMQ.
	Bindings inprocess.Routes

	service   Service
	dryRun    *engine.Engine // validates routes, and never connects; nil if configErr is set
	configErr error
}

// silent keeps the dry run from repeating the service's warnings.
var silent = slog.New(slog.DiscardHandler)

// NewStandIn accepts any configuration. [StandIn.Check] reports its errors.
func NewStandIn(service Service) *StandIn {
	s := &StandIn{service: service}

	service.Router.Logger = silent
	production, err := OpenRabbitMQ("amqps://in-process.invalid", service)
	if err == nil {
		s.dryRun, err = engine.New(service.Parts(production.Broker), production.Router)
	}
	s.configErr = err
	if err == nil { // otherwise Topics may be incomplete
		s.Bindings = inprocess.Routes{Topics: inprocess.Topics(service.Router.Topics), Undeclared: service.NoDeclare}
	}

	return s
}

// Router returns the service's configuration without RabbitMQ's settings, names and concurrency.
func (s *StandIn) Router() router.Config {
	c := withoutRabbitMQ(s.service.Router)
	c.Concurrency = 1

	c.Stack.Consumer = ""
	c.Stack.Queue = ""
	c.Stack.DeadLetterTopic = nil

	return c
}

// Check returns the first reason why the service would not start on RabbitMQ. Call it once, before [StandIn.Adapt].
func (s *StandIn) Check(routes []*Route) error {
	err := s.configErr
	for i := 0; err == nil && i < len(routes); i++ {
		err = s.checkRoute(*routes[i])
	}
	if err != nil {
		return fmt.Errorf("on RabbitMQ, this service would not start: %w", err)
	}

	return nil
}

func (s *StandIn) checkRoute(r Route) error {
	if err := s.Bindings.Check(r.Topic, r.Topics()); err != nil {
		return err
	}

	r.Config.Selector = "" // a service for a JMS broker can run here, too
	r.CallConfig.Logger = silent

	return s.dryRun.Add(r.Consumer)
}

// Adapt removes the settings of routes that do not apply in this process, and gives calls time to finish.
func (s *StandIn) Adapt(c *router.Config, routes []*Route) {
	for _, r := range routes {
		r.Config.Concurrency = 0
		r.Config.Selector = "" // no other application shares a queue here

		if r.Call != nil { // the engine refuses a call that a shutdown would interrupt
			needed := cmp.Or(r.CallConfig.Timeout, settle.DefaultCallTimeout) + time.Second
			c.CloseTimeout = max(cmp.Or(c.CloseTimeout, engine.DefaultCloseTimeout), needed)
		}
	}
}
