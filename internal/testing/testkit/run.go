package testkit

import (
	"context"
	"sync"
	"testing"
	"time"
)

// Run runs a service until stop is called or the test ends; an error of it fails the test. It returns when running is
// closed, or at once if that is nil.
func Run(t testing.TB, run func(context.Context) error, running <-chan struct{}) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- run(ctx) }()

	stop = sync.OnceFunc(func() {
		cancel()
		select {
		case err := <-done:
			if err != nil {
				t.Errorf("run: %v", err)
			}
		case <-time.After(patience):
			t.Error("the service does not stop")
		}
	})
	t.Cleanup(stop)
	if running == nil {
		return stop
	}

	select {
	case <-running:
	case err := <-done:
		done <- nil // for stop
		t.Fatalf("run: %v", err)
	case <-time.After(patience):
		t.Fatal("the service does not start")
	}
	return stop
}
