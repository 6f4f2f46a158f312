package numbering

import (
	"context"
	"database/sql"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Groups is what operators' tools need of an order.Store besides its exported methods. Groups are in stored form.
type Groups interface {
	// Pool is the store's database.
	Pool() *sql.DB
	// Consumers lists the names that have positions, held messages or rules.
	Consumers(ctx context.Context) ([]Consumer, error)
	// Names returns the next groups that have a position, by name. It returns none only at the end.
	Names(ctx context.Context, consumer, after string) ([]string, error)
	// Positions returns one for each group, also if it has not begun.
	Positions(ctx context.Context, consumer string, groups []string) ([]Position, error)
	// HasStopped reports whether any group is stopped.
	HasStopped(ctx context.Context, consumer string) (bool, error)
	// EachHeld visits the held messages of a consumer in no order.
	EachHeld(ctx context.Context, consumer string, visit func(Held) error) error
	// Counters returns the hashes of a consumer's counters, with their names where those are recorded.
	Counters(ctx context.Context, consumer string) (map[int64]string, error)
	// Move makes those moves whose groups are still where they were seen, and returns them. It knows no dead letters.
	Move(ctx context.Context, consumer string, moves []Move, n inbox.Note) ([]Move, error)
}

// Consumer is an ordered one.
type Consumer struct {
	Name string
	// First is the first number of a group.
	First int64
	// Group and Number are its rules.
	Group, Number inbox.Key
}

// Counted reports whether a rule for numbers reads those that an outbox gives.
func Counted(number inbox.Key) bool {
	return strings.Contains(strings.ToLower(number.String()), wire.HeaderNumber)
}

// ByHeaders reports whether the consumer's rules are the default ones.
func (c Consumer) ByHeaders() bool {
	return c.Group.String() == "header:"+wire.HeaderGroup && c.Number.String() == "header:"+wire.HeaderNumber
}

// Place is where a message belongs.
type Place struct {
	Group  string
	Number int64
	// Counter is a Hash.
	Counter int64
}

// Place applies the consumer's rules to a message.
func (c Consumer) Place(m inbox.Message) (p Place, ok bool) {
	group, groupErr := inbox.ReadKey(c.Group, m)
	number, _ := inbox.ReadKey(c.Number, m)
	if p.Number, ok = Parse(number.Key); !ok || groupErr != nil {
		return Place{}, false
	}

	if p.Group = wire.StoredKey(group.Key); Counted(c.Number) {
		p.Counter = Hash(NameOf(Headers(m)))
	}

	return p, true
}

// Headers returns the headers of a message as text.
func Headers(m inbox.Message) func(name string) string {
	return func(name string) string {
		v, _ := m.Header(name)
		text, _ := letter.Text(v)
		return text
	}
}

// Position is where a group stands.
type Position struct {
	Group string
	// Next, Failed and Stopped are as in orderview.Progress.
	Next            int64
	Failed, Stopped bool
	// Counter is a Hash, or 0. That of a stopped group is the one that it had before.
	Counter int64
	// Idle is the time since the group moved. It is negative while a held message is on its way back to the queue.
	Idle time.Duration
}

// Held is a held message.
type Held struct {
	Group  string
	Number int64
	// Digest is equal for the copies of one message.
	Digest string
	Age    time.Duration
	Header func(name string) string
}

// Move takes a group from where it was seen to a next number.
type Move struct {
	From Position
	To   int64
}
