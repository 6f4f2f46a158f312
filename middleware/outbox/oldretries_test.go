package outbox_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
)

// A hand-wired consumer of an earlier release may have left retries among the timers.
func TestTheRelaySendsAnOldRetryUnchangedToItsQueue(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		r := withoutBroker(t, database)
		pubSub := gochannel.NewGoChannel(gochannel.Config{}, watermill.NopLogger{})
		t.Cleanup(func() { testkit.Must(t, pubSub.Close()) })
		retries, err := pubSub.Subscribe(t.Context(), "stock")
		testkit.Must(t, err)
		r.relay(middleware.Trust(pubSub))

		for _, event := range []string{"", "é %1"} {
			msg := message.NewMessage("uuid "+event, []byte("a\x00b"))
			msg.Metadata = message.Metadata{"tenant": "&=ö", "event_id": event, wire.HeaderQueue: "stock", wire.HeaderAttempt: "2"}
			testkit.Must(t, r.outbox.StoreOldRetry(t.Context(), msg, time.Millisecond))

			got := <-retries
			got.Ack()
			if got.UUID != msg.UUID || !bytes.Equal(got.Payload, msg.Payload) {
				t.Errorf("the retry has the UUID %q and the body %q", got.UUID, got.Payload)
			}
			for name, want := range msg.Metadata {
				if got.Metadata[name] != want {
					t.Errorf("%s is %q, want %q", name, got.Metadata[name], want)
				}
			}
		}
		r.empty()
	})
}
