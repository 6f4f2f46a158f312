package router_test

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
)

func (s *shop) sentAll(aside int) {
	s.Helper()
	s.eventually("an empty outbox", func() bool { return s.count("SELECT count(*) FROM sekali_outbox") == 0 })
	if n := s.count("SELECT count(*) FROM sekali_outbox_aside"); n != aside {
		s.Errorf("%d messages were set aside, want %d", n, aside)
	}
}

// sender has an outbox, and one handler that uses it.
func (r *rig) sender(c router.Config, h func(*outbox.Outbox, *message.Message) error) *shop {
	r.Helper()
	r.must(outbox.Migrate(r.Context(), r.db))
	out, err := outbox.Open(r.Context(), r.db, outbox.Config{UnroutableWait: time.Millisecond})
	r.must(err)

	c.Outbox, c.Topology = out, quick()
	c.Topology.QueueType = "classic"
	svc := r.service(r.box("test", 2, new(events)), c, func(msg *message.Message) error { return h(out, msg) })
	return &shop{rig: r, svc: svc, outbox: out}
}

func TestNewHandlerGetsWaitingEvents(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newRig(t).sender(router.Config{Topics: rabbit.PubSub("old")},
		func(_ *outbox.Outbox, msg *message.Message) error { return effect(msg) })
	for i := range 20 {
		s.must(s.outbox.In(s.db).Publish(queue, message.NewMessage("", fmt.Append(nil, i))))
	}
	for _, name := range []string{"mail", "bonus"} {
		sub, err := s.svc.Subscriber(rabbit.PubSub(name))
		s.must(err)
		s.svc.Watermill().AddConsumerHandler(name, queue, sub, func(msg *message.Message) error {
			return insert(msg.Context(), name+string(msg.Payload))
		})
	}

	s.run(s.svc)
	s.eventually("all effects", func() bool { return s.count("SELECT count(*) FROM effects") >= 60 })
	s.effects(60)
}

func TestReplyAddresses(t *testing.T) {
	t.Parallel()
	for name, topics := range map[string]rabbit.Topics{
		"queues": rabbit.Queues(), "fanout": rabbit.PubSub("s"), "topic": rabbit.TopicExchange("events", "s"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newRig(t).sender(router.Config{Topics: topics}, func(out *outbox.Outbox, msg *message.Message) error {
				reply := message.NewMessageWithContext(msg.Context(), "", msg.Payload)
				return errors.Join(effect(msg), out.Publish(msg.Metadata.Get(wire.MetadataReplyTo), reply))
			})
			s.run(s.svc)

			request := func(address string) {
				p := event(address, address)
				p.ReplyTo, p.CorrelationId = address, "c-7"
				s.must(s.raw.Publish("", topics.Queue(queue), false, false, p))
			}
			answered := func(address, from string) {
				replies, err := s.raw.Consume(from, "", true, false, false, false, nil)
				s.must(err)
				request(address)

				ctx, cancel := context.WithTimeout(t.Context(), patience)
				defer cancel()
				select {
				case d := <-replies:
					s.says(string(d.Body), address)
					s.says(d.CorrelationId, "c-7")
				case <-ctx.Done():
					t.Fatalf("no reply at %q", address)
				}
			}

			answered("amq.rabbitmq.reply-to", "amq.rabbitmq.reply-to")
			for _, name := range []string{"", "exclusive", "durable"} {
				q, err := s.raw.QueueDeclare(name, name == "durable", false, name != "durable", false, nil)
				s.must(err)
				answered(q.Name, q.Name)
			}

			for address, name := range map[string]string{"amq.direct/a/b": "bound", "/plain": "plain"} { // as in Spring
				_, err := s.raw.QueueDeclare(name, true, false, false, false, nil)
				s.must(err)
				if name == "bound" {
					s.must(s.raw.QueueBind(name, "a/b", "amq.direct", false, nil))
				}
				answered(address, name)
			}

			// A requester with the same Topics names a topic.
			s.must(s.svc.Publisher().FindTopic(t.Context(), "answers"))
			if exchange := topics.Exchange("answers"); exchange != "" {
				_, err := s.raw.QueueDeclare(topics.Queue("answers"), true, false, false, false, nil)
				s.must(err)
				s.must(s.raw.QueueBind(topics.Queue("answers"), "answers", exchange, false, nil))
			} else { // and an address that was stored works without its request
				s.must(s.svc.Publisher().Publish("exclusive", message.NewMessage("later", nil)))
			}
			answered("answers", topics.Queue("answers"))
			s.sentAll(0)

			request("amq.gen-gone")
			request("missing")
			s.eventually("all requests", func() bool { return s.count("SELECT count(*) FROM effects") == 9 })
			s.sentAll(1)

			for _, name := range []string{"exclusive.dlq", "durable.dlq", "missing"} {
				ch, err := s.channel()
				s.must(err)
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
	c := router.Config{Topics: rabbit.PubSub("s"), Concurrency: 1, Prefetch: 7}
	release := make(chan struct{})
	defer close(release)
	s := newRig(t).sender(c, func(*outbox.Outbox, *message.Message) error { <-release; return nil })
	s.run(s.svc)

	for i := range 10 {
		s.must(s.svc.Publisher().Publish(queue, message.NewMessage(fmt.Sprint(i), nil)))
	}
	s.eventually("7 prefetched messages", func() bool { return s.ready(queue+"_s") == 3 })
}
