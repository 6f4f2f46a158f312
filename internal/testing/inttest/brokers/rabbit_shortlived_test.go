package brokers

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// A broker accepts the login and then closes the connection, each time. The waits between the
// connections must grow as if the login had failed.
func TestShortConnectionsAreNoHotLoop(t *testing.T) {
	t.Parallel()
	const enough = 14
	var proxy atomic.Pointer[faultproxy.Proxy]
	connected := make(chan time.Time, 1000)
	conn, p := throughProxy(t, "", rabbit.ConnectionConfig{ReconnectMax: 500 * time.Millisecond, OnState: func(c rabbit.StateChange) {
		if c.State == rabbit.Connected {
			connected <- time.Now()
			proxy.Load().Cut()
		}
	}})
	proxy.Store(p)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	looked := make(chan struct{})
	go func() {
		defer close(looked)
		_ = conn.FindQueue(ctx, "any") // the connection is cut each time
	}()
	var first, last time.Time
	for n := range enough {
		select {
		case last = <-connected:
		case <-time.After(60 * time.Second):
			t.Fatalf("%d connections", n)
		}
		if n == 0 {
			first = last
		}
	}
	// There are 13 waits. They take 2.9 s on average, and 0.7 s if they do not grow.
	if took := last.Sub(first); took < time.Second {
		t.Errorf("%d connections in %s", enough, took)
	}
	cancel()
	<-looked
}
