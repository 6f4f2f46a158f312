package sim

import (
	"context"
	"errors"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

var (
	errBrokerDown = broker.NotSent.Errorf("the broker is unavailable")
	errNoConfirm  = errors.New("the connection was lost before the confirm")

	_ broker.Counter = (*transport)(nil)
)

// transport is the connection of one process to the broker.
type transport struct {
	server  *brokerServer
	process *process
	service string
}

func (b *brokerServer) connect(p *process, service string) broker.Broker {
	return &transport{server: b, process: p, service: service}
}

func (t *transport) Name() string                           { return "sim" }
func (t *transport) Queue(topic string) string              { return t.service + "." + topic }
func (t *transport) DeadLetterQueues(queue string) []string { return []string{queue + ".dlq"} }
func (t *transport) ToTopics() broker.Publisher             { return publisher{t, t.server.storeInTopic} }
func (t *transport) ToQueues() broker.Publisher             { return publisher{t, t.server.storeInQueue} }
func (t *transport) Close() error                           { return nil }

func (t *transport) Ready() error {
	t.server.mu.Lock()
	defer t.server.mu.Unlock()
	if t.server.isDown() || !t.process.alive() {
		return errBrokerDown
	}

	return nil
}

// Count leaves out unacknowledged and delayed messages, as RabbitMQ does.
func (t *transport) Count(_ context.Context, name string) (broker.Count, error) {
	if err := t.Ready(); err != nil {
		return broker.Count{}, err
	}

	t.server.mu.Lock()
	defer t.server.mu.Unlock()
	if log := t.server.lanes; log != nil && name == t.Queue(log.topic) {
		return log.count(), nil
	}
	q := t.server.queues[name]
	if q == nil {
		return broker.Count{Missing: true}, nil
	}

	return broker.Count{Waiting: len(q.ready) + q.arriving, Consumers: len(q.subscriptions)}, nil
}

type publisher struct {
	*transport

	store func(name string, msg *message.Message, delay time.Duration) error
}

func (p publisher) PublishEach(ctx context.Context, name string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		errs[i] = p.publish(ctx, name, msg)
	}

	return errs
}

func (p publisher) publish(ctx context.Context, name string, msg *message.Message) error {
	if !p.process.alive() {
		return broker.NotSent.Errorf("%w", broker.ErrClosed)
	}
	f, r := p.process.operation(site{atPublish, name}, string(msg.Payload))
	if err := errors.Join(p.process.wait(ctx, r.latency()), p.Ready()); err != nil {
		return broker.NotSent.Errorf("%w", err)
	}

	var delay time.Duration
	slow := r.upTo(time.Second, 12*time.Second)
	switch f {
	case refused:
		return errBrokerDown
	case throttled:
		return broker.ErrFull
	case crashBefore:
		p.process.kill()
		return errNoConfirm
	case requestLost:
		return errNoConfirm
	case timeout:
		return errors.Join(errNoConfirm, p.process.wait(ctx, tcpTimeout))
	case appliedLate:
		delay = slow
	default:
	}
	if err := p.store(name, msg.Copy(), delay); err != nil {
		return err
	}

	switch f {
	case crashAfter:
		p.process.kill()
		return errNoConfirm
	case responseLost, appliedLate:
		return errNoConfirm
	case responseSlow:
		return p.process.wait(ctx, slow)
	default:
		return nil
	}
}
