package rabbit_test

import (
	"context"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// TestACancelledDepthSharesNothingWithItsRequest is for the race detector: the request goes on after Depth has returned.
func TestACancelledDepthSharesNothingWithItsRequest(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	conn, err := rabbit.NewConnection(r.url, rabbit.ConnectionConfig{})
	r.must(err)
	defer conn.Close()
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()

	for range 5 {
		_, err = conn.Depth(t.Context(), q) // connects, and lets the last request end
		r.must(err)
		if _, err := conn.Depth(cancelled, q); err != nil && !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
	}
}
