package rabbit_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// A plain consumer handles batches, and is stopped in the middle. A second one on another channel
// handles the rest.
func TestPlainConsumerHandlesBatches(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	messages := testkit.Size(1000, 2000)
	r := newRig(t)
	box, db := r.shop()
	q := r.queue(nil)
	dlq := rabbit.DeadLetterQueue(q)
	r.declare(dlq, nil)
	ch := r.channel()
	r.must(ch.Confirm(false))
	var last *amqp.DeferredConfirmation
	for i := range messages + messages/4 { // some of them twice
		id := fmt.Sprint(i % messages)
		var err error
		last, err = ch.PublishWithDeferredConfirmWithContext(t.Context(), "", q, true, false, amqp.Publishing{MessageId: id, Body: []byte(id)})
		r.must(err)
	}
	_, err := last.WaitContext(t.Context())
	r.must(err)

	var handled atomic.Int64
	var written sync.Map // by message ID
	run := func(until int) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		sizes := []int{0}
		var arrived atomic.Int64 // without the copies of written messages, which no batch counts
		key := inbox.KeyFunc("body", func(m inbox.Message) (string, error) {
			id := string(m.Body())
			if _, isCopy := written.Load(id); !isCopy {
				arrived.Add(1)
			}
			return id, nil
		})
		config := rabbit.HandleConfig{Queue: q, Key: key, Letters: r.publisher(rabbit.PublisherConfig{})}
		consume, err := rabbit.HandleBatch(ctx, box, config, func(_ context.Context, ds []amqp.Delivery, each []context.Context) error {
			// A batch has the messages that came during the one before, so a slow broker would keep all batches small.
			if !testkit.Poll(testkit.Patience, func() bool { return arrived.Load() >= 100 }) {
				t.Errorf("only %d messages came during the first batch", arrived.Load())
			}

			sizes = append(sizes, len(ds))
			for i, d := range ds {
				written.Store(d.MessageId, true)
				if c, ok := inbox.Current(each[i]); !ok || c.Key != d.MessageId {
					t.Errorf("message %q has the claim %v", d.MessageId, c)
				}
				if err := write(each[i], d); err != nil {
					return err
				}
			}
			if handled.Add(int64(len(ds))) >= int64(until) {
				cancel()
			}
			return nil
		})
		r.must(err)
		r.must(consume(r.channel()))
		if most := slices.Max(sizes); most < 20 {
			t.Errorf("the largest of %d batches had %d messages", len(sizes), most)
		}
	}
	run(messages / 2)
	run(messages)
	if n := effects(r, db); n != messages {
		t.Errorf("%d effects, want %d", n, messages)
	}
	if n := r.ready(dlq); n != 0 {
		t.Errorf("%d dead letters", n)
	}
}

// A message for which a func of the configuration panics becomes a dead letter, and the process goes on.
func TestPanicOfAKeyInABatch(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, db := r.shop()
	q := r.queue(nil)
	dlq := rabbit.DeadLetterQueue(q)
	r.declare(dlq, nil)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	key := inbox.KeyFunc("second", func(m inbox.Message) (string, error) { return strings.Split(string(m.Body()), ":")[1], nil })
	consume, err := rabbit.HandleBatch(ctx, box, rabbit.HandleConfig{Queue: q, Key: key, MaxAttempts: 1, Letters: r.publisher(rabbit.PublisherConfig{}), Logger: r.log.Logger()},
		func(_ context.Context, ds []amqp.Delivery, each []context.Context) error {
			return write(each[0], ds[0])
		})
	r.must(err)
	ended := make(chan error, 1)
	go func() { ended <- consume(r.channel()) }()
	r.send(q, amqp.Publishing{Body: []byte("bad")})
	r.send(q, amqp.Publishing{Body: []byte("order:1")})
	if d, ok := r.get(dlq); !ok || string(d.Body) != "bad" {
		t.Errorf("dead letter %q", d.Body)
	}
	r.eventually("the other message is handled", func() bool { return effects(r, db) == 1 })
	cancel()
	r.must(<-ended)
}
