package outbox_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// googleLimit is the longest value of an attribute on Google Cloud Pub/Sub.
const googleLimit = 1024

// step handles a message, publishes one with a declared ID, and returns that one.
func (r *rig) step(consumer string, incoming *message.Message, topic, id string) *message.Message {
	r.deliver(middleware.Config{Consumer: consumer}, incoming, func(msg *message.Message) error {
		out := withID(id, "")
		outbox.Declare(out, "event_id")
		return r.way(msg.Context(), "Tx").Publish(topic, out)
	})

	next := withID(id, "")
	next.Metadata = r.takeRows("sekali_outbox")[0].Metadata

	return next
}

func TestTheHeadersOfALongChainFitGooglePubSub(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "sqlite")
	long := strings.Repeat("x", 80)

	for name, idOf := range map[string]func(step int) string{
		"one ID":   func(int) string { return "order-7" },
		"many IDs": func(step int) string { return fmt.Sprint("order/", long, step) },
	} {
		msg := withID(idOf(0), "")
		for i := 1; i <= 20; i++ {
			msg = r.step(fmt.Sprint(long, i), msg, fmt.Sprint(long, "-topic-", i), idOf(i))
			for header, value := range msg.Metadata {
				if len(value) > googleLimit {
					t.Errorf("%s: after %d steps, %s has %d bytes", name, i, header, len(value))
				}
			}
		}

		if first := wire.LineageOf(msg.Metadata.Get)[0]; first.Key != idOf(0) {
			t.Errorf("%s: the chain begins with %v", name, first)
		}
	}
}

func TestACycleIsNoticedAtTheEndOfALongChain(t *testing.T) {
	t.Parallel()
	r, log := withoutBroker(t, "sqlite").configured(outbox.Config{})

	msg := withID("first", "")
	for i := range 20 {
		msg = r.step("chain", msg, "chain", fmt.Sprint(strings.Repeat("x", 150), i))
	}
	msg = r.step("chain", msg, "remind", "remind-7")
	msg = r.step("remind", msg, "check", "check-7")
	msg = r.step("check", msg, "decide", "decide-7")
	r.step("decide", msg, "remind", "remind-7")

	if !strings.Contains(log.String(), "returns to a consumer that has handled it") {
		t.Errorf("no warning:\n%s", log)
	}
}
