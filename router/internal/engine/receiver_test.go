package engine

import "testing"

// The relay's goroutine may first run after a program has started, published and stopped.
func TestAStopAfterAWholeStartLeavesTheQueuesBound(t *testing.T) {
	stopped := make(chan struct{})
	close(stopped)

	r := newReceiver(nil)
	if r.awaitQueues(stopped) {
		t.Error("the queues count as bound before the start")
	}

	close(r.running)
	for range 100 { // a select draws among the cases that are ready
		if !r.awaitQueues(stopped) {
			t.Fatal("the relay would only count its messages")
		}
	}

	r.incomplete.Store(true)
	if r.awaitQueues(stopped) {
		t.Error("the queues count as bound after an interrupted start")
	}
}
