package main

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/internal/nodes"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// broker is the RabbitMQ that the operator named.
type broker struct {
	url     string
	from    string
	host    string // virtual host
	timeout time.Duration
	conn    *rabbit.Connection // for RabbitMQ's own checks and messages
	port    *rabbit.Broker     // for letters and depths, through package port
	workers int                // of a collector; 0 means the default
}

func (a *app) brokerURL() (url, from string) {
	return a.either("--amqp", a.flags.amqp, "SEKALI_AMQP_URL")
}

var errWhichBroker = usagef("which broker? Give --amqp URL, or set SEKALI_AMQP_URL")

// broker connects. The error says what is wrong with the URL or the server.
func (a *app) broker(ctx context.Context) (*broker, error) {
	b, err := a.namedBroker()
	if b == nil {
		return nil, cmp.Or(err, errWhichBroker)
	}

	return b, b.connect(ctx)
}

// name is the virtual host, or "" without a broker.
func (b *broker) name() string {
	if b == nil {
		return ""
	}

	return b.host
}

// connect finds faults first, because the connection would try again and again.
func (b *broker) connect(ctx context.Context) error { return b.look(ctx, nil) }

// namedBroker does not connect yet. It returns nil if no broker is named.
func (a *app) namedBroker() (*broker, error) {
	url, from := a.brokerURL()
	if url == "" {
		return nil, nil
	}
	a.secrets.Add(url)
	for _, node := range nodes.Split(url) {
		a.secrets.Add(node)
	}
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{
		Name: "sekali", DialTimeout: a.flags.timeout, ReconnectMax: 5 * time.Second, Logger: a.logger(), OnState: a.showState(),
	})
	if err != nil {
		return nil, usagef("%s: %s", from, strings.TrimPrefix(err.Error(), "new connection: "))
	}
	a.opened = append(a.opened, conn)
	b := &broker{url: url, from: from, host: conn.VirtualHost(), timeout: a.flags.timeout, conn: conn}
	if b.port, err = rabbit.NewBroker(conn, rabbit.PublisherConfig{}); err != nil {
		return nil, err
	}
	return b, nil
}

func (b *broker) explain(err error) error {
	if err == nil {
		return nil
	}
	return source.ExplainBroker("RabbitMQ at "+b.conn.Address()+" ("+b.from+")", err)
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

// target is a queue, and what the broker says about it.
type target struct {
	queue   string
	known   bool // the broker was asked
	missing bool
	ready   int
}

// look asks the broker for the depth of queues.
func (b *broker) look(ctx context.Context, all []target) error {
	dialer := nodes.Dialer{URLs: nodes.Split(b.url), Timeout: b.timeout, Config: func() amqp.Config { return amqp.Config{} }}
	conn, err := dialer.Dial(ctx, nil)
	if err != nil {
		return b.explain(err)
	}
	hangUp := func() { _ = conn.CloseDeadline(time.Now().Add(time.Second)) }
	defer hangUp()

	for i := range all {
		limited, cancel := context.WithTimeout(ctx, b.timeout)
		stop := context.AfterFunc(limited, hangUp)
		err := all[i].look(conn)
		if !stop() {
			err = context.Cause(limited)
		}
		cancel()
		if err != nil {
			return b.explain(err)
		}
	}
	return nil
}

func (t *target) look(conn *amqp.Connection) error {
	channel, err := conn.Channel()
	if err != nil {
		return err
	}
	q, err := channel.QueueDeclarePassive(t.queue, true, false, false, false, nil)
	e, _ := errors.AsType[*amqp.Error](err)
	switch {
	case err == nil:
		t.ready = q.Messages
		_ = channel.Close()
	case e != nil && e.Code == amqp.NotFound:
		t.missing = true
	case e != nil && e.Code == amqp.AccessRefused: // publishing needs no permission on the queue
		return nil
	default:
		return err
	}
	t.known = true
	return nil
}

// concurrency of a collector.
func (b *broker) concurrency() int { return cmp.Or(b.workers, 8) }
