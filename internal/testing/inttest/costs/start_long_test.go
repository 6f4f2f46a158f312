//go:build long && !race

package costs

import (
	"testing"
	"time"
)

func TestManyHandlersStartOnADistantDatabase(t *testing.T) {
	t.Parallel()
	s := newShop(t, postgres, 50)
	s.startTimeout = 8 * time.Second // less than the latency of all handlers' round trips
	s.open()

	s.proxy.Slow(2500 * time.Microsecond)
	s.must(s.app.Start(t.Context()))
	s.must(s.app.Ready())
	s.message()
}

func TestManyRoutingKeysStartOnABusyBroker(t *testing.T) {
	t.Parallel()
	s := newBoundService(t)
	s.startTimeout = 8 * time.Second
	s.bindTime = 50 * time.Millisecond

	s.start(200) // their bindings take longer than the StartTimeout
}
