package testkit

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Service is a *service.App, or a type that embeds one.
type Service interface {
	Run(ctx context.Context) error
	Ready() error
}

// Serve is how a test starts a service. It returns when the service is ready, which means that its whole start is done.
// The service runs until stop is called or the test ends, and an error of it fails the test.
func Serve(t testing.TB, s Service) (stop func()) {
	t.Helper()
	var ended atomic.Bool
	stop = Run(t, func(ctx context.Context) error {
		defer ended.Store(true)
		return s.Run(ctx)
	}, nil)

	var unready error
	Poll(Size(Patience, 5*Patience), func() bool {
		unready = s.Ready()
		return unready == nil || ended.Load()
	})
	if unready != nil {
		t.Fatalf("the service is not ready: %v", unready)
	}

	return stop
}

// Run is Serve for work that has no Ready, such as a relay or a Watermill router, and for a service that is not meant to
// become ready. It returns when running is closed, or at once if that is nil.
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
