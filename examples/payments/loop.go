package main

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/url"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/rabbit"
)

const (
	// queue is also the consumer's name, under which the claims are stored. Under another name, duplicates would run again.
	queue = "payments"

	maxAttempts = 5
	firstDelay  = 100 * time.Millisecond
	maxDelay    = 5 * time.Second
)

// loop consumes the queue, one message at a time. It acknowledges a message only after its claim has committed.
type loop struct {
	box         *inbox.Inbox
	virtualHost string
	handle      func(context.Context, amqp.Delivery) error
}

// consume returns nil when ctx has ended, and the running handler has finished.
func (l *loop) consume(ctx context.Context, ch *amqp.Channel) error {
	err := l.box.Register(ctx, inbox.Consumer{Name: queue, Queue: l.registryQueue(), KeyRule: inbox.DefaultKey.String()})
	if err != nil {
		return err
	}
	defer l.box.Ended(context.WithoutCancel(ctx), queue) // or "sekali status" takes the stop for a crash

	if err := ch.Qos(20, 0, false); err != nil { // otherwise each restart returns the whole backlog
		return err
	}
	deliveries, err := ch.ConsumeWithContext(ctx, queue, "", false, false, false, false, nil)
	if err != nil {
		return err
	}

	for d := range deliveries { // until ctx ends, or the channel is closed
		err := l.retry(ctx, d)
		switch {
		case err == nil: // committed, now or earlier
			err = d.Ack(false)
		case ctx.Err() != nil:
			return nil // the closed channel returns the message to its queue
		default:
			slog.Default().ErrorContext(ctx, "the message becomes a dead letter", "id", d.MessageId, "err", err)
			err = d.Nack(false, false)
		}
		if err != nil {
			return err
		}
	}

	if ctx.Err() == nil {
		return errors.New("the channel was closed") // open a new one, or start the service again
	}
	return nil
}

// registryQueue returns the queue's name in Sekali's registry of consumers: "payments" in the virtual host "/", and
// "/billing/payments" in the virtual host "billing".
func (l *loop) registryQueue() string {
	if l.virtualHost == "/" {
		return queue
	}
	return "/" + url.PathEscape(l.virtualHost) + "/" + queue
}

// retry calls once with exponential backoff. It returns an error if the message cannot succeed, or ctx ends.
func (l *loop) retry(ctx context.Context, d amqp.Delivery) error {
	attempt := 1
	for delay := firstDelay; ; delay = min(2*delay, maxDelay) {
		outcome, err := l.once(inbox.WithAttempt(ctx, attempt), d)
		if err == nil { // Processed, or Duplicate
			return nil
		}
		if isHopeless(outcome, err) {
			return err
		}

		// Later means that another copy is running. Like a deadlock or an outage, it costs no attempt.
		if outcome != inbox.Later && inbox.ClassOf(err) == driver.Plain {
			attempt++
		}
		if attempt > maxAttempts {
			return err
		}

		slog.Default().WarnContext(ctx, "the message is retried", "id", d.MessageId, "delay", delay, "err", err)
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// isHopeless reports whether no retry can help: the key was processed with other content, the message has no key, the
// handler has committed by itself, or it has returned inbox.Permanent.
func isHopeless(outcome inbox.Outcome, err error) bool {
	return outcome == inbox.Conflict || errors.Is(err, inbox.ErrNoKey) || errors.Is(err, inbox.ErrSplit) ||
		inbox.ClassOf(err) == driver.Permanent
}

// once runs the handler in one transaction with the message's claim, unless that claim exists.
func (l *loop) once(ctx context.Context, d amqp.Delivery) (inbox.Outcome, error) {
	m := newKeySource(d)
	found, err := inbox.ReadKey(inbox.DefaultKey, m)
	if err != nil {
		return inbox.Failed, err
	}

	claim := inbox.Claim{Consumer: queue, Key: found.Key}
	claim.Fingerprint, claim.Content = inbox.Fingerprints(m)
	return l.box.Do(found.Context(ctx), claim, func(ctx context.Context) error { return l.handle(ctx, d) })
}

// keySource is a delivery as an inbox.Message. It has the headers and AMQP properties under the names that a service
// gives them, so both derive the same key and fingerprint.
type keySource struct{ msg *message.Message }

func newKeySource(d amqp.Delivery) keySource {
	msg, _ := rabbit.DefaultMarshaler{}.Unmarshal(d) // never fails
	return keySource{msg}
}

// Header implements inbox.Message. An exact name wins over one in another letter case.
func (s keySource) Header(name string) (any, bool) {
	if value, ok := s.msg.Metadata[name]; ok {
		return value, true
	}
	for other, value := range s.msg.Metadata {
		if strings.EqualFold(other, name) {
			return value, true
		}
	}
	return nil, false
}

// MessageID implements inbox.Message. RabbitMQ's JMS client sends the ID as a header.
func (s keySource) MessageID() string { return cmp.Or(s.msg.UUID, s.msg.Metadata["JMSMessageID"]) }

// Body implements inbox.Message.
func (s keySource) Body() []byte { return s.msg.Payload }
