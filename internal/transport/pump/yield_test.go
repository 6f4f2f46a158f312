package pump_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestWaitsThatEndTogetherKeepTheConcurrency(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var waiting, resumed atomic.Int64
		endWaits := make(chan struct{})
		endRun := make(chan struct{})
		lanes := []string{"a", "b", "c", "d", "e"}
		s, done := start(t, broker.SubscriberConfig{Concurrency: 2}, lanes, func(msg *message.Message) {
			place, _ := pump.PlaceOf(msg)
			place.Yield(func() {
				waiting.Add(1)
				<-endWaits
			})
			resumed.Add(1)
			<-endRun
			msg.Ack()
		})
		defer s.Close()

		synctest.Wait()
		if n := waiting.Load(); n != 5 {
			t.Errorf("%d messages wait, want all 5", n)
		}

		close(endWaits)
		for ended := range lanes {
			synctest.Wait()
			if got, want := int(resumed.Load()), min(ended+2, len(lanes)); got != want {
				t.Errorf("after %d runs, %d messages have resumed, want %d", ended, got, want)
			}
			endRun <- struct{}{}
			if !<-done {
				t.Error("a message is not acked")
			}
		}
	})
}
