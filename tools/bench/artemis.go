package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	_ "github.com/sekali-mq/sekali/router/artemis"
)

// The rows are added here, because -against leaves this file out for a commit without the transport.
func init() {
	artemis := &otherBroker{folder: "router/artemis", url: testkit.ArtemisURL, fill: fillArtemis(0)}
	grouped := &otherBroker{folder: artemis.folder, url: artemis.url, fill: fillArtemis(1000)}
	systems = append(systems, withDistant(
		system{name: "Artemis", peer: "Artemis by hand", store: onPgx, broker: artemis, run: app{}.run},
		system{name: "Artemis by hand", store: onPgx, broker: artemis, run: byHandArtemis},
	)...)
	systems = append(systems, system{name: "Artemis, 1,000 groups", peer: "Artemis", store: onPgx, broker: grouped, run: app{}.run})
}

// artemisCredit is what package artemis asks of the broker for 32 workers.
const artemisCredit = 4 * workers

// anycast asks Artemis for a queue, not a topic.
var anycast = []string{"queue"}

// onArtemis calls use with a session on a connection of its own.
func onArtemis(ctx context.Context, address string, use func(*amqp.Session) error) error {
	conn, err := amqp.Dial(ctx, strings.Replace(address, "artemis://", "amqp://", 1), nil)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()

	session, err := conn.NewSession(ctx, nil)
	if err != nil {
		return err
	}
	return use(session)
}

// fillArtemis sends the same events as on RabbitMQ, as durable messages in so many groups, or in none.
func fillArtemis(groups int) func(context.Context, work, int) error {
	return func(ctx context.Context, w work, messages int) error {
		var all []*amqp.Message
		for i, e := range orders(messages, 0, 0) {
			m := amqp.NewMessage(e.Body)
			m.Header = &amqp.MessageHeader{Durable: true, Priority: 4}
			m.Properties = &amqp.MessageProperties{MessageID: e.MessageId, ContentType: &e.ContentType}
			if groups > 0 {
				m.Properties.GroupID = new(fmt.Sprint(i % groups))
			}
			all = append(all, m)
		}

		return onArtemis(ctx, w.Broker, func(session *amqp.Session) error { return sendAll(ctx, session, w.Queue, all) })
	}
}

// sendAll waits only for the last message, because the broker stores in order.
func sendAll(ctx context.Context, session *amqp.Session, queue string, all []*amqp.Message) error {
	sender, err := session.NewSender(ctx, queue, &amqp.SenderOptions{TargetCapabilities: anycast})
	if err != nil {
		return err
	}

	last := len(all) - 1
	for _, m := range all[:last] {
		if _, err := sender.SendWithReceipt(ctx, m, nil); err != nil {
			return err
		}
	}
	return sender.Send(ctx, all[last], nil)
}

// byHandArtemis is the hand-written claim on go-amqp and pgx.
func byHandArtemis(ctx context.Context, w work) error {
	pool, err := openPgx(ctx, w.Database, workers)
	if err != nil {
		return err
	}
	defer pool.Close()

	finishing := context.WithoutCancel(ctx) // a shutdown lets a message finish
	handleNext := func(receiver *amqp.Receiver) error {
		m, err := receiver.Receive(ctx, nil)
		if err != nil {
			return err
		}
		e, err := decode(m.GetData())
		if err != nil {
			return err
		}
		if err := withClaim(finishing, pool, e); err != nil {
			return err
		}
		return receiver.AcceptMessage(finishing, m)
	}

	return onArtemis(ctx, w.Broker, func(session *amqp.Session) error {
		options := &amqp.ReceiverOptions{Credit: artemisCredit, SourceCapabilities: anycast}
		receiver, err := session.NewReceiver(ctx, w.Queue, options)
		if err != nil {
			return err
		}

		var working sync.WaitGroup
		errs := make([]error, w.concurrency())
		for i := range errs {
			working.Go(func() {
				err := handleNext(receiver)
				for ; err == nil; err = handleNext(receiver) {
					w.settle()
				}
				if ctx.Err() == nil {
					errs[i] = err
				}
			})
		}
		working.Wait()

		return errors.Join(errs...)
	})
}
