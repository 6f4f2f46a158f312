package outbox_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// choosy is a target that refuses the message "refused", and confirms the others.
type choosy struct {
	confirmed []string // UUIDs
	bytes     int      // of their payloads
}

func (c *choosy) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		if msg.UUID == "refused" {
			errs[i] = broker.Refused.Errorf("not this one")
			continue
		}
		c.confirmed = append(c.confirmed, msg.UUID)
		c.bytes += len(msg.Payload)
	}

	return errs
}

// largePayload is so large that the relay reads it with a second statement.
const largePayload = 16 << 10

// fill stores a large message, one that the target refuses, a small one, and a timer that is due.
func (r *faultyRig) fill() {
	msgs := emptyMessages("large", "refused", "small")
	msgs[0].Payload = make([]byte, largePayload)
	testkit.Must(r, r.outbox.In(r.db).Publish("events", msgs...))
	r.overdue("timer")
}

func (r *faultyRig) unsent() []string {
	return slices.Concat(r.uuids("sekali_outbox_later"), r.uuids("sekali_outbox")) // in the order in which a timer moves
}

func TestAfterAnyDatabaseFailureEachMessageIsSentOnceAndInOrder(t *testing.T) {
	t.Parallel()
	for name, keep := range map[string]time.Duration{"deleted": 0, "kept": time.Hour} {
		t.Run(name, func(t *testing.T) {
			eachFault(t, outbox.Config{KeepSent: keep}, func(t *testing.T, r *faultyRig) {
				r.fill()
				target := new(choosy)
				r.fault.Arm()
				stop := r.relay(target)
				r.eventually("an empty outbox", func() bool { return len(r.unsent()) == 0 })
				r.fault.Disarm()
				stop()

				want := []string{"large", "small", "timer"}
				same(t, "confirmed", target.confirmed, want)
				if target.bytes != largePayload {
					t.Errorf("the payloads have %d bytes, want %d", target.bytes, largePayload)
				}
				same(t, "set aside", r.uuids("sekali_outbox_aside"), []string{"refused"})
				if keep > 0 {
					same(t, "kept", r.uuids("sekali_sent"), want)
				}
			})
		})
	}
}

func TestAStoppingRelayWarnsOfWhatADatabaseFailureLeavesBehind(t *testing.T) {
	t.Parallel()
	eachFault(t, outbox.Config{}, func(t *testing.T, r *faultyRig) {
		const warning = "the relay stops"
		r.fill()
		earlier := r.log.Count(warning)
		stopped, stop := context.WithCancel(t.Context())
		stop()

		target := new(choosy)
		r.fault.Arm()
		testkit.Must(t, r.outbox.Relay(stopped, target))

		unsent := r.unsent()
		if len(unsent) > 0 && r.log.Count(warning) == earlier {
			t.Errorf("%q are not sent, and there is no warning", unsent)
		}
		accounted := slices.Concat(target.confirmed, unsent, r.uuids("sekali_outbox_aside"))
		slices.Sort(accounted)
		same(t, "sent or stored", slices.Compact(accounted), []string{"large", "refused", "small", "timer"})
	})
}
