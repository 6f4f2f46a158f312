package faults

import (
	"fmt"
	"time"
)

// label marks the goroutines of a handler. Those that it starts inherit the mark.
const label = "sekalitest"

// mark is the value of the label in one test.
func (w *wire) mark() string { return fmt.Sprintf("%p", w) }

const (
	// patience limits the wait for goroutines that a handler left behind. One of them may wait for a lock.
	patience = lockWait + time.Second
	// quiet is the wait if the handler has goroutines that never end.
	quiet = 3 * lateBy
)

// wait returns when no goroutine of the handler runs any more, or after a while.
func (w *wire) wait() {
	limit := patience
	if w.lasting.Load() {
		limit = quiet
	}
	for end := time.Now().Add(limit); ; {
		began := time.Now()
		if len(w.goroutines("")) == 0 {
			return
		}
		if time.Now().After(end) {
			w.lasting.Store(true)
			return
		}
		// A look stops all tests of the process for a moment. But the Deadline of the handler runs meanwhile.
		time.Sleep(min(10*time.Since(began), time.Until(end), 5*lateBy))
	}
}

// sender finds out which line of a handler waits for pgx. It is the inbox if there is none.
func (w *wire) sender() site {
	if all := w.goroutines("/pgconn."); len(all) > 0 {
		return all[0]
	}
	return site{}
}
