package blackbox

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func (r *rig) sentAll(aside int) {
	r.Helper()
	r.eventually("an empty outbox", func() bool { return r.count("SELECT count(*) FROM sekali_outbox") == 0 })
	r.eventually(fmt.Sprint(aside, " messages are set aside"), func() bool {
		return r.count("SELECT count(*) FROM sekali_outbox_aside") == aside
	})
}

// sender opens a service whose relay does not wait for a missing queue.
func (r *rig) sender(c router.Config) *service.App {
	r.Helper()
	c.Topology = &rabbit.Topology{QueueType: "classic"}

	return r.open(r.store(4), service.Config{Router: c, Outbox: outbox.Config{UnroutableWait: time.Millisecond}})
}

// The relay starts only after the handler's queue is bound. Otherwise it would set the events aside.
func TestNewHandlerGetsWaitingEvents(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	app := r.sender(router.Config{Topics: rabbit.PubSub("mail")})
	for i := range 20 {
		r.must(app.Outbox().In(r.db).Publish(queue, message.NewMessage("", fmt.Append(nil, i))))
	}
	service.Handle(app, orders, effect, service.Options{})

	r.run(app)
	r.eventually("all effects", func() bool { return r.count("SELECT count(*) FROM effects") >= 20 })
	r.effects(20)
}

func TestReplyAddresses(t *testing.T) {
	t.Parallel()
	for name, topics := range map[string]rabbit.Topics{
		"queues": rabbit.Queues(), "fanout": rabbit.PubSub("s"), "topic": rabbit.TopicExchange("events", "s"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			app := r.sender(router.Config{Topics: topics})
			service.Handle(app, orders, func(ctx context.Context, body []byte) error {
				replies := service.Topic[[]byte]{Name: service.Header(ctx, wire.MetadataReplyTo)}
				return errors.Join(effect(ctx, body), replies.Publish(ctx, app, body))
			}, service.Options{})
			r.run(app)

			request := func(address string) {
				p := event(address, address)
				p.ReplyTo, p.CorrelationId = address, "c-7"
				r.must(r.raw.Publish("", topics.Queue(queue), false, false, p))
			}
			answered := func(address, from string) {
				replies, err := r.raw.Consume(from, "", true, false, false, false, nil)
				r.must(err)
				request(address)

				ctx, cancel := context.WithTimeout(t.Context(), patience)
				defer cancel()
				select {
				case d := <-replies:
					r.says(string(d.Body), address)
					r.says(d.CorrelationId, "c-7")
				case <-ctx.Done():
					t.Fatalf("no reply at %q", address)
				}
			}

			answered("amq.rabbitmq.reply-to", "amq.rabbitmq.reply-to")
			for _, name := range []string{"", "exclusive", "durable"} {
				q, err := r.raw.QueueDeclare(name, name == "durable", false, name != "durable", false, nil)
				r.must(err)
				answered(q.Name, q.Name)
			}

			for address, name := range map[string]string{"amq.direct/a/b": "bound", "/plain": "plain"} { // as in Spring
				_, err := r.raw.QueueDeclare(name, true, false, false, false, nil)
				r.must(err)
				if name == "bound" {
					r.must(r.raw.QueueBind(name, "a/b", "amq.direct", false, nil))
				}
				answered(address, name)
			}

			// A requester with the same Topics names a topic.
			_, err := r.raw.QueueDeclare(topics.Queue("answers"), true, false, false, false, nil)
			r.must(err)
			if exchange := topics.Exchange("answers"); exchange != "" {
				r.must(r.raw.ExchangeDeclare(exchange, topics.ExchangeKind, true, false, false, false, nil))
				r.must(r.raw.QueueBind(topics.Queue("answers"), "answers", exchange, false, nil))
			} else { // and an address that was stored works without its request
				r.must(app.Outbox().In(r.db).Publish("exclusive", message.NewMessage("later", nil)))
			}
			answered("answers", topics.Queue("answers"))
			r.sentAll(0)

			request("amq.gen-gone")
			request("missing")
			r.eventually("all requests", func() bool { return r.count("SELECT count(*) FROM effects") == 9 })
			r.sentAll(1)

			for _, name := range []string{"exclusive.dlq", "durable.dlq", "missing"} {
				ch, err := r.conn.Channel()
				r.must(err)
				_, err = ch.QueueDeclarePassive(name, true, false, false, false, nil)
				if e, ok := errors.AsType[*amqp.Error](err); !ok || e.Code != amqp.NotFound {
					t.Errorf("queue %q: %v, want none", name, err)
				}
			}
		})
	}
}

func TestPrefetch(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	app := r.sender(router.Config{Concurrency: 1, Prefetch: 7})
	release := make(chan struct{})
	defer close(release)
	service.Handle(app, orders, func(context.Context, []byte) error {
		<-release
		return nil
	}, service.Options{})
	r.run(app)

	r.sendEvents(10, 1)
	r.eventually("7 prefetched messages", func() bool { return r.ready(queue) == 3 })
}
