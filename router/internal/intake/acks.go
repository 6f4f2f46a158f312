package intake

import (
	"sync"
	"time"
)

// ackWait limits the wait for one ack, because some Pub/Subs never end a message's context.
const ackWait = time.Second

// pendingAcks has the acks of the last ackWait. A Pub/Sub passes an ack on in the background, and may drop it at Close.
type pendingAcks struct {
	mu   sync.Mutex
	acks []pendingAck // the oldest first
}

type pendingAck struct {
	through  <-chan struct{}
	deadline time.Time
}

// add takes the Done channel of an acked message's context. Watermill ends that context when the ack is through.
func (p *pendingAcks) add(through <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()

	now := time.Now()
	for len(p.acks) > 0 && now.After(p.acks[0].deadline) {
		p.acks = p.acks[1:]
	}
	p.acks = append(p.acks, pendingAck{through, now.Add(ackWait)})
}

// wait returns within ackWait.
func (p *pendingAcks) wait() {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, ack := range p.acks {
		Await(ack.through, time.Until(ack.deadline))
	}
}
