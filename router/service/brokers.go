package service

import (
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/internal/transport/scheme"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/internal/assembly"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// InProcess in place of the broker's URL runs a service without RabbitMQ, for demos and tests. The outbox is the
// queue: its relay passes each message to the handlers that would get it on RabbitMQ, one at a time. A message without
// a handler is set aside in the outbox. Settings that RabbitMQ refuses cause a warning, and fail a test of package
// servicetest. A Selector is ignored. Each consumer has the name of its topic, even with Router.Stack.Consumer, so it
// would not find the claims of production: give it a database of its own. It serves one service. It accepts
// amqp-expiration, but no event expires.
const InProcess = "in-process"

// opener opens a transport without connecting to it. If it fails, nothing is left to close.
type opener func(s assembly.Service) (assembly.Transport, error)

// choice is the transport that a service will run on. Only this file knows which ones exist.
type choice struct {
	open opener
	// addresses tell the broker from that of another environment. They are empty if the service has no URL.
	addresses []string
}

// chooseByURL chooses for [Open]. For a URL without a transport, the opener returns the error.
func chooseByURL(url string) choice {
	var c choice
	registered, err := scheme.Opener(url)

	switch {
	case url == InProcess:
		return choice{open: openInProcess, addresses: []string{InProcess}}
	case url == Watermill:
		return choice{open: assembly.OpenWatermill}
	case err != nil:
		c.open = func(assembly.Service) (assembly.Transport, error) { return assembly.Transport{}, err }
	case registered != nil:
		c.open = urlOpener(url, registered)
	case scheme.IsSTOMP(url):
		c.open = urlOpener(url, newActiveMQ)
	default:
		c.open = rabbitOpener(url)
	}
	c.addresses = hostlist.Addresses(url)

	return c
}

// chooseBroker chooses for [OpenOn].
func chooseBroker(b broker.Broker) choice {
	c := choice{open: brokerOpener(b)}
	if own, ok := broker.As[assembly.Opener](b); ok {
		c.open = own.OpenTransport
	}

	return c
}

func rabbitOpener(url string) opener {
	return func(s assembly.Service) (assembly.Transport, error) { return assembly.OpenRabbitMQ(url, s) }
}

var errNoExchanges = errors.New("Exchange needs the URL of RabbitMQ: on another broker, give the events one Topic.Name and " +
	"each its own Topic.Type, and set PubSub if several services read them")

// urlOpener is for a transport that takes all its settings from its URL and a broker.URLConfig.
func urlOpener(url string, newBroker broker.Opener) opener {
	return func(s assembly.Service) (assembly.Transport, error) {
		if s.Exchange != "" {
			return assembly.Transport{}, errNoExchanges
		}

		b, err := newBroker(url, s.URLConfig)
		if err != nil {
			return assembly.Transport{}, err
		}
		if s.PubSub { // Config.withDefaults has translated it for RabbitMQ
			s.Router.Topics = rabbit.Topics{}
		}

		return assembly.Transport{Broker: b, Owned: true, Router: s.Router}, nil
	}
}

func newActiveMQ(url string, c broker.URLConfig) (broker.Broker, error) {
	if c.NoDeclare {
		return nil, errors.New("NoDeclare does not apply to ActiveMQ Classic: remove it, and configure the broker itself")
	}

	return activemq.New(url, activemq.Config{Service: c.Service, PubSub: c.PubSub, Logger: c.Logger})
}

// brokerOpener is for a broker that the user has configured, and will close.
func brokerOpener(b broker.Broker) opener {
	return func(s assembly.Service) (assembly.Transport, error) {
		const onlyURL = "%s applies only to a URL: remove it, and configure the broker itself"
		if s.Exchange != "" {
			return assembly.Transport{}, errNoExchanges
		}
		if s.PubSub {
			return assembly.Transport{}, fmt.Errorf(onlyURL, "PubSub")
		}
		if s.NoDeclare {
			return assembly.Transport{}, fmt.Errorf(onlyURL, "NoDeclare")
		}
		_, declares := broker.As[broker.Declarer](b)

		return assembly.Transport{Broker: b, Router: s.Router, CollectFirst: !declares}, nil
	}
}

func openInProcess(s assembly.Service) (assembly.Transport, error) {
	standIn := assembly.NewStandIn(s)
	prepare := func(c *router.Config, routes []*assembly.Route) error {
		if err := standIn.Check(routes); err != nil {
			s.Logger.Warn("this service runs in process, but must be corrected for production", "err", err)
		}
		standIn.Adapt(c, routes)

		return nil
	}

	local := inprocess.NewRouted(standIn.Bindings, s.Logger)

	return assembly.Transport{Broker: local, Owned: true, Router: standIn.Router(), Prepare: prepare, RelayDelivers: true}, nil
}
