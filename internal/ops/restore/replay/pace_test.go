package replay

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTheRateOfAReplayHoldsAfterAWait(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := &Pace{config: Config{Rate: 10}, begun: time.Now()}
		for range 2 {
			<-time.After(time.Minute)

			began := time.Now()
			for range 101 {
				if err := p.await(t.Context()); err != nil {
					t.Fatal(err)
				}
				p.sent += int64(p.batchRows())
			}
			if took := time.Since(began).Round(time.Millisecond); took != 10*time.Second {
				t.Errorf("101 messages took %s on the simulated clock, want 10s", took)
			}
		}
	})
}
