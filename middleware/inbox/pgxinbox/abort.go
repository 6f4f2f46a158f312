package pgxinbox

import (
	"sync"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

var _ sqldb.Aborter = (*store)(nil)

// AbortTransactions implements sqldb.Aborter.
func (s *store) AbortTransactions() {
	s.open.mu.Lock()
	defer s.open.mu.Unlock()

	for a := range s.open.alarms {
		a.ring()
	}
}

// openSessions has the alarm of each session with a connection. The zero value is empty.
type openSessions struct {
	mu     sync.Mutex
	alarms map[*alarm]bool
}

func (o *openSessions) add(a *alarm) {
	o.mu.Lock()
	defer o.mu.Unlock()

	if o.alarms == nil {
		o.alarms = make(map[*alarm]bool)
	}
	o.alarms[a] = true
}

func (o *openSessions) remove(a *alarm) {
	o.mu.Lock()
	defer o.mu.Unlock()

	delete(o.alarms, a)
}
