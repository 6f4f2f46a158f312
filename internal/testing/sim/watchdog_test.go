package sim

import (
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"time"
)

// progress counts the operations of all worlds.
var progress atomic.Int64

// watchClock ends the program if the bubble's clock has stopped for good: no goroutine in it can run, and one waits for a
// mutex. It runs outside the bubble. A slow machine cannot trigger it.
func watchClock() {
	for before := int64(-1); ; time.Sleep(5 * time.Second) {
		if now := progress.Load(); now != before {
			before = now
		} else if stacks := blockedOnMutexes(); len(stacks) > 0 {
			panic(fmt.Sprintf("simulated time has stopped: a lock that is held while time passes must be a sqldb.Mutex\n\n%s",
				strings.Join(stacks, "\n\n")))
		}
	}
}

// blockedOnMutexes returns the stacks of the bubble's goroutines that wait for a mutex, or nil if any of them can run.
func blockedOnMutexes() (blocked []string) {
	buffer := make([]byte, 16<<20)
	for stack := range strings.SplitSeq(string(buffer[:runtime.Stack(buffer, true)]), "\n\n") {
		switch state, _, _ := strings.Cut(stack, "\n"); {
		case !strings.Contains(state, "bubble"), strings.Contains(state, "durable"):
		case strings.Contains(state, "Mutex"):
			blocked = append(blocked, stack)
		default:
			return nil
		}
	}

	return blocked
}
