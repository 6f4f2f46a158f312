//go:build long

package contract

import (
	"context"
	"testing"

	"example.com/transport"

	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func init() {
	portPaths = []path{
		{name: "other-module", server: anywhere(startOtherModule), enter: serviceOn(openOtherModule), gaps: []gap{noLanes}},
		behindDecorator("rabbitmq", openRabbitMQ),
		behindDecorator("activemq5", func(s settings) (broker.Broker, error) {
			return activemq.New(s.Address, activemq.Config{Service: s.Service})
		}),
		behindDecorator("artemis", func(s settings) (broker.Broker, error) {
			return artemis.New(s.Address, artemis.Config{Service: s.Service})
		}),
		behindDecorator("kafka", func(s settings) (broker.Broker, error) {
			return kafka.New(s.Address, kafka.Config{Service: s.Service})
		}),
		behindDecorator("nats", func(s settings) (broker.Broker, error) { return nats.Open(s.Address, s.Service) }), // router/pubsub
	}
}

// startOtherModule starts the broker of testdata/transport, which the CLI does not link.
func startOtherModule(t *testing.T) *server {
	s, err := transport.Listen()
	testkit.Must(t, err)
	t.Cleanup(func() { s.Close() })

	return &server{address: s.Address(), connect: openOtherModule, unknownToCLI: true}
}

func openOtherModule(address, service string) (broker.Broker, error) {
	return transport.New(address, service), nil
}

// behindDecorator returns a path of the manual with its transport behind a decorator. It has the same gaps, and no more.
func behindDecorator(name string, open func(settings) (broker.Broker, error)) path {
	p := pathNamed(name)
	p.name = "decorated-" + name
	p.check = checkDecorator
	p.enter = func(ctx context.Context, program *program) (application, error) {
		inner, err := open(program.settings)
		if err != nil {
			return application{}, err
		}
		return program.openOn(ctx, decorator{inner})
	}

	return p
}

func openRabbitMQ(s settings) (broker.Broker, error) {
	conn, err := rabbit.NewConnection(s.Address, rabbit.ConnectionConfig{})
	if err != nil {
		return nil, err
	}

	return rabbit.NewBroker(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
}
