package letter

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Account is what a dead letter says about its message.
type Account struct {
	// Key and EventID are those with which it first died, in stored form. Each may be empty.
	Key, EventID string
	// Kept: it waits for an operator, was discarded, or was moved to another queue. Otherwise it was sent back or
	// resolved, and only a claim shows that it was processed.
	Kept bool
	// Claim is the stored key under which it was sent back, if that is not Key.
	Claim string
	// Changed is when its state last changed.
	Changed time.Time
}

// Accounts visits the letters of a registered consumer in all states, also those that were edited to go to another queue.
type Accounts func(ctx context.Context, c inbox.Consumer, visit func(Account)) error

// Follow gives the consumer of a Watermill application the letters of its former queue, which is named as in the registry.
// If that is its StoredTopic, it gets only the letters of its own handler. Without a former queue, Follow does nothing.
type Follow func(ctx context.Context, c inbox.Consumer, former string) error

// Preview is what a list shows of a letter's message. Each field may be empty.
type Preview struct {
	// Type is the message type, if a header or property names it.
	Type string `json:"type,omitempty"`
	// MessageID is the ID that its producer gave it.
	MessageID string `json:"message_id,omitempty"`
	// RoutingKey is the key with which it first reached its queue.
	RoutingKey string `json:"routing_key,omitempty"`
	// Lane is its ordering key, which is often the order number.
	Lane string `json:"lane,omitempty"`
	// BodyStart is the beginning of the body on one line, with its secrets masked. Only a letter without an idempotency
	// key has it, because nothing else tells such letters apart.
	BodyStart string `json:"body_start,omitempty"`
}

// Previews returns the previews of letters by their IDs.
type Previews func(ctx context.Context, ids []int64) (map[int64]Preview, error)

// Store makes a letter of a message at once, and returns its ID. The ID is 0 if a claim proves that the letter's key has
// been processed. The message's delivery names the dead letter queue. An error has a broker.Result.
type Store func(ctx context.Context, dead *message.Message) (id int64, err error)

// Holds serves the lanes that wait for their dead letters.
type Holds struct {
	Store Store
	// Has reports whether a lane waits for a letter.
	Has func(ctx context.Context, lane string, id int64) (bool, error)
}

// Parts are what a dlq.Letters offers to the packages that cannot name its types.
type Parts struct {
	Accounts  Accounts
	Follow    Follow
	Previews  Previews
	Holds     Holds
	Routes    Routes
	Collector NewCollector
	Scan      Scan
}

// Owner is the target of the private link of a dlq.Letters.
type Owner interface{ Parts() Parts }

// AccountsOf returns the Accounts of a dlq.Letters.
func AccountsOf[T Owner](letters private.Linked[T]) Accounts {
	return private.Of(letters).Parts().Accounts
}

// FollowOf returns the Follow of a dlq.Letters.
func FollowOf[T Owner](letters private.Linked[T]) Follow { return private.Of(letters).Parts().Follow }

// PreviewsOf returns the Previews of a dlq.Letters.
func PreviewsOf[T Owner](letters private.Linked[T]) Previews {
	return private.Of(letters).Parts().Previews
}

// HoldsOf returns the Holds of a dlq.Letters.
func HoldsOf[T Owner](letters private.Linked[T]) Holds { return private.Of(letters).Parts().Holds }

// ScanOf returns the Scan of a dlq.Letters.
func ScanOf[T Owner](letters private.Linked[T]) Scan { return private.Of(letters).Parts().Scan }

// RoutesOf returns the Routes of a dlq.Letters.
func RoutesOf[T Owner](letters private.Linked[T]) Routes { return private.Of(letters).Parts().Routes }

// CollectorOf returns the NewCollector of a dlq.Letters.
func CollectorOf[T Owner](letters private.Linked[T]) NewCollector {
	return private.Of(letters).Parts().Collector
}
