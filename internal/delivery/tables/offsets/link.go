package offsets

import (
	"context"
	"sync"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Consumer is what the router knows about the consumer of a queue.
type Consumer struct {
	// FormerNames are the queues whose positions the consumer takes along.
	FormerNames []string
	// Recovering reports that only replayed messages may run. It may be nil.
	Recovering func(ctx context.Context) bool
	// CheckCommits fails if the database may have lost the effects of finished messages. It may be nil.
	CheckCommits func(ctx context.Context) error
}

// Link hands the service's database to a transport. The zero value has no database.
type Link struct {
	// Log is set by the constructor of the transport.
	Log Log

	mu        sync.Mutex
	db        *sqldb.DB
	consumers map[string]Consumer // by queue
	waits     map[string]error    // by queue
	owners    map[string]Owner    // by queue
}

// Keeper is the optional interface of a transport that keeps positions in the service's database.
type Keeper interface{ Positions() *Link }

// Linked is a Keeper. The zero value works.
type Linked struct{ link Link }

// Positions implements Keeper.
func (l *Linked) Positions() *Link { return &l.link }

// LinkOf returns the link of a Keeper, also behind wrappers, or nil.
func LinkOf(transport broker.Broker) *Link {
	if keeper, ok := broker.As[Keeper](transport); ok {
		return keeper.Positions()
	}

	return nil
}

// SetDB sets the database that has the table.
func (l *Link) SetDB(db *sqldb.DB) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.db = db
}

// Describe sets the consumer of a queue.
func (l *Link) Describe(queue string, c Consumer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.consumers == nil {
		l.consumers = make(map[string]Consumer)
	}
	l.consumers[queue] = c
}

// Get returns the database, which is nil before SetDB, and the consumer of a queue.
func (l *Link) Get(queue string) (*sqldb.DB, Consumer) {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.db, l.consumers[queue]
}
