package activemq_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

func sized(n int) *message.Message { return message.NewMessage("1", make([]byte, n)) }

func TestEachMessageOfABatchHasItsOwnResult(t *testing.T) {
	t.Parallel()
	b, name := connect(t, testkit.ActiveMQURL(t), activemq.Config{MaxMessageSize: 5000}), testkit.Name(t)
	crowded := sized(1)
	crowded.Metadata["a"] = strings.Repeat("a", 1<<20)
	reply := sized(1)
	reply.Metadata["sekali-reply"] = "/remote-temp-queue/ID:gone-1:1:1"

	const ok, refused = broker.Confirmed, broker.Refused
	for _, c := range []struct {
		topic string
		msgs  []*message.Message
		want  []broker.Result
	}{
		{name, []*message.Message{sized(1), sized(5001), crowded, sized(5000)}, []broker.Result{ok, refused, refused, ok}},
		{"forbidden." + name, []*message.Message{sized(1), sized(1)}, []broker.Result{refused, refused}},
		{name + ",other", []*message.Message{sized(1)}, []broker.Result{refused}},
		{"/queue/" + name, []*message.Message{sized(1)}, []broker.Result{refused}},
		{reply.Metadata["sekali-reply"], []*message.Message{reply}, []broker.Result{ok}},
	} {
		for i, err := range b.ToTopics().PublishEach(t.Context(), c.topic, c.msgs...) {
			if got := broker.ResultOf(err); got != c.want[i] {
				t.Errorf("message %d to %s is %s (%v), want %s", i, c.topic, got, err, c.want[i])
			}
		}
	}
	waitForCount(t, b, name, 2)
}

func TestAFullQueueIsARefusalThatPasses(t *testing.T) {
	t.Parallel()
	b, queue := connect(t, testkit.ActiveMQURL(t), activemq.Config{}), "full."+testkit.Name(t)

	confirmed := 0
	for range 2 {
		for _, err := range b.ToTopics().PublishEach(t.Context(), queue, sized(2000), sized(2000)) {
			if err == nil {
				confirmed++
			} else if !errors.Is(err, broker.ErrFull) {
				t.Errorf("%v, want ErrFull", err)
			}
		}
	}
	if confirmed == 0 || confirmed == 4 {
		t.Errorf("%d of 4 messages were confirmed", confirmed)
	}
	waitForCount(t, b, queue, confirmed)
}

func TestAnOversizeMessageBlocksNothingAndStays(t *testing.T) {
	t.Parallel()
	queue, log := "individual."+testkit.Name(t), new(testkit.Log)
	large := connect(t, testkit.ActiveMQURL(t), activemq.Config{})
	testkit.Must(t, publish(t, large, queue, sized(1<<20), sized(1)))

	small := connect(t, testkit.ActiveMQURL(t)+"?dlq=DLQ.*", activemq.Config{MaxMessageSize: 1000, Logger: log.Logger()})
	if got := subscribe(t, small, queue, broker.SubscriberConfig{})(); len(got.Payload) != 1 {
		t.Errorf("got %d bytes", len(got.Payload))
	}
	log.Line(t, "more than 1000 bytes")
	if got := subscribe(t, large, "DLQ."+queue, broker.SubscriberConfig{Queues: true})(); len(got.Payload) != 1<<20 {
		t.Errorf("the dead letter has %d bytes", len(got.Payload))
	}
}

func TestTooManyMessagesThatStayEndReadiness(t *testing.T) {
	t.Parallel()
	queue := testkit.Name(t)
	var msgs []*message.Message
	for range 101 {
		msgs = append(msgs, sized(2))
	}
	testkit.Must(t, publish(t, connect(t, testkit.ActiveMQURL(t), activemq.Config{}), queue, msgs...))

	b := connect(t, testkit.ActiveMQURL(t)+"?dlq=none", activemq.Config{MaxMessageSize: 1})
	subscribe(t, b, queue, broker.SubscriberConfig{Prefetch: 60})
	testkit.Until(t, "Ready reports them", func() bool { return b.Ready() != nil })
	testkit.Says(t, b.Ready().Error(), queue, "JMS client")
}

func TestDrawnMetadataAndTextsArriveUnchanged(t *testing.T) {
	t.Parallel()
	b, queue := connect(t, testkit.ActiveMQURL(t), activemq.Config{}), testkit.Name(t)
	next := subscribe(t, b, queue, broker.SubscriberConfig{})

	random := rand.New(rand.NewPCG(3, 4))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	draw := func() (text string) {
		for range random.IntN(4) {
			text += pick(":", "\n", "\r", "\x00", `\`, `\n`, " ", "%", "7", "ü", "📦", "\xff", "\xed\xa0\xbd", "/queue/a", strings.Repeat(":", 5001))
		}
		return text
	}

	var sent []*message.Message
	for i := range 150 {
		msg := message.NewMessage(strconv.Itoa(i), []byte(draw()))
		for range 6 {
			msg.Metadata[pick(draw(), draw(), "destination", "ack", "content-length", "transaction", "receipt", "expires", "priority", "type",
				"transformation", "JMSXGroupID", "JMSXGroupSeq", "JMSExpiration", "amqp-type", "amqp-reply-to", "amqp-priority",
				"sekali_packed_0", "_watermill_message_uuid")] = draw()
		}
		for n := range 2000 * (i / 149) {
			msg.Metadata[fmt.Sprint("many", n)] = "a"
		}
		msg.Metadata["amqp-content-type"] = pick("application/json", "text/plain; charset=utf-8", "image/png")
		sent = append(sent, msg)
	}
	testkit.Must(t, publish(t, b, queue, sent...))

	for _, want := range sent {
		if got := next(); got.UUID != want.UUID || string(got.Payload) != string(want.Payload) || !sameButForTheMark(got, want) {
			t.Fatalf("got  %s %.30q %.30q\nwant %s %.30q %.30q", got.UUID, got.Payload, got.Metadata, want.UUID, want.Payload, want.Metadata)
		}
	}
}

func sameButForTheMark(got, want *message.Message) bool {
	delete(got.Metadata, "sekali_jms_text")
	return got.Equals(want)
}

func TestAnUnstorableLetterOfTheSharedQueueHasAPlace(t *testing.T) {
	t.Parallel()
	b, queue := connect(t, testkit.ActiveMQURL(t), activemq.Config{}), testkit.Name(t)
	testkit.Must(t, b.ToQueues().PublishEach(t.Context(), b.DeadLetterQueues(queue)[1]+".unstorable", sized(1))[0])
	waitForCount(t, b, queue+".dlq.unstorable", 1)
}

func TestABatchMayBeLargerThanTheMemoryOfItsQueue(t *testing.T) {
	t.Parallel()
	b, queue := connect(t, testkit.ActiveMQURL(t), activemq.Config{}), "small."+testkit.Name(t)
	var msgs []*message.Message
	for range 20 {
		msgs = append(msgs, sized(20_000))
	}

	testkit.Must(t, publish(t, b, queue, msgs...))
	waitForCount(t, b, queue, len(msgs))
}

func TestAMessageOverTheBrokersFrameLimitIsRefusedAlone(t *testing.T) {
	t.Parallel()
	b, queue := connect(t, testkit.ActiveMQ6URL(t), activemq.Config{}), testkit.Name(t)
	text := message.NewMessage("1", bytes.Repeat([]byte("x"), 11<<20))
	text.Metadata["amqp-content-type"] = "text/plain"

	for _, oversize := range []*message.Message{sized(11 << 20), text} {
		errs := b.ToTopics().PublishEach(t.Context(), queue, sized(1<<20), oversize, sized(1))
		testkit.Must(t, errors.Join(errs[0], errs[2], b.Ready()))

		err := errs[1]
		if broker.ResultOf(err) != broker.Refused || !strings.Contains(err.Error(), "maxFrameSize") {
			t.Errorf("%s: %v", broker.ResultOf(err), err)
		}
	}
	waitForCount(t, b, queue, 4)
}

func TestEachTopicOfAPageHasItsOwnResult(t *testing.T) {
	t.Parallel()
	b := connect(t, testkit.ActiveMQURL(t), activemq.Config{})
	queue := testkit.Name(t)
	topics := slices.Repeat([]string{"forbidden." + queue, "VirtualTopic." + queue, queue + ",other", queue}, 3)

	for i, err := range port.PublishPage(t.Context(), b.ToTopics(), topics, slices.Repeat([]*message.Message{sized(1)}, len(topics))) {
		if refused := broker.ResultOf(err) == broker.Refused; refused == (topics[i] == queue) {
			t.Errorf("message %d to %s: %v", i, topics[i], err)
		}
	}
	waitForCount(t, b, queue, 3)
}
