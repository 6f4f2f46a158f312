package brokertest

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// hostile returns messages that a transport might change, or take for an order. The payload describes each.
func hostile() []*message.Message {
	var all []*message.Message
	add := func(what string, metadata message.Metadata) *message.Message {
		msg := message.NewMessage(strconv.Itoa(len(all)), []byte(what))
		maps.Copy(msg.Metadata, metadata)
		all = append(all, msg)
		return msg
	}

	for what, text := range map[string]string{
		"colons": ":a:b: c", "line ends": "a\r\nb: c\n\nd\r", "escapes": `\n\c\\%41+&=`, "NUL": "a\x00b",
		"invalid UTF-8": "a\xff\xc3", "blanks": " \ta ",
	} {
		add("a value with "+what, message.Metadata{"note": text})
		add("a name with "+what, message.Metadata{text: "1"})
		add("a UUID with "+what, nil).UUID = text
	}
	add("a long UUID", nil).UUID = strings.Repeat("u", 200)
	add("an empty value", message.Metadata{"note": ""})
	add("a long value", message.Metadata{"note": strings.Repeat("long", 4<<10)})
	add("a very long value", message.Metadata{"note": strings.Repeat("long", 50<<10)})
	add("names that differ in case", message.Metadata{"note": "a", "Note": "b", "NOTE": "c"})

	for name, value := range map[string]string{
		"destination": "/queue/sekali-test.elsewhere", "content-length": "1", "type": "order", "message-id": "7",
		"expires": "1", "persistent": "false", "priority": "high", "receipt": "7", "transaction": "7", "Nats-Msg-Id": "7",
	} {
		add("the name "+name, message.Metadata{name: value})
	}
	add("the name Nats-Msg-Id again", message.Metadata{"Nats-Msg-Id": "7"})

	return all
}

func hostileMetadataArrivesOrIsRefused(h *harness) {
	sub := h.subscribe(broker.SubscriberConfig{Concurrency: concurrency})
	sent, want := hostile(), make(map[string]*message.Message)
	for _, msg := range sent {
		want[string(msg.Payload)] = msg
	}
	events := sub.exchange(h.broker.ToTopics(), h.topic, sent, want, true)

	// What has arrived can fail, and must then be able to leave. The text of an error can be anything.
	var retries []*message.Message
	for _, msg := range events {
		retry := copyOf(msg, "1")
		retry.Metadata[wire.HeaderLastError] = " a: b\n\tgröße"
		retry.Metadata[wire.HeaderHistory] = `2020-01-02T03:04:05Z failed "a" 1` + "\n"
		retries = append(retries, retry)

		what := string(msg.Payload)
		want[what] = essence(retry, slices.Collect(maps.Keys(want[what].Metadata))...)
	}
	sub.exchange(h.broker.ToQueues(), h.queue, retries, want, false)
}

// exchange publishes messages, and returns those that have arrived. want says by payload how they must arrive.
func (s *subscription) exchange(
	p broker.Publisher, to string, msgs []*message.Message, want map[string]*message.Message, mayRefuse bool,
) (arrived []*message.Message) {
	h := s.h
	h.Helper()

	type failure struct {
		what string
		err  error
	}
	ctx, cancel := context.WithCancel(h.Context())
	var sending sync.WaitGroup
	h.Cleanup(func() { cancel(); sending.Wait() })
	failures, due := make(chan failure, len(msgs)), make(map[string]*message.Message)
	for _, msg := range msgs {
		due[string(msg.Payload)] = want[string(msg.Payload)]
	}
	sending.Go(func() {
		for _, msg := range msgs {
			if err := repeat(ctx, p, to, msg); err != nil {
				failures <- failure{string(msg.Payload), err}
			}
		}
	})

	for len(due) > 0 {
		select {
		case f := <-failures:
			if !mayRefuse {
				h.Fatalf("a message with %s has arrived, but its retry is refused, so it could never leave: %v", f.what, f.err)
			}
			delete(due, f.what)
		case got, open := <-s.messages:
			if !open {
				h.Fatalf("the subscription has ended")
			}
			if sent := due[string(got.Payload)]; sent != nil {
				h.sameAs(sent, got)
				delete(due, string(got.Payload))
				arrived = append(arrived, got)
			}
			got.Ack()
		case <-time.After(h.config.timeout()):
			h.Fatalf("waited %s for messages that were not refused, with: %q", h.config.timeout(), slices.Sorted(maps.Keys(due)))
		}
	}

	return arrived
}

// refusesTopic reports whether Declare, or else Subscribe, fails with an error that is broker.Refused.
func (h *harness) refusesTopic(topic string) bool {
	if d, ok := broker.As[broker.Declarer](h.broker); ok {
		return broker.ResultOf(d.Declare(h.Context(), topic, h.broker.Queue(topic))) == broker.Refused
	}

	subscriber, err := h.broker.Subscriber(broker.SubscriberConfig{})
	h.must("new subscriber", err)
	defer func() { _ = subscriber.Close() }()
	_, err = subscriber.Subscribe(h.Context(), topic)

	return broker.ResultOf(err) == broker.Refused
}

func similarNamesStayApart(h *harness) {
	type route struct {
		by   broker.Publisher
		name string
		sub  *subscription
	}
	var routes []route
	for _, suffix := range []string{"", ".a", "-a", "_a"} {
		topic := h.topic + suffix
		if suffix == "_a" && h.refusesTopic(topic) { // as Kafka does beside ".a"
			continue
		}
		routes = append(routes, route{h.broker.ToTopics(), topic, h.subscribeOn(h.broker, topic, broker.SubscriberConfig{})})
	}

	dead := h.broker.DeadLetterQueues(h.queue)[0]
	if d, ok := broker.As[broker.Declarer](h.broker); ok && !h.config.Isolated {
		h.must("declare a queue without a topic", d.Declare(h.Context(), "", dead+wire.Unstorable))
	}
	for _, queue := range []string{dead, dead + wire.Unstorable} {
		routes = append(routes, route{h.broker.ToQueues(), queue, h.subscribeOn(h.broker, queue, broker.SubscriberConfig{Queues: true})})
	}

	// If two names are one queue, their subscribers compete, and each can get its own message by chance. So a second one comes while
	// the right subscriber is busy.
	for _, r := range routes {
		var confirms []func()
		send := func(id string) { confirms = append(confirms, h.send(r.by, r.name, message.NewMessage(id, nil))) }
		send(r.name)
		first := r.sub.expect(r.name, "the message for "+r.name)
		send(r.name + " again")

		time.Sleep(quiet)
		for _, other := range routes {
			if other.name != r.name {
				other.sub.expectNone(other.name, r.name)
			}
		}

		first.Ack()
		r.sub.expect(r.name+" again", "the second message for "+r.name).Ack()
		for _, confirmed := range confirms {
			confirmed()
		}
	}
}

// expectNone fails if a message for this other name waits. Copies of the subscription's own ones are allowed.
func (s *subscription) expectNone(own, other string) {
	s.h.Helper()
	select {
	case msg := <-s.messages:
		if msg == nil {
			return
		}
		if strings.TrimSuffix(msg.UUID, " again") != own {
			s.h.Fatalf("%q got the message for %q", own, other)
		}
		msg.Ack()
	default:
	}
}

func eventsMayShareAUUID(h *harness) {
	other := h.topic + "2"
	sub, otherSub := h.subscribe(broker.SubscriberConfig{}), h.subscribeOn(h.broker, other, broker.SubscriberConfig{})

	for _, step := range []struct {
		what, topic, payload, event string
		sub                         *subscription
	}{
		{"the first event", h.topic, "a", "1", sub},
		{"the event with a known UUID and another payload", h.topic, "b", "1", sub},
		{"the event with a known UUID and other metadata", h.topic, "b", "2", sub},
		{"the event with a known UUID on another topic", other, "b", "2", otherSub},
	} {
		sent := message.NewMessage("1", []byte(step.payload))
		sent.Metadata["event_id"] = step.event
		confirmed := h.send(h.broker.ToTopics(), step.topic, sent)

		got := step.sub.next(step.what)
		h.sameAs(sent, got)
		got.Ack()
		confirmed()
	}
}

// A broker may give such a message an ID. But one that changes is a new idempotency key for each delivery.
func emptyUUIDIsNotInvented(h *harness) {
	sub := h.subscribe(broker.SubscriberConfig{})
	confirmed := h.event("")
	first := sub.next("the message without a UUID")
	sub.close()

	sub = h.subscribe(broker.SubscriberConfig{})
	again := sub.expect(first.UUID, "the message without a UUID, with the UUID of its first delivery")
	retry := copyOf(again, "1")
	again.Ack()
	confirmed()

	confirmed = h.send(h.broker.ToQueues(), h.queue, retry)
	sub.expect(first.UUID, "the retry of the message without a UUID").Ack()
	confirmed()
}
