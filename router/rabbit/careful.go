package rabbit

import (
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

const (
	// suspectReturns of a delivery make it suspicious: that many processes may have died while
	// they handled it. After a crash with a wide prefetch, the first delivery may be one return behind the culprit.
	suspectReturns = 2
	// carefulFor limits the careful start, if a queue is full of suspicious deliveries.
	carefulFor = 30 * time.Second
)

// carefulStart keeps the prefetch at 1 while a message may be the one that has killed a process. The broker sends such
// suspicious deliveries first, and so they run alone. If one of them kills this process, too, no other message comes closer to
// its delivery limit.
//
// A concurrent subscription begins carefully. One loop that reads ahead becomes careful when it sees a suspect, see ahead.go.
// The fields belong to the goroutine that takes deliveries, except that workers send on idle.
type carefulStart struct {
	// A dead process leaves at most one prefetch of suspects: the configured one, or pace.widest.
	configured, widest int

	active   bool
	suspects int              // since it became active
	timeout  <-chan time.Time // ends it; nil before the first suspect, and in one loop

	narrows bool               // the session must end, so that the next one has a prefetch of 1
	idle    chan chan struct{} // see widenBeforeAck
}

func newCarefulStart(s *Subscriber, active bool) carefulStart {
	return carefulStart{configured: s.config.Prefetch, widest: s.widest, active: active, idle: make(chan chan struct{})}
}

// begin makes a subscription careful whose session has a wide prefetch.
func (c *carefulStart) begin() {
	c.active = true
	c.narrows = true
	c.suspects = 0
}

// endsWith counts a delivery, and reports whether the prefetch may rise after it. That is so for the first delivery that is
// not suspicious, and after as many suspects as one dead process leaves. The first suspect starts the timeout, which ends the
// careful start even if that suspect is still unsettled.
func (c *carefulStart) endsWith(d *inbound.AMQP) bool {
	n, counted := returns(d)
	if counted && n < suspectReturns || !d.Redelivered {
		return true
	}

	c.suspects++
	if c.suspects == 1 {
		c.timeout = time.After(carefulFor)
	}

	return c.suspects > c.configured && (!counted || c.suspects > c.widest)
}

// endsLoopWith is endsWith for one loop. It starts no timeout, because a suspect that hangs keeps the only worker anyway.
func (c *carefulStart) endsLoopWith(d *inbound.AMQP) bool {
	ends := c.endsWith(d)
	c.timeout = nil

	return ends
}
