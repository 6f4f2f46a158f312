package calls

import (
	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// nextKey returns the key with which a call begins, or begins anew after the previous key.
//
// With KeepSent, a call that runs again after a restore walks the same chain of keys. The content is a part of each,
// because the key of a purged claim can come again with another request. Providers remember the results, so they must
// never change.
func (m *caller) nextKey(c inbox.Claim, in arrival, previous string) string {
	if !m.link.On() || in.origin == "" {
		return uuid.NewString()
	}

	content := string(identity.PrintsOf(c).Value())
	return identity.Derive(inbox.StoredKey(c.Key), "call", in.origin, m.link.Database, content, previous)
}

// replaced returns a key that takes the place of a row's key, and is not sent. It is derived if that one is.
func replaced(key string, why ...string) string {
	if id, err := uuid.Parse(key); err != nil || id.Version() == 4 {
		return uuid.NewString()
	}
	return identity.Derive(key, why...)
}
