// Package orderview has the arguments and results of the private methods of an order.Store, with which the operators'
// tools inspect and repair groups.
package orderview

import (
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
)

// ErrRefused means that an operator's change was not made. The error says why.
var ErrRefused = errors.New("refused")

// Filter selects held messages, or the groups that have them. The zero value selects all.
type Filter struct {
	// Consumer defaults to all.
	Consumer string
	// Group defaults to all.
	Group string
	// Key is the idempotency key of a held message. Defaults to all.
	Key string
	// Limit of results. Defaults to none.
	Limit int
}

// Gap is a group that has held messages.
type Gap struct {
	Consumer, Group string
	// Next is the number that the group waits for, FirstHeld the lowest held one, and Held counts the held messages.
	Next, FirstHeld, Held int64
	// Since is when the oldest of them was stored.
	Since time.Time
}

// Held is a message that waits for its turn.
type Held struct {
	Consumer, Group, Key string
	Number               int64
	Since                time.Time
}

// Stats counts the waiting groups and held messages of a consumer.
type Stats struct {
	Consumer     string
	Groups, Held int64
	// Since is when the oldest message was stored.
	Since time.Time
}

// Progress says where a group stands.
type Progress struct {
	// Next is the number that it waits for.
	Next int64
	// Failed: that message has come and its handler has failed, so it is being retried or is a dead letter.
	Failed bool
	// Stopped: the group got numbers of two counters, one number for two messages, or a 0 too late. Its messages are
	// dead letters until Start.
	Stopped bool
}

// Version identifies the progress. With it as Note.Version, Skip and Start refuse a group that has moved, failed or
// stopped since.
func (p Progress) Version() string { return shown.Version(p.Next, p.Failed, p.Stopped) }

// Reader is a registered consumer, with what is known about the place of its messages.
type Reader struct {
	// Names has the present name first, and then the former ones.
	Names []string
	// Queue is as the registry has it.
	Queue string
	// Rules read a message's group and number. They are the defaults unless Recorded.
	Rules    numbering.Consumer
	Recorded bool
	// Ordered says that it has groups or held messages. Numbered messages also reach consumers without an Order.
	Ordered bool
}
