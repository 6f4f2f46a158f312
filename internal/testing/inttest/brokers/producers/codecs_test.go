package producers

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	amqp10 "github.com/Azure/go-amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/cloudevents/sdk-go/v2/event"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

type order struct {
	ID   string `json:"id"`
	Item string `json:"item"`
}

// A JMS TextMessage is a string in an amqp-value section.
func TestAHandlerGetsTheValueOfAnAMQP10Message(t *testing.T) {
	broker, events, orders := testkit.NewVirtualHost(t), make(chan inbox.Event, 100), make(chan order, 100)
	db := pginbox.Database(testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t)), pginbox.Config{})
	app, err := service.Open(t.Context(), db, broker, service.Config{
		Name: "stock", Migrate: true, Logger: new(testkit.Log).Logger(),
		Hooks: inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { events <- e }},
	})
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	service.Handle(app, service.Topic[order]{Name: queue}, func(_ context.Context, o order) error {
		orders <- o
		return nil
	}, service.Options{Key: "json:/id, message-id", MaxAttempts: 1})
	testkit.Serve(t, app)

	sender := amqp10Sender(t, broker)
	send := func(m amqp10.Message) inbox.Event {
		m.Header = &amqp10.MessageHeader{Durable: true}
		m.Properties = &amqp10.MessageProperties{MessageID: "ID:" + time.Now().String()} // new for each send, as in JMS
		testkit.Must(t, sender.Send(t.Context(), &m, nil))
		testkit.Until(t, "the message is handled", func() bool { return len(events) > 0 })
		return <-events
	}

	long := strings.Repeat("lamp", 100)
	for want, m := range map[order]amqp10.Message{
		{"text", "Käse"}:   {Value: `{"id":"text","item":"Käse"}`},
		{"long", long}:     {Value: `{"id":"long","item":"` + long + `"}`},
		{"binary", "lamp"}: {Value: []byte(`{"id":"binary","item":"lamp"}`)},
		{"footer", "lamp"}: {Value: `{"id":"footer","item":"lamp"}`, Footer: amqp10.Annotations{"x-sum": "7"}},
		{"parts", "lamp"}:  {Data: [][]byte{[]byte(`{"id":"parts",`), []byte(`"item":"lamp"}`)}},
	} {
		if e := send(m); e.Outcome != inbox.Processed || e.Claim.Key != want.ID {
			t.Errorf("%s: %s under the key %q (%v)", want.ID, e.Outcome, e.Claim.Key, e.Err)
		} else if got := <-orders; got != want {
			t.Errorf("the handler got %v, want %v", got, want)
		} else if e := send(m); e.Outcome != inbox.Duplicate {
			t.Errorf("%s: the copy is %s (%v)", want.ID, e.Outcome, e.Err)
		}
	}

	if e := send(amqp10.Message{Value: map[string]any{"id": "map"}}); e.Err == nil || !strings.Contains(e.Err.Error(), "TextMessage") {
		t.Errorf("a map is %s (%v), want an error that names the fix", e.Outcome, e.Err)
	}
}

func TestAWatermillHandlerReadsAMQP10WithBody(t *testing.T) {
	broker := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, broker)
	testkit.Declare(t, ch, amqp.Table{}, queue)
	testkit.Must(t, amqp10Sender(t, broker).Send(t.Context(), &amqp10.Message{Value: lamp}, nil))

	msg, err := rabbit.DefaultMarshaler{}.Unmarshal(testkit.Take(t, ch, queue))
	testkit.Must(t, err)
	if got := rabbit.Body(msg); string(got) != lamp || string(msg.Payload) != "\x00Sw\xa1\x0f"+lamp {
		t.Errorf("the body is %q, and the payload %q", got, msg.Payload)
	}
	if got := rabbit.Body(message.NewMessage("1", []byte(lamp))); string(got) != lamp {
		t.Errorf("a plain body is %q", got)
	}
}

func TestTheCloudEventsCodecAgreesWithTheSDK(t *testing.T) {
	want, codec := order{"o-1", "lamp"}, service.CloudEvents[order]{}
	msg, err := service.Topic[order]{Name: "orders paid", Type: "order.paid", Codec: codec}.Message(t.Context(), want)
	testkit.Must(t, err)

	var e event.Event
	var got order
	testkit.Must(t, json.Unmarshal(msg.Payload, &e))
	testkit.Must(t, e.Validate())
	testkit.Must(t, e.DataAs(&got))
	if got != want || e.ID() != msg.Metadata.Get("event_id") || e.Type() != "order.paid" {
		t.Errorf("the SDK reads %v", e)
	}

	for _, data := range []any{want, []byte(`{"id":"o-1","item":"lamp"}`)} { // bytes become data_base64
		testkit.Must(t, e.SetData(event.ApplicationJSON, data))
		body, err := json.Marshal(e)
		testkit.Must(t, err)

		if got, err := codec.Decode(body); got != want {
			t.Errorf("%s is read as %v (%v)", body, got, err)
		}
	}
}
