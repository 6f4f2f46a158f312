package transactions

import (
	"context"
	"errors"
	"log/slog"
	"strconv"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	ordering "github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// noRetries is the Delayer of a stack whose messages need no retry.
func noRetries(context.Context, *message.Message, time.Duration) error {
	return errors.New("the test expects no retry")
}

// An uncached statement takes two round trips. The handler's statement comes last, so it shows that the cache is still on.
func TestEachStatementOfAFeatureTakesOneRoundTrip(t *testing.T) {
	eachDriverWithoutHeartbeats(t, func(t *testing.T, d database) {
		d.needCache(t)
		ctx := t.Context()
		log := slog.New(slog.DiscardHandler)
		testkit.Must(t, errors.Join(outbox.Migrate(ctx, d.admin), ordering.Migrate(ctx, d.admin), queued.Tables.Migrate(ctx, d.admin)))
		events := must(outbox.Open(ctx, d.admin, outbox.Config{Logger: log, AllowLossOnCrash: true}))
		lanes := queued.NewQueue(must(queued.Open(ctx, d.admin)), "broker", "queue")
		byHeaders := must(ordering.Open(ctx, d.admin)).By(ordering.Config{})
		letters := middleware.Trust(gochannel.NewGoChannel(gochannel.Config{}, nil))
		d, proxy := d.proxied(t)
		s := d.open(t, inbox.Config{})

		for name, c := range map[string]struct {
			pq, mariaDB int // the feature's statements
			order       middleware.Ordering
			use         func(ctx context.Context, event *message.Message) error
		}{
			"ordering": {pq: 1, mariaDB: 2, order: byHeaders, use: func(context.Context, *message.Message) error { return nil }},
			"event": {pq: 1, mariaDB: 1, use: func(_ context.Context, event *message.Message) error {
				return events.Publish("topic", event)
			}},
			"numbered": {pq: 2, mariaDB: 3, use: func(_ context.Context, event *message.Message) error {
				event.Metadata.Set(ordering.GroupHeader, "group")
				return events.Publish("topic", event)
			}},
			"timer": {pq: 1, mariaDB: 1, use: func(ctx context.Context, event *message.Message) error {
				return must(events.Tx(ctx)).PublishAt(time.Now().Add(time.Hour), "timer", "topic", event)
			}},
			"cancel": {pq: 2, mariaDB: 6, use: func(ctx context.Context, _ *message.Message) error {
				_, err := must(events.Tx(ctx)).Cancel("missing")
				return err
			}},
			"lane": {pq: 1, mariaDB: 1, use: func(ctx context.Context, _ *message.Message) error {
				return lanes.LockLane(ctx, txn.From(ctx), "lane")
			}},
		} {
			options := stack.Options{
				Config: stack.Config{Consumer: name, Queue: name}, Delayer: noRetries, Order: c.order, Logger: log,
			}
			consumer := must(stack.New(s.box, letters, options))
			testkit.Must(t, consumer.Register(ctx, name))
			testkit.Must(t, consumer.StartOrder(ctx, name))
			handle := consumer.Middleware(func(msg *message.Message) ([]*message.Message, error) {
				event := message.NewMessageWithContext(msg.Context(), "event", nil)
				return nil, errors.Join(c.use(msg.Context(), event), s.sends(take, 1)(msg.Context()))
			})

			var trips int // of the last message; the earlier ones fill the cache
			for n := range warmUp + 4 {
				msg := message.NewMessageWithContext(ctx, "", nil)
				msg.Metadata = message.Metadata{"event_id": newClaim().Key, ordering.GroupHeader: "a", ordering.NumberHeader: strconv.Itoa(n + 1)}
				before := proxy.RoundTrips()
				must(handle(msg))
				trips = int(proxy.RoundTrips() - before)
			}
			s.wantTaken(warmUp + 4)
			testkit.Exec(t, d.admin, "UPDATE stock SET n = 0")

			const plain = 3 // the claim, the handler's statement and COMMIT
			if want := plain + map[string]int{pq: c.pq, mariaDB: c.mariaDB}[d.driver]; trips != want {
				t.Errorf("%s: %d round trips, want %d", name, trips, want)
			}
		}
	}, pq, mariaDB)
}
