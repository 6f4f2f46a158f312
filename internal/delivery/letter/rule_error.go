package letter

import (
	"errors"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// WhyUnreadable returns the reason of an inbox.ErrUnreadable without its advice about idempotency keys.
func WhyUnreadable(err error) string {
	if unreadable, ok := errors.AsType[*identity.UnreadableError](err); ok {
		return unreadable.Reason.Error()
	}

	return err.Error()
}
