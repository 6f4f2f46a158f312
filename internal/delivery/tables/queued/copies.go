package queued

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// WithTypeRule returns the queue of a consumer that finds the type of a message by a rule, which may be nil. PutBehind, Hold
// and OpenLanes need it, or they would drop a message of another type as a copy.
func (u Queue) WithTypeRule(rule inbox.Key) Queue {
	u.typeRule = rule
	return u
}

// printOf is the same for two messages of one key if they are copies.
func (u Queue) printOf(msg *message.Message) string {
	types := sha256.Sum256(u.typesOf(msg))
	sum := sha256.Sum256(slices.Concat(types[:], msg.Payload))

	return hex.EncodeToString(sum[:])
}

func (u Queue) typesOf(msg *message.Message) []byte {
	types := identity.AppendTypes(nil, letter.ViewOf(msg))
	if u.typeRule == nil {
		return types
	}

	found, _ := inbox.ReadKey(u.typeRule, letter.ViewOf(msg)) // the consumer reports an error when the message runs
	return append(types, found.Key...)
}
