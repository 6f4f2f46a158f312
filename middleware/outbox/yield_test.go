package outbox_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// withoutPublisher is the target of an instance that can send nothing.
type withoutPublisher struct{}

func (withoutPublisher) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	return slices.Repeat([]error{port.ErrNoPublisher}, len(msgs))
}

// VirtualHost names the other relay's broker. A relay ends when it sees a leader with another broker.
func (withoutPublisher) VirtualHost() string { return keptBroker }

func TestARelayThatYieldsStillRunsForARecovery(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		k := newKeeping(t, database)
		store, err := recovery.Open(t.Context(), k.db)
		testkit.Must(t, err)
		web := k.writer(time.Hour)
		k.write(web, "orders", "event", nil)
		testkit.Run(t, func(ctx context.Context) error { return web.Relay(ctx, withoutPublisher{}) }, nil)

		yielded := func() bool {
			return testkit.Count(t, k.db, "SELECT count(*) FROM sekali_outbox_relay WHERE holder LIKE '%yielded=1%'") == 1
		}
		testkit.Until(t, "the relay has yielded, and counts as running", func() bool {
			before := yielded()
			relaying, err := store.Relaying(t.Context())
			testkit.Must(t, err)
			return before && relaying && yielded()
		})

		k.relay(k)
		testkit.Until(t, "the other relay sends the event", func() bool { return len(k.sent) > 0 })
	})
}
