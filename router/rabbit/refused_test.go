package rabbit_test

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// refusing makes messages that the broker refuses by closing the channel, if their UUID says
// so.
type refusing struct{ rabbit.DefaultMarshaler }

func (m refusing) Marshal(msg *message.Message) (amqp.Publishing, error) {
	p, err := m.DefaultMarshaler.Marshal(msg)
	switch {
	case strings.HasPrefix(msg.UUID, "user"):
		p.UserId = "someone-else"
	case strings.HasPrefix(msg.UUID, "expiration"):
		p.Expiration = "soon"
	}
	return p, err
}

// One message that the broker refuses closes the channel. The messages behind it were not
// published, so they are published again, once.
func TestRefusedMessageDoesNotAffectThoseBehindIt(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const n = 100
	for _, bad := range []string{"user", "expiration"} {
		t.Run(bad, func(t *testing.T) {
			r := newRig(t)
			q := r.queue(nil)
			pub := r.publisher(rabbit.PublisherConfig{Marshaler: refusing{}})
			r.must(pub.Publish(q, message.NewMessage("first", nil)))
			batch := numbered(2*n + 1)
			batch[n].UUID = bad
			unknown := 0
			for i, err := range pub.PublishEach(context.Background(), q, batch...) {
				switch {
				case i == n && !errors.Is(err, rabbit.ErrRefused):
					t.Errorf("the refused message: %v", err)
				case i < n && errors.Is(err, rabbit.ErrUnknown):
					unknown++ // the broker may have it, and gives no confirm any more
				case i != n && err != nil:
					t.Errorf("message %d: %v", i, err)
				}
			}
			t.Logf("%d of %d messages before it are unknown", unknown, n)
			came := map[string]int{}
			r.eventually("the messages are in the queue", func() bool {
				for {
					d, ok, err := r.raw.Get(q, true)
					r.must(err)
					if !ok {
						return len(came) >= 2*n+1-unknown
					}
					came[d.MessageId]++
				}
			})
			for id, copies := range came {
				if copies > 1 || id == bad {
					t.Errorf("message %q came %d times", id, copies)
				}
			}
		})
	}
}

func TestMessagesThatMoveToANewChannelKeepTheirOrder(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	batch := numbered(20)
	batch[0].UUID = "user"

	errs := r.publisher(rabbit.PublisherConfig{Marshaler: refusing{}, Window: 4}).PublishEach(t.Context(), q, batch...)
	r.must(errors.Join(errs[1:]...))

	for _, msg := range batch[1:] {
		if got := testkit.Take(t, r.raw, q).MessageId; got != msg.UUID {
			t.Fatalf("message %s has overtaken %s", got, msg.UUID)
		}
	}
}

// A missing permission concerns all messages for that exchange, and no others.
func TestRefusedExchangeDoesNotAffectOthers(t *testing.T) {
	t.Parallel()
	const n = 50
	r := newRig(t)
	for exchange, internal := range map[string]bool{"open": false, "internal": true} {
		r.must(r.raw.ExchangeDeclare(exchange, "fanout", true, false, internal, false, nil))
	}
	r.declare("open_s", nil)
	r.must(r.raw.QueueBind("open_s", "", "open", false, nil))
	pub := r.publisher(rabbit.PublisherConfig{Topics: rabbit.PubSub("s")})
	r.must(pub.Publish("open", numbered(1)...))
	refused := make(chan []error)
	go func() { refused <- pub.PublishEach(context.Background(), "internal", numbered(n)...) }()
	confirmed := 1
	for range 20 {
		for _, err := range pub.PublishEach(context.Background(), "open", numbered(n)...) {
			if err == nil {
				confirmed++
			} else if !errors.Is(err, rabbit.ErrUnknown) {
				t.Errorf("a message for the other exchange: %v", err)
			}
		}
	}
	for _, err := range <-refused {
		if !errors.Is(err, rabbit.ErrRefused) {
			t.Errorf("got %v", err)
		}
	}
	r.eventually("the confirmed messages are in the queue", func() bool { return r.ready("open_s") >= confirmed })
}

// A user may be allowed to send only some routing keys to an exchange. That concerns no message with another one.
func TestRefusedRoutingKeyDoesNotAffectOthers(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	user, err := url.Parse(r.url)
	r.must(err)
	r.must(r.raw.ExchangeDeclare("events", "topic", true, false, false, false, nil))
	r.declare("all", nil)
	r.must(r.raw.QueueBind("all", "#", "events", false, nil))
	r.put("/api/topic-permissions/"+url.PathEscape(r.vhost())+"/"+user.User.Username(), `{"exchange": "events", "write": "^open", "read": ".*"}`)
	pub := r.publisher(rabbit.PublisherConfig{Topics: rabbit.TopicExchange("events", "s")})
	errs := pub.PublishTopics(t.Context(), []string{"open.a", "closed", "open.b", "open.a"}, numbered(4))
	for i, err := range errs {
		if refused := errors.Is(err, rabbit.ErrRefused); refused != (i == 1) {
			t.Errorf("message %d: %v", i, err)
		}
	}
	r.eventually("the others are in the queue", func() bool { return r.ready("all") >= 3 })
}
