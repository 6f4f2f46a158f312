package rabbit_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// sight is what a handler saw of a message.
type sight struct {
	exchange, key, expiration string
	stamped                   bool
	attempt                   int
}

func sightOf(ctx context.Context, m message.Metadata) sight {
	return sight{
		exchange:   m[wire.MetadataExchange],
		key:        m[rabbit.MetadataRoutingKey],
		expiration: m[rabbit.MetadataExpiration],
		stamped:    m[wire.MetadataTimestamp] != "",
		attempt:    inbox.Attempt(ctx),
	}
}

// consumeAs runs a service with a handler of one style, until the test ends. Its queue is named like the style.
func (r *rig) consumeAs(style string, fn func(sight) error) {
	r.Helper()
	r.declare(style, nil)
	topic := service.Topic[[]byte]{Name: style}
	url := r.url
	var config service.Config
	config.Router.Stack.InPlace = time.Millisecond
	config.Router.Stack.Delays = []time.Duration{50 * time.Millisecond}
	if style == "watermill" {
		url = service.Watermill
		config.Lane = service.NoLane
	}
	app := r.service(url, config)

	switch style {
	case "single":
		service.Handle(app, topic, func(ctx context.Context, _ []byte) error {
			return fn(sightOf(ctx, service.Metadata(ctx)))
		}, service.Options{})
	case "batch", "named":
		var first *message.Message // of the running batch
		notesFirst := func(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
			first = in.Messages[0]
			return next(ctx)
		}
		service.HandleBatch(app, topic, func(context.Context, [][]byte) error {
			err := fn(sightOf(first.Context(), first.Metadata))
			if err != nil && style == "named" {
				return inbox.Failures{0: err}
			}
			return err
		}, service.Options{Middleware: service.MiddlewareFunc(notesFirst)})
	case "watermill":
		mill, err := app.NewRouter(message.RouterConfig{}, nil)
		r.must(err)
		mill.AddConsumerHandler("h", style, r.subscriber(rabbit.SubscriberConfig{}), func(msg *message.Message) error {
			return fn(sightOf(msg.Context(), msg.Metadata))
		})
	}
	testkit.Serve(r, app)
}

func TestRetryIsTheSameMessageAndNeverEarly(t *testing.T) {
	t.Parallel()
	const wait = 620 * time.Millisecond
	r := newRig(t)
	for _, style := range []string{"single", "batch", "named", "watermill"} {
		var mu sync.Mutex
		var failed, retried time.Time
		r.consumeAs(style, func(got sight) error {
			mu.Lock()
			defer mu.Unlock()
			if want := (sight{"amq.topic", style + ".paid", "600000", false, min(got.attempt, 2)}); got != want {
				t.Errorf("the handler saw %+v, want %+v", got, want)
			}
			if got.attempt > 1 {
				retried = time.Now()
				return nil
			}
			if !failed.IsZero() {
				t.Errorf("%s: it ran again at once", style)
			}
			failed = time.Now()
			return inbox.RetryAfter(errors.New("busy"), wait)
		})

		// Its producer copied the headers of another message that had been retried.
		copied := amqp.Table{wire.HeaderQueue: style, wire.HeaderExchange: "amq.topic", wire.HeaderRoutingKey: "old"}
		sent := amqp.Publishing{MessageId: "m", Expiration: "600000", Headers: copied}
		r.must(r.raw.QueueBind(style, style+".*", "amq.topic", false, nil))
		r.must(r.raw.PublishWithContext(t.Context(), "amq.topic", style+".paid", false, false, sent))

		r.eventually("the retry", func() bool {
			mu.Lock()
			defer mu.Unlock()
			return !retried.IsZero()
		})
		if waited := retried.Sub(failed); waited < wait {
			t.Errorf("%s: retried after %s, want at least %s", style, waited, wait)
		}
	}
}

// The broker adds x-death to a message that expires, and its headers must still fit into a frame.
func TestACopyLeavesRoomForTheHeadersOfTheBroker(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	queue := r.queue(nil)
	retries := r.oldRetryQueue(queue, "quorum", time.Millisecond)
	msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{Concurrency: 4}), queue)
	pub := r.publisher(rabbit.PublisherConfig{}).ToQueues()
	for size := 129_400; size <= 130_900; size += 100 {
		r.send(queue, amqp.Publishing{Headers: amqp.Table{"large": strings.Repeat("x", size)}})
		msg := r.receive(msgs)
		wire.Facts{Attempts: 1, Queue: queue}.Write(msg.Metadata)
		r.must(pub.PublishEach(t.Context(), retries, msg)[0])
		msg.Ack()

		msg = r.receive(msgs)
		if len(msg.Metadata["large"]) != size && msg.Metadata[wire.HeaderDropped] != "large" {
			t.Errorf("a header of %d bytes is neither kept nor named as dropped", size)
		}
		msg.Ack()
	}
}
