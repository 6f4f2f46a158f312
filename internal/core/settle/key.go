package settle

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// maxKeyWarnings limits the memory and the log lines that odd header names can cause.
const maxKeyWarnings = 1000

// key returns the key of the message. A key that an operator gave it for this
// consumer comes before the rule.
func (s *Settler) key(ctx context.Context, consumer string, m Message) (inbox.Reading, error) {
	if letter.IsTombstone(m) {
		s.warnEmptyEvent(ctx, consumer, m)
		if !s.config.Tombstones {
			return inbox.Reading{}, inbox.Skip
		}
	}

	v, ok := m.Header(wire.HeaderKey)
	if !ok {
		return s.readKey(ctx, consumer, m)
	}
	value, _ := letter.Text(v)
	if key, ok := wire.KeyFor(value, consumer); ok {
		return inbox.Reading{Key: key}, nil
	}
	// It was given under a former name of this consumer, or for another one.
	c, _, err := s.config.Inbox.Consumer(ctx, consumer)
	if err != nil {
		return inbox.Reading{}, err
	}
	if key, ok := wire.KeyFor(value, c.FormerNames...); ok {
		return inbox.Reading{Key: key}, nil
	}
	return s.readKey(ctx, consumer, m)
}

// readKey applies the rule of a consumer, and logs each of its warnings once.
func (s *Settler) readKey(ctx context.Context, consumer string, m Message) (inbox.Reading, error) {
	found, err := letter.ReadKey(s.rule(consumer), m)
	if found.Warning != "" && s.firstWarning(consumer, found.Warning) {
		logger := secret.Logger(s.config.Logger) // Idempotent has none
		logger.WarnContext(ctx, "a source of the key rule was passed over, so copies may not be recognised",
			"consumer", consumer, "why", found.Warning)
	}
	return found, err
}

// firstWarning reports whether a warning about this subject is still to be logged.
func (s *Settler) firstWarning(consumer, subject string) bool {
	return s.keyWarned.FirstWithin(maxKeyWarnings, [2]string{consumer, subject})
}

// warnEmptyEvent warns once for each type of tombstone that may be an event, and does not reach that type's handler.
func (s *Settler) warnEmptyEvent(ctx context.Context, consumer string, m Message) {
	if !letter.MayBeEmptyEvent(m) {
		return
	}

	var kind string
	if typed, ok := s.config.Key.(letter.TypedRule); ok {
		kind, _ = typed.EmptyEvent(m)
	}
	if kind == "" && !s.config.Tombstones {
		kind = identity.TypeOf(m)
	}

	kind = fmt.Sprintf("%.200s", kind)
	if kind != "" && s.firstWarning(consumer, "type "+kind) {
		secret.Logger(s.config.Logger).WarnContext(ctx, "a record with a type and a null value counts as a tombstone: if it "+
			"is an event without data, handle a service.Topic[struct{}] with this Type, or set Tombstones on a Watermill router",
			"consumer", consumer, "type", kind)
	}
}

// countTombstone counts a skipped message if it is a tombstone, and logs the count at 1, 10, 100 and so on.
func (s *Settler) countTombstone(ctx context.Context, consumer string, m Message) {
	if !letter.IsTombstone(m) {
		return
	}

	if n := s.tombstones.Add(1); strings.TrimRight(strconv.FormatInt(n, 10), "0") == "1" {
		secret.Logger(s.config.Logger).InfoContext(ctx, "tombstones are skipped: to handle them, set Options.Tombstones",
			"consumer", consumer, "skipped", n)
	}
}

// claimOf returns the claim of a message that has a key. After an error, the claim only names the message.
func claimOf(consumer, key string, m Message) (inbox.Claim, error) {
	fingerprint, err := m.Fingerprint()
	c := inbox.Claim{Consumer: consumer, Key: key, Fingerprint: fingerprint}
	if len(c.Fingerprint) > 0 {
		c.Content = identity.ContentPrint(m, m.CustomFingerprint())
	}
	return c, err
}
