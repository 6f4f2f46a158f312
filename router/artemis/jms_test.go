package artemis_test

import (
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/Azure/go-amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/artemis"
)

func TestEachBodyTypeArrives(t *testing.T) {
	t.Parallel()
	address, queue := testkit.ArtemisURL(t), testkit.Name(t)
	java, large := jms.New(t, address), strings.Repeat("größe 📦", 40_000)
	next := subscribe(t, connect(t, address, artemis.Config{}), queue, broker.SubscriberConfig{})

	for _, c := range []struct {
		kind              jms.Kind
		body              any
		want, contentType string // with a content type, want is a part of the payload
	}{
		{jms.Text, "größe 📦", "größe 📦", ""},
		{jms.Text, large, large, ""},
		{jms.Text, nil, "", ""},
		{jms.Empty, nil, "", ""},
		{jms.Bytes, []byte{0, 255}, "\x00\xff", ""},
		{jms.Map, map[string]any{}, `{}`, ""},
		{jms.Map, map[string]any{"b": []byte{1}, "f": 2.0, "<": 1e10}, `{"<":1.0E10,"b":"AQ==","f":2.0}`, ""},
		{jms.Map, map[string]any{"c": jms.Char('€'), "s": large}, `{"c":"€","s":"` + large + `"}`, ""},
		{jms.Map, map[string]any{"kept": math.NaN()}, "kept", "message/x-amqp-1.0"},
		{jms.Stream, []any{int64(7), jms.Char('x'), true}, `[7,"x",true]`, ""},
		{jms.Object, jms.Order{ID: "o-1"}, "o-1", "application/x-java-serialized-object"},
	} {
		id, got := java.Send("queue://"+queue, jms.Message{Kind: c.kind, Body: c.body}), next()
		whole := string(got.Payload) == c.want || c.contentType != "" && strings.Contains(string(got.Payload), c.want)
		if !whole || got.UUID != id || got.Metadata["amqp-content-type"] != c.contentType {
			t.Errorf("%s %s arrived as %s %.80q with %v, want %.80q", c.kind, id, got.UUID, got.Payload, got.Metadata, c.want)
		}
	}
}

func TestHeadersGoFromJavaAndBack(t *testing.T) {
	t.Parallel()
	address, queue := testkit.ArtemisURL(t), testkit.Name(t)
	java, b := jms.New(t, address), connect(t, address, artemis.Config{})
	id := java.Send("queue://"+queue, jms.Message{
		Kind: jms.Text, Body: "{}", Type: "paid", CorrelationID: "c-7", ReplyTo: "topic://answers", Priority: 7,
		Properties: map[string]any{"n": int64(3), "JMSXGroupID": "g"},
	})

	got := subscribe(t, b, queue, broker.SubscriberConfig{Selector: "JMSType = 'paid'"})()
	want := message.Metadata{
		"JMSMessageID": id, "JMSXGroupID": "g", "amqp-type": "paid", "amqp-correlation-id": "c-7", "n": "3",
		"amqp-reply-to": "/topic/answers", "amqp-priority": "7", "priority": "7", "sekali_jms_text": "true",
		"timestamp": got.Metadata["timestamp"],
	}
	if !reflect.DeepEqual(got.Metadata, want) {
		t.Errorf("the metadata is %v, want %v", got.Metadata, want)
	}

	delete(got.Metadata, "sekali_jms_text")
	got.Metadata["amqp-content-type"] = "application/json"
	testkit.Must(t, publish(t, b, queue+".out", got))
	back, _ := java.Receive("queue://"+queue+".out", "JMSType = 'paid' AND JMSCorrelationID = 'c-7'", patience)
	if back.Kind != jms.Text || back.Body != "{}" || back.Type != "paid" || back.ReplyTo != "topic://answers" ||
		back.Priority != 7 || back.NonPersistent || back.Properties["JMSXGroupID"] != "g" || back.Properties["n"] != "3" {
		t.Errorf("Java got %+v", back)
	}
}

func TestEachQueueGetsItsOwnDeadLettersOfASharedGroup(t *testing.T) {
	t.Parallel()
	address, topic := testkit.ArtemisURL(t), testkit.Name(t)
	services := make(map[string]*artemis.Transport)
	for _, name := range []string{"stock", "mail"} {
		services[name] = connect(t, address, artemis.Config{Service: name, PubSub: true})
		testkit.Must(t, services[name].Declare(t.Context(), topic, ""))
	}
	grouped := jms.Message{Kind: jms.Empty, Properties: map[string]any{"JMSXGroupID": topic}}
	id := jms.New(t, address).Send("topic://"+topic, grouped)
	testkit.Must(t, publish(t, services["mail"], topic, event("ours")))
	for name := range services {
		testkit.ManageArtemis(t, address, "queue."+name+"."+topic, "sendMessagesToDeadLetterAddress", "")
	}

	for _, b := range services {
		dead := b.DeadLetterQueues(b.Queue(topic))[1]
		waitForCount(t, b, dead, 2)
		next := subscribe(t, b, dead, broker.SubscriberConfig{Queues: true})
		for due := map[string]bool{id: true, "ours": true}; len(due) > 0; {
			got := next()
			if !due[got.UUID] || got.Metadata[wire.HeaderQueue] != b.Queue(topic) {
				t.Fatalf("%s has %s with %v", dead, got.UUID, got.Metadata)
			}
			delete(due, got.UUID)
		}
	}
}

func TestAReplyHasTheTypeOfItsRequestsID(t *testing.T) {
	t.Parallel()
	address, queue := testkit.ArtemisURL(t), testkit.Name(t)
	b := connect(t, address, artemis.Config{})
	next := subscribe(t, b, queue, broker.SubscriberConfig{})
	session, _ := foreign(t, address)
	requests, err := session.NewSender(t.Context(), queue, nil)
	testkit.Must(t, err)
	replies, err := session.NewReceiver(t.Context(), "", &amqp.ReceiverOptions{DynamicAddress: true, Credit: 10})
	testkit.Must(t, err)

	for _, id := range []any{"ID:1", "plain", "ID:AMQP_ULONG:1", amqp.UUID{1}, uint64(7), []byte{0, 255}} {
		testkit.Must(t, requests.Send(t.Context(), &amqp.Message{
			Properties:  &amqp.MessageProperties{MessageID: id, ReplyTo: new(replies.Address())},
			Annotations: amqp.Annotations{"x-opt-jms-reply-to": int8(2)}, Value: "?",
		}, nil))
		request := next()
		to := request.Metadata["amqp-reply-to"]
		testkit.Must(t, publish(t, b, to, event("!", wire.HeaderReply, to, wire.MetadataCorrelation, request.UUID)))

		reply, err := replies.Receive(t.Context(), nil)
		testkit.Must(t, err)
		if got := reply.Properties.CorrelationID; !reflect.DeepEqual(got, id) {
			t.Errorf("the reply to %#v has %#v", id, got)
		}
	}
}

func TestAnOpenWireMessageKeepsItsProducersID(t *testing.T) {
	t.Parallel()
	address, queue := testkit.ArtemisURL(t), testkit.Name(t)
	converted := map[string]any{"__HDR_MESSAGE_ID": "ID:host-1:1:1:1:1"} // as the broker stores it
	jms.New(t, address).Send("queue://"+queue, jms.Message{Kind: jms.Empty, Properties: converted})

	got := subscribe(t, connect(t, address, artemis.Config{}), queue, broker.SubscriberConfig{})()
	if got.UUID != "ID:host-1:1:1:1:1" {
		t.Errorf("its UUID is %s", got.UUID)
	}
}

func TestABodyThatTheBrokerTruncatesStaysInItsQueue(t *testing.T) {
	t.Parallel()
	address, queue, log := testkit.ArtemisURL(t), testkit.Name(t), new(testkit.Log)
	b := connect(t, address, artemis.Config{Logger: log.Logger()})
	next := subscribe(t, b, queue, broker.SubscriberConfig{})
	session, _ := foreign(t, address)
	sender, err := session.NewSender(t.Context(), queue, nil)
	testkit.Must(t, err)

	for _, body := range []string{"wh", "whole\x00"} { // as the broker converts a compressed BytesMessage
		testkit.Must(t, sender.Send(t.Context(), &amqp.Message{
			Data: [][]byte{[]byte(body)}, Annotations: amqp.Annotations{"x-opt-jms-msg-type": int8(3)},
			ApplicationProperties: map[string]any{"_AMQ_LARGE_COMPRESSED": true, "_AMQ_LARGE_SIZE": int64(5)},
		}, nil))
	}

	if got := next().Payload; string(got) != "whole" {
		t.Errorf("the handler got %q", got)
	}
	waitForCount(t, b, queue, 1)
	log.Line(t, "compressLargeMessage")
}
