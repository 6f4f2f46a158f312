package brokers

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Our marshaler fits watermill-amqp's configuration, and the other way round.
var (
	_ wamqp.Marshaler  = rabbit.DefaultMarshaler{}
	_ rabbit.Marshaler = wamqp.DefaultMarshaler{}
)

func receive(t *testing.T, msgs <-chan *message.Message) *message.Message {
	t.Helper()
	select {
	case m, ok := <-msgs:
		if ok {
			return m
		}
		t.Fatal("the channel of messages was closed")
	case <-time.After(2 * time.Minute):
		t.Fatal("no message came")
	}
	return nil
}

// The first step to Sekali: watermill-amqp gets our marshaler, and reads messages that its own
// one nacks again and again.
func TestMarshalerInWatermillAMQP(t *testing.T) {
	url, q := testkit.NewVirtualHost(t), testkit.Name(t)
	config := wamqp.NewDurableQueueConfig(url)
	config.Marshaler = rabbit.DefaultMarshaler{}
	sub, err := wamqp.NewSubscriber(config, watermill.NopLogger{})
	testkit.Must(t, err)
	defer sub.Close()
	msgs, err := sub.Subscribe(context.Background(), q)
	testkit.Must(t, err)

	conn, err := amqp091.Dial(url)
	testkit.Must(t, err)
	defer conn.Close()
	ch, err := conn.Channel()
	testkit.Must(t, err)
	testkit.Must(t, ch.PublishWithContext(context.Background(), "", q, true, false, amqp091.Publishing{
		MessageId: "m1", CorrelationId: "c1",
		Headers: amqp091.Table{"n": int64(5), "x-death": []any{amqp091.Table{"count": int64(1)}}, "nil": nil},
	}))
	m := receive(t, msgs)
	if m.UUID != "m1" || m.Metadata["n"] != "5" || m.Metadata[wire.MetadataCorrelation] != "c1" {
		t.Errorf("got %q %v", m.UUID, m.Metadata)
	}
	m.Ack()

	pub, err := wamqp.NewPublisher(config, watermill.NopLogger{})
	testkit.Must(t, err)
	defer pub.Close()
	testkit.Must(t, pub.Publish(q, message.NewMessage("u2", []byte("x"))))
	if m = receive(t, msgs); m.UUID != "u2" || m.Metadata[wire.MetadataMessageID] != "u2" {
		t.Errorf("got %q %v", m.UUID, m.Metadata)
	}
	m.Ack()
}

// watermill-amqp marks a redelivered message in its metadata. A dead letter or retry is
// another delivery, and must not have the mark.
func TestRedeliveryMarkIsNotSentOn(t *testing.T) {
	url, q := testkit.NewVirtualHost(t), testkit.Name(t)
	config := wamqp.NewDurableQueueConfig(url)
	config.Marshaler = rabbit.DefaultMarshaler{}
	sub, err := wamqp.NewSubscriber(config, watermill.NopLogger{})
	testkit.Must(t, err)
	defer sub.Close()
	msgs, err := sub.Subscribe(context.Background(), q)
	testkit.Must(t, err)
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{QueueType: "classic"}})
	testkit.Must(t, err)
	defer pub.Close()
	testkit.Must(t, pub.Publish("dead", message.NewMessage("first", nil))) // declares the queue
	testkit.Must(t, pub.Publish(q, message.NewMessage("m", nil)))
	receive(t, msgs).Nack()
	m := receive(t, msgs)
	if !wamqp.IsMessageRedelivered(m) {
		t.Fatalf("the message has no mark: %v", m.Metadata)
	}
	testkit.Must(t, pub.ToQueues().PublishEach(context.Background(), "dead", m)[0])
	m.Ack()

	raw, err := amqp091.Dial(url)
	testkit.Must(t, err)
	defer raw.Close()
	ch, err := raw.Channel()
	testkit.Must(t, err)
	for _, id := range []string{"first", "m"} {
		d, ok, err := ch.Get("dead", true)
		testkit.Must(t, err)
		if _, marked := d.Headers[wamqp.MetadataRedeliveredKey]; !ok || d.MessageId != id || marked {
			t.Errorf("got %v, %q with headers %v", ok, d.MessageId, d.Headers)
		}
	}
}

// The second step: old and new instances share a queue, with publishers of both.
func TestOldAndNewInstancesSideBySide(t *testing.T) {
	testkit.FullOnly(t)
	url, topic, service := testkit.NewVirtualHost(t), testkit.Name(t), "stock"
	old := wamqp.NewDurablePubSubConfig(url, wamqp.GenerateQueueNameTopicNameWithSuffix(service))
	oldSub, err := wamqp.NewSubscriber(old, watermill.NopLogger{})
	testkit.Must(t, err)
	defer oldSub.Close()
	oldPub, err := wamqp.NewPublisher(old, watermill.NopLogger{})
	testkit.Must(t, err)
	defer oldPub.Close()
	oldMsgs, err := oldSub.Subscribe(context.Background(), topic) // declares
	testkit.Must(t, err)

	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	defer conn.Close()
	topics := rabbit.PubSub(service)
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topics: topics, CloseTimeout: 3 * time.Second})
	testkit.Must(t, err)
	defer sub.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topics: topics})
	testkit.Must(t, err)
	defer pub.Close()
	newMsgs, err := sub.Subscribe(context.Background(), topic)
	testkit.Must(t, err)

	for i := range 100 {
		m := message.NewMessage(fmt.Sprint(i), []byte("x"))
		m.Metadata["colour"] = "red"
		if i%2 == 0 {
			testkit.Must(t, oldPub.Publish(topic, m))
		} else {
			testkit.Must(t, pub.Publish(topic, m))
		}
	}
	seen, byOld, byNew := map[string]bool{}, 0, 0
	for len(seen) < 100 {
		var m *message.Message
		select {
		case m = <-oldMsgs:
			byOld++
		case m = <-newMsgs:
			byNew++
		case <-time.After(2 * time.Minute):
			t.Fatalf("%d of 100 messages came", len(seen))
		}
		if m.Metadata["colour"] != "red" {
			t.Errorf("metadata of %q: %v", m.UUID, m.Metadata)
		}
		seen[m.UUID] = true
		m.Ack()
	}
	if byOld == 0 || byNew == 0 || byOld+byNew != 100 {
		t.Errorf("old instance %d, new instance %d", byOld, byNew)
	}
}
