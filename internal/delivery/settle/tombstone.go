package settle

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A Kafka tombstone deletes its record key, so a consumer that skipped it would keep a deleted row. It becomes a dead
// letter, unless the consumer has declared that it handles or ignores tombstones.

// ErrTombstone is the cause of such a dead letter.
var ErrTombstone = errors.New("the record is a tombstone, which deletes its record key: set Tombstones to handle " +
	"tombstones, or IgnoreTombstones to skip them")

const emptyEventAdvice = "if it is an event without data, handle a service.Topic[struct{}] with this Type, or set " +
	"Tombstones on a Watermill router"

// refusesTombstone reports whether a message is a tombstone for which the consumer has made no choice.
func (s *Settler) refusesTombstone(m Message) bool {
	return !s.config.Tombstones && !s.config.IgnoreTombstones && letter.IsTombstone(m)
}

// tombstoneError returns the reason of a tombstone's dead letter.
func (s *Settler) tombstoneError(m Message) error {
	if kind := s.emptyEventType(m); kind != "" {
		return inbox.Permanent(fmt.Errorf("%w; it has the type %q, so %s", ErrTombstone, kind, emptyEventAdvice))
	}

	return inbox.Permanent(ErrTombstone)
}

// warnEmptyEvent warns once for each type of tombstone that may be an event, and does not reach that type's handler.
func (s *Settler) warnEmptyEvent(ctx context.Context, consumer string, m Message) {
	if kind := s.emptyEventType(m); kind != "" && s.firstWarning(consumer, "type "+kind) {
		secret.Logger(s.config.Logger).WarnContext(ctx, "a record with a type and a null value counts as a tombstone: "+
			emptyEventAdvice, "consumer", consumer, "type", kind)
	}
}

// emptyEventType returns the type of a tombstone that may be an event without data, or "".
func (s *Settler) emptyEventType(m Message) (kind string) {
	if !letter.MayBeEmptyEvent(m) {
		return ""
	}

	if typed, ok := s.config.Key.(letter.TypedRule); ok {
		kind, _ = typed.EmptyEvent(m)
	}
	if kind == "" && !s.config.Tombstones {
		kind = identity.TypeOf(m)
	}

	return fmt.Sprintf("%.200s", kind)
}
