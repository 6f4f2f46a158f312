package settle

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// maxKeyWarnings limits the memory and the log lines that odd header names can cause.
const maxKeyWarnings = 1000

// key returns the key of the message. A key that an operator gave it for this
// consumer comes before the rule.
func (s *Settler) key(ctx context.Context, consumer string, m Message) (inbox.Reading, error) {
	if letter.IsTombstone(m) && !s.refusesTombstone(m) {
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
		logger := secret.Logger(s.config.Logger)
		logger.WarnContext(ctx, "a source of the key rule was passed over, so copies may not be recognised",
			"consumer", consumer, "why", found.Warning)
	}
	return found, err
}

// firstWarning reports whether a warning about this subject is still to be logged.
func (s *Settler) firstWarning(consumer, subject string) bool {
	return s.keyWarned.FirstWithin(maxKeyWarnings, [2]string{consumer, subject})
}

// claimOf completes the labelled claim of a message that has a key. After an error, the claim only names the message.
func (s *Settler) claimOf(labelled inbox.Claim, key string, m Message) (inbox.Claim, error) {
	fingerprint, err := m.Fingerprint()
	c := inbox.Claim{Consumer: labelled.Consumer, Key: key, Fingerprint: fingerprint, Lane: labelled.Lane, Type: labelled.Type}
	if len(c.Fingerprint) == 0 {
		return c, err
	}

	c.Content = identity.ContentPrint(m, m.CustomFingerprint())
	if rule := letter.TypeRuleOf(s.config.Key); rule != nil {
		c.Content = identity.AppendRouteType(c.Content, metadataOf(m), rule.String())
	}
	return c, err
}

// metadataOf returns the headers by which a handler is chosen. Unlike m.Header, they have the true route even if the
// producer has sent headers with its names.
func metadataOf(m Message) identity.Headers {
	if source, ok := m.(inbound.Source); ok {
		return letter.ViewOf(&message.Message{Metadata: source.Received().Metadata})
	}
	return m
}
