package sqldb

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestMutexExcludesAndLetsSimulatedTimeAdvance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Mutex
		var owners sync.WaitGroup
		began := time.Now()
		for range 3 {
			owners.Go(func() {
				m.Lock()
				defer m.Unlock()
				time.Sleep(time.Second)
			})
		}
		owners.Wait()

		if took := time.Since(began); took != 3*time.Second {
			t.Errorf("three owners of one second each took %s", took)
		}
	})
}
