package assembly

import (
	"cmp"
	"errors"

	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/internal/dropin"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// OpenRabbitMQ opens the transport for an AMQP URL. It does not connect yet.
func OpenRabbitMQ(url string, s Service) (Transport, error) {
	c := s.Router
	c.Connection.Logger = cmp.Or(c.Connection.Logger, c.Logger)
	if s.Concurrency == 1 { // Router.Concurrency alone keeps its documented prefetch of 1
		c.Prefetch = cmp.Or(c.Prefetch, rabbit.ReadAhead)
	}
	if !s.NoDeclare {
		c.Topology = cmp.Or(c.Topology, &rabbit.Topology{})
	}

	conn, err := rabbit.NewConnection(url, c.Connection)
	if err != nil {
		return Transport{}, err
	}
	b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{Topics: c.Topics, Topology: c.Topology, Window: dropin.RelayWindow})
	if err != nil {
		return Transport{}, errors.Join(err, conn.Close())
	}

	return Transport{Broker: b, Owned: true, Router: withoutRabbitMQ(c)}, nil
}

// withoutRabbitMQ removes the settings that belong to the transport. The engine refuses them.
func withoutRabbitMQ(c router.Config) router.Config {
	c.Topics = rabbit.Topics{}
	c.Topology = nil
	c.Connection = rabbit.ConnectionConfig{}

	return c
}
