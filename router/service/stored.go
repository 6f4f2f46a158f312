package service

import (
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/assembly"
	"github.com/sekali-mq/sekali/router/internal/dropin"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// storedOpener is rabbitOpener for Config.StoredRetries.
func storedOpener(url string) opener {
	return func(s assembly.Service) (assembly.Transport, error) {
		c := s.RouterOnRabbitMQ()
		if c.Topology != nil && c.Stack.Delays == nil && len(c.Topology.RetrySteps) > 0 {
			c.Stack.Delays = c.Topology.RetrySteps
		}

		conn, err := rabbit.NewConnection(url, c.Connection)
		if err != nil {
			return assembly.Transport{}, err
		}
		b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{
			Topics: c.Topics, Topology: storedTopology(c.Topology), Window: dropin.RelayWindow,
		})
		if err != nil {
			return assembly.Transport{}, errors.Join(err, conn.Close())
		}

		// The broker has these settings now, and router.NewOn refuses them.
		c.Topics = rabbit.Topics{}
		c.Topology = nil
		c.Connection = rabbit.ConnectionConfig{}

		return assembly.Transport{Broker: withDatabaseQueues(b), Owned: true, Router: c}, nil
	}
}

// storedTopology returns t without retry queues. The dead letter queue stays, for what the broker removes by a TTL or a
// limit. By default a queue gets no delivery limit, because the count of crashes makes a poison message a dead letter.
// Nil stays nil.
func storedTopology(t *rabbit.Topology) *rabbit.Topology {
	if t == nil {
		return nil
	}

	own := *t
	own.RetrySteps = []time.Duration{}
	if own.DeadLetterQueue == nil && own.DeliveryLimit <= 0 {
		own.DeliveryLimit = -1
	}

	return &own
}

// withDatabaseQueues takes a transport that is a port.TableUser.
func withDatabaseQueues(b broker.Broker) broker.Broker {
	user, _ := broker.As[port.TableUser](b)
	return user.WithDatabaseQueues()
}
