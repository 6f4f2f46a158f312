package inbox

import (
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// Fingerprint returns a short hash of what identifies the content of a message. If
// the same key comes with another fingerprint, the outcome is Conflict.
//
// The first byte is a version, and different versions are not compared. If you change what a fingerprint func hashes,
// set the first byte of its result to a new version above 1. Such a func never sees the route of a message.
func Fingerprint(content []byte) []byte { return identity.Fingerprint(content) }

// Fingerprints returns Claim.Fingerprint and Claim.Content for a loop of your own. With both, JSON is compared by
// value, and a message of another type is a Conflict.
//
// Sekali's own consumers compare messages in the same way, also on Redis, where each claim has a second key for it:
//
//   - A JSON object or array is compared by value, up to 1,000 levels deep. Member order, spacing, escapes, UTF-16, gzip and
//     zlib do not matter, but raw deflate or another charset does. 1.50 equals 1.5, and no number is rounded.
//   - Other bodies are compared as bytes, after gzip or a UTF-8 byte order mark is removed. Text that was sent to RabbitMQ
//     over AMQP 1.0 counts as bytes even if it is JSON, and differs from the same bytes sent as binary.
//   - Types are compared if both messages have one: in the AMQP property, in the CloudEvents attribute, or in the header
//     type, event_type, event-type, eventType, name, __TypeId__ or JMSType.
//   - Package service also compares the type that TypeFrom finds, even in the routing key.
//   - A fingerprint of your own is compared by its result. The headers type, name and __TypeId__ are then ignored, unless
//     TypeFrom names them or the handler is a CQRS processor. Exact copies of messages from before you set the fingerprint
//     remain duplicates.
//
// If the table of claims lacks the column content_print, only the bytes of the body are compared. Migrate adds that column.
// For a customised table it does not, and Open logs the statement that adds it.
func Fingerprints(m Message) (body, content []byte) {
	return Fingerprint(m.Body()), identity.ContentPrint(m, false)
}

// conflict returns why the message is no copy of the one that made the record, or nil.
func conflict(c Claim, r Record) error {
	result := identity.Compare(
		identity.Prints{Fingerprint: c.Fingerprint, Content: c.Content},
		identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content})

	switch {
	case result == identity.OtherType:
		return fmt.Errorf("%w: %w; give each event its own id, or join the type to the key; "+
			"if the header type, name or __TypeId__ differs between copies, set Fingerprint (not in a CQRS processor)",
			ErrConflict, identity.TypeConflictError{Stored: r.Content})
	case result == identity.OtherTopic:
		return fmt.Errorf("%w: an event of another topic has the same id; give each topic its own ids, "+
			"such as \"paid-7\" and \"ship-7\", or its own queue", ErrConflict)
	case result.Conflict():
		return ErrConflict
	}
	return nil
}
