package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/nodes"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// broker is the RabbitMQ that the operator named.
type broker struct {
	url     string
	from    string
	host    string // virtual host
	timeout time.Duration
	conn    *rabbit.Connection
	workers int // of a collector; 0 means the default
}

func (a *app) brokerURL() (url, from string) {
	return a.either("--amqp", a.flags.amqp, "SEKALI_AMQP_URL")
}

// broker connects. The error says what is wrong with the URL or the server.
func (a *app) broker(ctx context.Context) (*broker, error) {
	url, from := a.brokerURL()
	if url == "" {
		return nil, usagef("which broker? Give --amqp URL, or set SEKALI_AMQP_URL")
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
	// The connection would try again and again, so this finds faults first.
	return b, b.look(ctx, nil)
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
	queue     string
	letters   int64 // that a redrive would send to it
	itself    bool  // it is a dead letter queue from which letters were collected
	known     bool  // the broker was asked
	missing   bool
	ready     int
	consumers int
	status    *dlq.Status // of its consumer; nil if none is registered
}

// look asks the broker for the depth and the consumers of queues.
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
		t.ready, t.consumers = q.Messages, q.Consumers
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

// check returns why letters cannot be sent to these queues, and what else is worth a warning. A ramp needs the
// results of their consumers.
func check(all []target, ramp bool) (faults, warnings []string) {
	for _, t := range all {
		switch {
		case t.missing:
			faults = append(faults, fmt.Sprintf("queue %q does not exist: create it, or leave its %s out with --queue", t.queue, plural(t.letters, "letter")))
		case t.itself:
			faults = append(faults, fmt.Sprintf("queue %q is itself a dead letter queue, and nothing says where its %s died: say where they belong with sekali dlq edit --to QUEUE", t.queue, plural(t.letters, "letter")))
		case ramp && t.status != nil && t.status.State == dlq.PausedByOperator:
			faults = append(faults, fmt.Sprintf("consumer %q is paused, so a ramp gets no results: first %s", t.status.Consumer, suggestResume(t.status.Consumer)))
		case ramp && t.known && t.consumers == 0 && (t.status == nil || t.status.State != dlq.StoppedItself):
			faults = append(faults, fmt.Sprintf("queue %q has no consumer, so a ramp gets no results: start its service first", t.queue))
		case t.status != nil && (t.status.State == dlq.PausedByOperator || t.status.State == dlq.StoppedItself):
			warnings = append(warnings, fmt.Sprintf("letters will wait in the queue, because consumer %q is %s: %s", t.status.Consumer, t.status.State, t.status.Why))
		case t.known && t.consumers == 0:
			warnings = append(warnings, fmt.Sprintf("queue %q has no consumer: letters will wait there until its service is started", t.queue))
		}
		if t.status != nil && t.status.Uncollected() > 0 {
			then := "not sent"
			if ramp {
				then = "not counted here, but --ramp collects and sends them, too"
			}
			warnings = append(warnings, fmt.Sprintf("%s in %s: not collected yet, so %s", plural(t.status.Uncollected(), "dead letter"), t.status.Broker.DeadLetterQueue, then))
		}
	}
	return faults, warnings
}
