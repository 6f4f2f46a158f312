package tablequeue

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestRowsRunAfterAllReturnsAreStoredAndBeforeLiveMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r returnedRows
		wait, beforeStore := r.beforeLook()
		if wait > 0 {
			t.Errorf("without returned messages, the reader waits for %s", wait)
		}

		r.beginStore()
		time.Sleep(2 * returnsEndAfter)
		if wait, _ := r.beforeLook(); wait <= 0 {
			t.Error("the reader takes rows while a message is being stored")
		}
		r.endStore()
		wait, afterStore := r.beforeLook()
		if wait != returnsEndAfter {
			t.Errorf("the reader waits for %s for a further message", wait)
		}

		liveRuns := false
		go func() {
			r.await(t.Context())
			liveRuns = true
		}()
		r.noneLeft(beforeStore)
		synctest.Wait()
		if liveRuns {
			t.Error("a look that began before the row was stored lets a live message pass it")
		}

		r.noneLeft(afterStore)
		synctest.Wait()
		if !liveRuns {
			t.Error("the live message still waits")
		}
	})
}
