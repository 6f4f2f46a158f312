package brokers

import (
	"context"
	"errors"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/transport/amqpdial"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// RabbitMQ makes b the RabbitMQ at a URL. It does not connect yet.
func RabbitMQ(a *invocation.App, b *Broker, url string) error {
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{
		Name: "sekali", DialTimeout: b.Timeout, ReconnectMax: 5 * time.Second, Logger: a.Logger(), OnState: showState(a),
	})
	if err != nil {
		return exit.Usagef("%s: %s", b.from, errors.Unwrap(err)) // without the name of the Go function
	}
	a.Opened = append(a.Opened, conn)

	b.Address = conn.Address()
	b.Rabbit = conn
	b.Probe = func(ctx context.Context) error {
		dialer := amqpdial.Dialer{URLs: hostlist.Split(url), Timeout: b.Timeout, Config: func() amqp.Config { return amqp.Config{} }}
		first, err := dialer.Dial(ctx, nil)
		if err == nil {
			_ = first.CloseDeadline(time.Now().Add(time.Second))
		}
		return err
	}
	opened, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{})
	if err != nil {
		return err
	}
	b.Port, _ = transport.As[countingBroker](opened)

	return nil
}

// showState says why nothing happens.
func showState(a *invocation.App) func(rabbit.StateChange) {
	var mu sync.Mutex
	away := make(map[rabbit.Direction]bool)
	return func(s rabbit.StateChange) {
		mu.Lock()
		defer mu.Unlock()
		switch s.State {
		case rabbit.Blocked:
			a.Stderr.Linef("sekali: RabbitMQ accepts no messages at the moment (%s): waiting", s.Err)
		case rabbit.Disconnected:
			if !away[s.Direction] {
				a.Stderr.Linef("sekali: the connection to RabbitMQ broke: trying again")
			}
			away[s.Direction] = true
		case rabbit.Connected:
			if away[s.Direction] {
				a.Stderr.Linef("sekali: connected to RabbitMQ again")
			}
			away[s.Direction] = false
		case rabbit.Stopped:
		}
	}
}
