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
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// sight is what a handler saw of a message.
type sight struct {
	exchange, key, expiration string
	stamped                   bool
	attempt                   int
}

// consumeAs runs a consumer of one style with a retry queue, until the test ends. Its queue is named like the style.
func (r *rig) consumeAs(style string, fn func(sight) error) {
	r.Helper()
	box, _ := r.shop()
	topology := &rabbit.Topology{RetrySteps: []time.Duration{50 * time.Millisecond}}
	pub := r.publisher(rabbit.PublisherConfig{Topology: topology})
	c := rabbit.HandleConfig{Queue: style, Letters: pub, InPlace: time.Millisecond, Logger: r.log.Logger()}
	plain := func(ctx context.Context, d amqp.Delivery) error {
		return fn(sight{d.Exchange, d.RoutingKey, d.Expiration, !d.Timestamp.IsZero(), inbox.Attempt(ctx)})
	}

	var running sync.WaitGroup
	switch style {
	case "plain":
		handle, err := rabbit.Handle(r.Context(), box, c, plain)
		r.must(err)
		_, stop := r.loop(style, handle)
		r.Cleanup(stop)
	case "batch", "named":
		batch := func(_ context.Context, ds []amqp.Delivery, each []context.Context) error {
			err := plain(each[0], ds[0])
			if err != nil && style == "named" {
				return inbox.Failures{0: err}
			}
			return err
		}
		consume, err := rabbit.HandleBatch(r.Context(), box, c, batch)
		r.must(err)
		ch := r.channel()
		running.Go(func() { _ = consume(ch) })
	default:
		delayer, err := rabbit.NewDelayer(pub, topology.RetrySteps)
		r.must(err)
		stack, err := middleware.NewStack(box, pub.ToQueues(), middleware.StackConfig{Delayer: delayer, InPlace: c.InPlace})
		r.must(err)
		mill, err := message.NewRouter(message.RouterConfig{}, nil)
		r.must(err)
		sub := r.subscriber(rabbit.SubscriberConfig{Topology: topology})
		mill.AddConsumerHandler("h", style, sub, func(msg *message.Message) error {
			m := msg.Metadata
			return fn(sight{
				m[wire.MetadataExchange], m[rabbit.MetadataRoutingKey], m[rabbit.MetadataExpiration],
				m[wire.MetadataTimestamp] != "", inbox.Attempt(msg.Context()),
			})
		}).AddMiddleware(stack.Middleware)
		running.Go(func() { _ = mill.Run(r.Context()) })
		<-mill.Running()
	}
	r.Cleanup(running.Wait)
}

func TestRetryIsTheSameMessageAndNeverEarly(t *testing.T) {
	t.Parallel()
	const wait = 620 * time.Millisecond
	r := newRig(t)
	for _, style := range []string{"plain", "batch", "named", "watermill"} {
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

func TestRetryLeavesRoomForTheHeadersOfTheBroker(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	queue, msgs, delayer := r.delaying(time.Millisecond)
	for size := 129_400; size <= 130_900; size += 100 {
		r.send(queue, amqp.Publishing{Headers: amqp.Table{"large": strings.Repeat("x", size)}})
		msg := r.receive(msgs)
		wire.Facts{Attempts: 1, Queue: queue}.Write(msg.Metadata)
		_, err := delayer.Delay(t.Context(), msg, 0)
		r.must(err)
		msg.Ack()

		msg = r.receive(msgs)
		if len(msg.Metadata["large"]) != size && msg.Metadata[wire.HeaderDropped] != "large" {
			t.Errorf("a header of %d bytes is neither kept nor named as dropped", size)
		}
		msg.Ack()
	}
}
