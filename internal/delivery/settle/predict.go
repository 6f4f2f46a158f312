package settle

import (
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// largestPredicted limits the body of a predicted message. Hashing a larger one twice would take longer than a round trip.
const largestPredicted = 32 << 10

// Followed is a Message that can see the message behind it. The inbox uses that for an early claim.
type Followed interface {
	// NextClaim returns the result of Settler.Predict for that message.
	NextClaim(consumer string) (c inbox.Claim, key inbox.Reading, ok bool)
}

// Predict returns the claim that Once would make for a message that has not been delivered yet.
//
// It runs in the transaction of another message, which would be blamed for a crash. So it calls no func of the user, and does
// not read a message that may have crashed a process.
func (s *Settler) Predict(consumer string, in *inbound.Delivery, m Message) (c inbox.Claim, key inbox.Reading, ok bool) {
	if s.opaqueKey || m.CustomFingerprint() || len(m.Body()) > largestPredicted || s.suspects(in, wire.Before(m)) {
		return c, key, false
	}
	if _, hasGivenKey := m.Header(wire.HeaderKey); hasGivenKey || letter.IsTombstone(m) {
		return c, key, false
	}

	key, err := letter.ReadKey(s.rule(consumer), m)
	if err != nil {
		return c, key, false
	}

	c.Consumer = consumer
	s.label(&c, in, m)
	c, err = s.claimOf(c, key.Key, m)
	if s.config.Processor != nil {
		c.Content = identity.Dispatched(c.Content)
	}
	return c, key, err == nil
}
