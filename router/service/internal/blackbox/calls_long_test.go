//go:build long

package blackbox

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// A slow courier holds no connection and no transaction, and only CallConcurrency limits its open requests. So no
// backlog builds up below CallConcurrency messages in the time of one request.
func TestSlowCallsHoldNoTransaction(t *testing.T) {
	const n, concurrency, connections = 300, 200, 8
	s := newRig(t).shipping(courier.Config{})
	s.call.Timeout = 2 * time.Minute
	held := &heldAnswers{release: make(chan struct{})}
	s.client.HTTP.Transport = calls.Transport{Base: held}
	s.process(connections)
	release := sync.OnceFunc(func() { close(held.release) })
	defer release()

	s.sendEvents(n, 1)
	s.reaches("open requests", concurrency, func() int { return int(held.count.Load()) })
	s.holdsNoTransaction()
	release()
	s.labels(n)
}

// heldAnswers is a transport that keeps the responses back until release is closed.
type heldAnswers struct {
	count   atomic.Int64
	release chan struct{}
}

func (h *heldAnswers) RoundTrip(req *http.Request) (*http.Response, error) {
	res, err := http.DefaultTransport.RoundTrip(req)
	h.count.Add(1)
	<-h.release
	return res, err
}
