package intake

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

const (
	maxLateAcks = 1024
	lateAckLife = 10 * time.Minute
)

// lateAcks remembers the messages that were acked after the Pub/Sub's ack deadline, to ack them when they come again.
// Otherwise a handler that fails slowly would never get rid of its message, and each run would add one more retry.
//
// Only a message that is the same in every byte matches. It has the same key, so it is a duplicate in any case.
type lateAcks struct {
	mu   sync.Mutex
	when map[[sha256.Size]byte]time.Time
}

func (l *lateAcks) add(msg *message.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.when == nil {
		l.when = make(map[[sha256.Size]byte]time.Time)
	}
	if l.expire(); len(l.when) < maxLateAcks {
		l.when[digest(msg)] = time.Now()
	}
}

// take reports whether msg was acked late, and forgets it.
func (l *lateAcks) take(msg *message.Message) bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.expire(); len(l.when) == 0 {
		return false
	}

	sum := digest(msg)
	_, found := l.when[sum]
	delete(l.when, sum)

	return found
}

func (l *lateAcks) expire() {
	maps.DeleteFunc(l.when, func(_ [sha256.Size]byte, at time.Time) bool { return time.Since(at) > lateAckLife })
}

func digest(msg *message.Message) [sha256.Size]byte {
	// fmt sorts the keys of a map.
	return sha256.Sum256(append(fmt.Appendf(nil, "%q%q", msg.UUID, map[string]string(msg.Metadata)), msg.Payload...))
}
