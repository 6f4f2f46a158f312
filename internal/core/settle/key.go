package settle

import (
	"context"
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
	if !s.config.Tombstones && letter.IsTombstone(m) {
		return inbox.Reading{}, inbox.Skip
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
	if found.Warning == "" || s.keyWarnings.Load() >= maxKeyWarnings {
		return found, err
	}

	if _, logged := s.keyWarned.LoadOrStore([2]string{consumer, found.Warning}, true); !logged {
		s.keyWarnings.Add(1)
		logger := secret.Logger(s.config.Logger) // Idempotent has none
		logger.WarnContext(ctx, "a source of the key rule was passed over, so copies may not be recognised",
			"consumer", consumer, "why", found.Warning)
	}
	return found, err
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

// claimOf returns the claim of a message that has a key.
func claimOf(consumer, key string, m Message) inbox.Claim {
	c := inbox.Claim{Consumer: consumer, Key: key, Fingerprint: m.Fingerprint()}
	if len(c.Fingerprint) > 0 {
		c.Content = identity.ContentPrint(m, m.CustomFingerprint())
	}
	return c
}
