package settle

import (
	"github.com/sekali-mq/sekali/internal/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// claimOf returns the claim of a message that has a key.
func claimOf(consumer, key string, m Message) inbox.Claim {
	c := inbox.Claim{Consumer: consumer, Key: key, Fingerprint: m.Fingerprint()}
	if len(c.Fingerprint) > 0 {
		c.Content = identity.ContentPrint(m, m.CustomFingerprint())
	}
	return c
}
