package rabbit

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// basicPublish is the AMQP method, as class and method.
const basicPublish = 60<<16 | 40

// publisherAt returns a publisher with a connection of its own, and a channel that is closed when the broker blocks it.
func publisherAt(t *testing.T, url string, window int) (*Publisher, <-chan struct{}) {
	t.Helper()
	blocked := make(chan struct{})
	noteBlocked := sync.OnceFunc(func() { close(blocked) })
	conn, err := NewConnection(url, ConnectionConfig{Logger: new(testkit.Log).Logger(), OnState: func(change StateChange) {
		if change.State == Blocked {
			noteBlocked()
		}
	}})
	testkit.Must(t, err)
	t.Cleanup(func() { conn.Close() })

	pub, err := NewPublisher(conn, PublisherConfig{Window: window, Timeout: testkit.Patience})
	testkit.Must(t, err)
	t.Cleanup(func() { pub.Close() })

	return pub, blocked
}

func withIDs(ids ...string) (msgs []*message.Message) {
	for _, id := range ids {
		msgs = append(msgs, message.NewMessage(id, []byte(id)))
	}
	return msgs
}

func expectResults(t *testing.T, errs []error, want ...broker.Result) {
	t.Helper()
	for i, err := range errs {
		if err == nil || broker.ResultOf(err) != want[i] {
			t.Errorf("message %d has the result %v, want %s", i, err, want[i])
		}
	}
}

// expectQueue empties the queue "orders", which must have exactly these messages in this order.
func expectQueue(t *testing.T, ch *amqp.Channel, want ...string) {
	t.Helper()
	var got []string
	for range max(len(want), testkit.Depth(t, ch, "orders")) {
		got = append(got, string(testkit.Take(t, ch, "orders").Body))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the queue has %v, want %v", got, want)
	}
}

// A caller may publish a message again that was "not sent", and need not expect a copy. During an alarm, the broker leaves
// a written message in its socket, and queues it afterwards. So that message must be "unknown" when its caller gives up.
func TestAWrittenMessageIsUnknownIfItsCallerGivesUp(t *testing.T) {
	t.Parallel()
	url, alarm := testkit.BrokerWithAlarm(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "orders")
	pub, blocked := publisherAt(t, url, 1)

	alarm(true)
	ctx, giveUp := context.WithTimeout(t.Context(), testkit.Patience)
	defer giveUp()
	go func() {
		defer giveUp()
		select {
		case <-blocked:
		case <-ctx.Done():
		}
	}()
	errs := pub.PublishEach(ctx, "orders", withIDs("a", "b", "c")...)
	alarm(false)

	expectResults(t, errs, broker.Unknown, broker.NotSent, broker.NotSent)
	expectQueue(t, ch, "a")
	testkit.Must(t, pub.Publish("orders", withIDs("b", "c")...))
	expectQueue(t, ch, "b", "c")
}

func TestAMessageWhoseConfirmIsOverdueIsUnknownAndIsNotOvertaken(t *testing.T) {
	t.Parallel()
	url, alarm := testkit.BrokerWithAlarm(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "orders")
	pub, blocked := publisherAt(t, url, 1)

	s := sending{confirmer: pub.wire, ctx: t.Context(), errs: make([]error, 2), timer: time.NewTimer(time.Hour)}
	defer s.timer.Stop()
	for _, body := range []string{"a", "b"} {
		s.out = append(s.out, outgoing{key: "orders", Publishing: amqp.Publishing{Body: []byte(body)}})
	}

	alarm(true)
	testkit.Must(t, s.send(0))
	select {
	case <-blocked:
	case <-time.After(testkit.Patience):
		t.Fatal("the message did not reach the broker")
	}
	first := s.mine[0].channel
	s.mine[0].since = time.Now().Add(-time.Hour) // the timeout is over
	s.finish()
	alarm(false)

	s.errs[1] = s.send(1) // it would need a new channel
	expectResults(t, s.errs, broker.Unknown, broker.NotSent)
	expectQueue(t, ch, "a")
	testkit.Until(t, "the message has left the window", func() bool { return len(first.slots) == 0 })
}

func TestAfterABrokenConnectionNoLaterMessageOfTheCallIsSent(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "orders")
	topics := []string{"orders", "orders", "orders"}

	for name, publish := range map[string]func(*Publisher, []*message.Message) []error{
		"first route": func(pub *Publisher, msgs []*message.Message) []error {
			return pub.PublishTopics(t.Context(), topics, msgs)
		},
		"second route of letters": func(pub *Publisher, msgs []*message.Message) []error {
			errs := []error{ErrUnroutable, ErrUnroutable, ErrUnroutable}
			pub.reroute(letter.ToQueue(t.Context(), "orders"), topics, msgs, errs)
			return errs
		},
	} {
		t.Run(name, func(t *testing.T) {
			tap := testkit.NewTap(t, url)
			pub, _ := publisherAt(t, tap.URL, 1)
			msgs := withIDs("a", "b", "c")

			tap.Fail(basicPublish, 1)
			errs := publish(pub, msgs)
			expectResults(t, errs, broker.Unknown, broker.NotSent, broker.NotSent)
			for i, err := range errs {
				if !letter.HoldsTopic(err) {
					t.Errorf("later messages of the topic may overtake message %d: %v", i, err)
				}
			}

			testkit.Must(t, errors.Join(publish(pub, msgs)...))
			expectQueue(t, ch, "a", "b", "c")
		})
	}
}

func TestAPublishWhoseContextHasEndedSendsNothingAndKeepsNoPlaceInTheWindow(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "orders")
	pub, _ := publisherAt(t, url, 1)
	ended, cancel := context.WithCancel(t.Context())
	cancel()

	// The first round has no channel yet, and the second one has.
	for range 2 {
		expectResults(t, pub.PublishEach(ended, "orders", withIDs("a", "b")...), broker.NotSent, broker.NotSent)
		testkit.Must(t, pub.Publish("orders", withIDs("c")...))
		expectQueue(t, ch, "c")
	}
}
