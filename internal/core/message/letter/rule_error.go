package letter

import (
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// WhyUnreadable returns the reason of an inbox.ErrUnreadable without its advice about idempotency keys. That advice does
// not fit the rules for types, lanes and groups.
func WhyUnreadable(err error) string {
	return strings.TrimSuffix(err.Error(), ": "+inbox.ErrUnreadable.Error())
}
