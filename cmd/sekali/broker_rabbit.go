package main

import (
	"context"
	"errors"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/transport/amqpdial"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func (a *app) rabbitMQ(b *broker, url string) error {
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{
		Name: "sekali", DialTimeout: b.timeout, ReconnectMax: 5 * time.Second, Logger: a.logger(), OnState: a.showState(),
	})
	if err != nil {
		return usagef("%s: %s", b.from, errors.Unwrap(err)) // without the name of the Go function
	}
	a.opened = append(a.opened, conn)

	b.address = conn.Address()
	b.rabbit = conn
	b.probe = func(ctx context.Context) error {
		dialer := amqpdial.Dialer{URLs: hostlist.Split(url), Timeout: b.timeout, Config: func() amqp.Config { return amqp.Config{} }}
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
	b.port, _ = transport.As[countingBroker](opened)

	return nil
}

// showState says why nothing happens.
func (a *app) showState() func(rabbit.StateChange) {
	var mu sync.Mutex
	away := make(map[rabbit.Direction]bool)
	return func(s rabbit.StateChange) {
		mu.Lock()
		defer mu.Unlock()
		switch s.State {
		case rabbit.Blocked:
			a.stderr.Linef("sekali: RabbitMQ accepts no messages at the moment (%s): waiting", s.Err)
		case rabbit.Disconnected:
			if !away[s.Direction] {
				a.stderr.Linef("sekali: the connection to RabbitMQ broke: trying again")
			}
			away[s.Direction] = true
		case rabbit.Connected:
			if away[s.Direction] {
				a.stderr.Linef("sekali: connected to RabbitMQ again")
			}
			away[s.Direction] = false
		case rabbit.Stopped:
		}
	}
}
