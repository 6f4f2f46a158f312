//go:build long

package service_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

// The cases mostly wait, so they all run at once, whatever -parallel says.
func TestAllMessagesAreDoneWithinAMinuteAfterALackOfResources(t *testing.T) {
	t.Parallel()
	var running sync.WaitGroup
	for _, lasts := range []time.Duration{15 * time.Second, 5 * time.Minute} {
		for name, c := range shortageCases() {
			running.Go(func() {
				t.Run(fmt.Sprint(lasts, " ", name), func(t *testing.T) {
					s := startShortage(t, c, service.Options{})
					until(t, "a run has failed", func() bool { return s.failures.Load() > 0 })
					<-time.After(lasts)
					s.repair()
				})
			})
		}
	}
	running.Wait()
}
