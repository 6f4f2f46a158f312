package tablequeue

import (
	"errors"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// withTypes returns the stored queue for operations that leave out the copies of a message.
func (u *queue) withTypes() queued.Queue {
	return u.WithTypeRule(letter.TypeRuleOf(u.consumer.Load().Key))
}

// keyOf returns the idempotency key by which operators find a stored message, or "". If the rule fails or panics, the
// consumer reports that when the message runs. Only an unavailable codec is an error, since the key can be read later.
func keyOf(rule inbox.Key, msg *message.Message) (string, error) {
	if rule == nil {
		rule = inbox.DefaultKey
	}
	defer func() { _ = recover() }()
	found, err := letter.ReadKey(rule, letter.ViewOf(msg))
	if errors.Is(err, txn.ErrCodecUnavailable) {
		return "", err
	}

	return found.Key, nil
}
