package main

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// A duplicate is skipped, and a passing failure is retried. A lasting one is poisoned, collected and redriven. Of two
// poisoned messages, the one whose copy has succeeded meanwhile is not sent again.
func TestEachMailIsQueuedOnce(t *testing.T) {
	testkit.FullOnly(t)
	broker := testkit.NewVirtualHost(t)
	options, err := redis.ParseURL(testkit.Start(t, "redis").URL())
	testkit.Must(t, err)
	client := redis.NewClient(options)
	t.Cleanup(func() { _ = client.Close() })

	var outcomes [inbox.Unclaimed + 1]atomic.Int64
	hooks := inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { outcomes[e.Outcome].Add(1) }}
	m, err := openMailer(t.Context(), client, broker, hooks)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = m.close() })

	var failedOnce, fixed atomic.Bool
	handle := func(msg *message.Message) error {
		if err := queueMail(msg); err != nil {
			return err
		}
		switch mail := string(msg.Payload); {
		case mail == "flaky" && !failedOnce.Swap(true), mail == "broken" && !fixed.Load():
			return errors.New("the template is unavailable")
		case mail == "resent" && !fixed.Load():
			return inbox.Permanent(errors.New("the address is unknown"))
		}
		return nil
	}
	testkit.Run(t, func(ctx context.Context) error { return m.consume(ctx, handle) }, nil)
	testkit.Until(t, "the consumer has its queue", func() bool {
		depth, err := m.conn.Depth(t.Context(), queue)
		return err == nil && depth.Consumers > 0
	})

	ch := testkit.Channel(t, broker)
	send := func(mails ...string) {
		for _, mail := range mails {
			p := amqp.Publishing{MessageId: mail, Body: []byte(mail)}
			testkit.Must(t, ch.PublishWithContext(t.Context(), "", queue, false, false, p))
		}
	}
	await := func(outcome inbox.Outcome, n int64) {
		testkit.Until(t, "messages are "+outcome.String(), func() bool { return outcomes[outcome].Load() >= n })
	}

	send("twice", "twice", "flaky", "broken", "resent")
	testkit.Until(t, "two messages are poisoned", func() bool { return testkit.Depth(t, ch, rabbit.DeadLetterQueue(queue)) == 2 })
	const failedRuns = 1 + 6 + 1 // flaky, broken with its five retries, and resent
	if got := outcomes[inbox.Failed].Load(); got != failedRuns {
		t.Errorf("%d runs have failed, want %d", got, failedRuns)
	}

	fixed.Store(true)
	send("resent")
	await(inbox.Processed, 3)
	run, err := m.redrive(t.Context(), filepath.Join(t.TempDir(), "letters.db"))
	testkit.Must(t, err)
	if run.Sent != 1 || run.Resolved != 1 {
		t.Fatalf("want one letter sent and one resolved: %+v", run)
	}
	await(inbox.Processed, 4)

	send("broken") // the redriven message has kept its key
	await(inbox.Duplicate, 2)
	mails, err := client.LRange(t.Context(), "mails", 0, -1).Result()
	testkit.Must(t, err)
	if want := []string{"twice", "flaky", "resent", "broken"}; !slices.Equal(mails, want) {
		t.Errorf("the mails are %q, want %q", mails, want)
	}

	consumer, found, err := m.box.Consumer(t.Context(), queue)
	testkit.Must(t, err)
	if !found || consumer.Queue != "/"+m.conn.VirtualHost()+"/"+queue || consumer.KeyRule != inbox.DefaultKey.String() {
		t.Errorf("the consumer is not named after its queue, with the default key: %+v", consumer)
	}
}
