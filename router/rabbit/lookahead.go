package rabbit

import (
	"sync"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// lookahead shows the item that waits for the only worker of a subscription.
type lookahead struct {
	mu      sync.Mutex // keeps the item from its handler, which may change it, while it is being copied
	waiting *item      // may be nil
}

var _ inbound.Lookahead = (*lookahead)(nil)

func (l *lookahead) show(it *item) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting = it
}

// Waiting implements inbound.Lookahead.
func (l *lookahead) Waiting() (next inbound.Preview, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.waiting == nil || l.waiting.unreadable {
		return next, false
	}

	return letter.PreviewOf(l.waiting.msg), true
}
