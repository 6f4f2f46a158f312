package pump_test

import (
	"testing"
	"testing/synctest"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// A GoChannel can give its subscriber the context of the handler that has published.
func TestAMessageOfAnotherTransportInheritsNoFollowers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		count := func(msg *message.Message) int {
			followers := pump.FollowersOf(msg, 5)
			followers.Settle(0)
			return len(followers.Messages)
		}

		s, done := start(t, broker.SubscriberConfig{Concurrency: 1}, []string{"a", "a"}, func(msg *message.Message) {
			defer msg.Ack()
			if msg.UUID != "0" {
				return
			}
			synctest.Wait() // for the push of its follower

			same := message.NewMessageWithContext(inbound.WithMetadata(msg.Context(), nil, nil), "", nil)
			other := message.NewMessageWithContext(msg.Context(), "", nil)
			broker.SetDelivery(other, broker.Delivery{Lane: "a"})
			if own, inherited := count(same), count(other); own != 1 || inherited != 0 {
				t.Errorf("the message has %d followers, and one of another transport %d, want 1 and 0", own, inherited)
			}
		})
		defer s.Close()

		<-done
		<-done
	})
}
