package producers

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"
	"time"

	amqp10 "github.com/Azure/go-amqp"
	"github.com/cloudevents/sdk-go/v2/binding/spec"
	"github.com/cloudevents/sdk-go/v2/event"
	"github.com/cloudevents/sdk-go/v2/types"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func lampEvent(w *world) event.Event {
	w.Helper()
	e := event.New()
	e.SetSource("/shop")
	e.SetID("order-1")
	e.SetType("order.placed")
	e.SetTime(time.Date(2026, 12, 17, 10, 0, 0, 0, time.UTC))
	w.must(e.SetData(event.ApplicationJSON, map[string]string{"item": "lamp"}))
	return e
}

// amqp10Sender sends to the queue, which must exist.
func amqp10Sender(t *testing.T, broker string) *amqp10.Sender {
	t.Helper()
	old, err := amqp.Dial(broker)
	testkit.Must(t, err)
	version, _ := old.Properties["version"].(string)
	testkit.Must(t, old.Close())
	if strings.HasPrefix(version, "3.") {
		t.Skipf("RabbitMQ %s hides application properties from clients of AMQP 0-9-1", version)
	}
	u, err := url.Parse(broker)
	testkit.Must(t, err)
	conn, err := amqp10.Dial(t.Context(), broker, &amqp10.ConnOptions{HostName: "vhost:" + strings.TrimPrefix(u.Path, "/")})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	session, err := conn.NewSession(t.Context(), nil)
	testkit.Must(t, err)
	sender, err := session.NewSender(t.Context(), "/queues/"+queue, nil)
	testkit.Must(t, err)
	return sender
}

// RabbitMQ makes headers of the application properties that clients of AMQP 1.0 send, such as Qpid JMS.
func TestAMQP10(t *testing.T) {
	testkit.FullOnly(t)
	w := newWorld(t, testkit.NewVirtualHost(t))
	sender := amqp10Sender(t, w.broker)
	send := func(properties map[string]any) func() {
		return func() {
			w.must(sender.Send(t.Context(), &amqp10.Message{
				Header: &amqp10.MessageHeader{Durable: true},
				// JMS creates a new one for each sending.
				Properties:            &amqp10.MessageProperties{MessageID: "ID:" + time.Now().String()},
				ApplicationProperties: properties, Data: [][]byte{[]byte(lamp)},
			}, nil))
		}
	}
	t.Run("JMS", func(*testing.T) {
		w.twice("order-1", lamp, send(map[string]any{"event_id": "order-1"}))
	})
	for _, prefix := range []string{"cloudEvents:", "cloudEvents_"} {
		t.Run("CloudEvents, "+prefix, func(*testing.T) {
			e, properties := lampEvent(w), map[string]any{}
			e.SetSource("/shop/" + prefix)
			for _, a := range spec.New().Latest().Attributes() {
				if v := a.Get(e.Context); v != nil {
					text, err := types.Format(v)
					w.must(err)
					properties[prefix+a.Name()] = text
				}
			}
			w.twice("/shop/"+prefix+"|order-1", lamp, send(properties))
		})
	}
}

// An event of the Go SDK in structured mode.
func TestCloudEventsSDK(t *testing.T) {
	testkit.FullOnly(t)
	w := newWorld(t, testkit.NewVirtualHost(t))
	ch := testkit.Channel(t, w.broker)
	body, err := json.Marshal(lampEvent(w))
	w.must(err)
	w.twice("/shop|order-1", string(body), func() {
		w.must(ch.PublishWithContext(t.Context(), "", queue, true, false, amqp.Publishing{ContentType: event.ApplicationCloudEventsJSON, Body: body}))
	})
}
