package settle

import (
	"errors"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The outbox refuses an echo, which is a message that returns to its publisher with the key of the handled message. But it
// cannot know every route, and an older release may have stored the message. So an echo that arrives is not skipped silently.

var errEcho = inbox.Permanent(errors.New("this consumer has published the message while it handled the same key, so it would be " +
	"skipped as a duplicate: to run a message again later, return service.NotYet; give a new event its own key"))

// isEcho reports whether the handler of a claim has published m.
func isEcho(m inbox.Message, claim inbox.Claim) bool {
	if headerText(m, wire.HeaderCauseConsumer) != claim.Consumer {
		return false
	}

	cause := headerText(m, wire.HeaderCauseKey)
	key := inbox.StoredKey(claim.Key)

	return cause == key || cause == wire.HashKey(key)
}
