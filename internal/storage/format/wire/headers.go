package wire

import "strings"

// Prefix begins the name of every header that Sekali writes. Ordinary messages have none
// of them. Retries, dead letters and redrives do.
const Prefix = "sekali-"

// Headers of retries, dead letters and redrives. All are written as text.
const (
	// HeaderAttempt is the number of attempts that failed so far, in decimal.
	HeaderAttempt = Prefix + "attempt"
	// HeaderWaits is the number of delayed waits in a row so far, in decimal. A wait does
	// not count as an attempt: the database undid the run, or another copy had the claim.
	HeaderWaits = Prefix + "waits"
	// HeaderFirstFailure is the time of the first failed attempt, RFC 3339 in UTC.
	HeaderFirstFailure = Prefix + "first-failure"
	// HeaderNotBefore is the earliest time of the next attempt, RFC 3339 in UTC. See inbox.RetryAfter.
	HeaderNotBefore = Prefix + "not-before"
	// HeaderUnspent is Facts.Unspent, such as "1m30s".
	HeaderUnspent = Prefix + "unspent"
	// HeaderAwaitsRelease is when the message first waited for another release of its service, RFC 3339 in UTC.
	HeaderAwaitsRelease = Prefix + "awaits-release"
	// HeaderDiedAt is when the message became a dead letter, RFC 3339 in UTC.
	HeaderDiedAt = Prefix + "died-at"
	// HeaderClaimedAt is when a failed attempt inserted the claim, by the database's clock,
	// RFC 3339 in UTC with fractions.
	HeaderClaimedAt = Prefix + "claimed-at"
	// HeaderHistory has one line for each stay in another queue, newest first: time, reason,
	// quoted queue, count. At most MaxHistory bytes.
	HeaderHistory = Prefix + "history"

	// HeaderLetterKey is the idempotency key under which the message was handled.
	HeaderLetterKey = Prefix + "letter-key"
	// HeaderConsumer is the consumer that made the message a dead letter.
	HeaderConsumer = Prefix + "consumer"
	// HeaderFingerprint is the fingerprint of the content, in hex.
	HeaderFingerprint = Prefix + "fingerprint"
	// HeaderLastError says why the last attempt of a retried message failed.
	HeaderLastError = Prefix + "last-error"
	// HeaderFirstError says why the first attempt failed, in at most MaxChainHeader bytes. It is absent if HeaderLastError
	// or HeaderReason has the same error.
	HeaderFirstError = Prefix + "first-error"
	// HeaderOtherError is the earliest error with another cause than the first, in at most MaxChainHeader bytes.
	HeaderOtherError = Prefix + "other-error"
	// HeaderReason says why the message is a dead letter, see Reason.
	HeaderReason = Prefix + "reason"

	// HeaderDropped names the headers that did not fit beside ours, separated by blanks.
	HeaderDropped = Prefix + "dropped"
	// HeaderAltered says what a transport has changed in headers that its client cannot read. No handler gets such a message.
	HeaderAltered = Prefix + "altered"

	// HeaderQueue is the queue that the message was consumed from.
	HeaderQueue = Prefix + "queue"
	// HeaderExchange is the exchange that it was first published to.
	HeaderExchange = Prefix + "exchange"
	// HeaderRoutingKey is the routing key that it was first published with.
	HeaderRoutingKey = Prefix + "routing-key"
	// HeaderUserID keeps the user-id property, which only that user may send.
	HeaderUserID = Prefix + "user-id"
	// HeaderExpiration keeps the expiration property, in milliseconds.
	HeaderExpiration = Prefix + "expiration"

	// HeaderKey is a key that an operator gave: "<consumer>/<key>". Only that consumer uses
	// it, and before its key rule.
	HeaderKey = Prefix + "key"
	// HeaderRedrive is the id of the dead letter that a redrive sent.
	HeaderRedrive = Prefix + "redrive"
	// HeaderTrial marks a message of a redrive that waits for its result: the first failure of
	// its handler makes it a dead letter again.
	HeaderTrial = Prefix + "trial"
)

// Headers that belong to one delivery, see Broker.
const (
	// HeaderDeath lists the queues from which RabbitMQ has dead-lettered the message.
	HeaderDeath         = "x-death"
	headerDeliveryCount = "x-delivery-count"
	headerAcquiredCount = "x-acquired-count"
	prefixFirstDeath    = "x-first-death-"
	prefixLastDeath     = "x-last-death-"
	headerCC            = "CC"
	// HeaderBCC has further routing keys. RabbitMQ removes it before it delivers or returns a message.
	HeaderBCC = "BCC"
	// headerRedelivered is the metadata in which watermill-amqp marks a redelivery.
	headerRedelivered = "_watermill_amqp_redelivered"
)

// Metadata with the route of a received message. They are never sent as headers, see Broker.
const (
	MetadataExchange   = "amqp-exchange"
	MetadataRoutingKey = "amqp-routing-key"
)

// Metadata with the AMQP properties of a message, see rabbit.DefaultMarshaler.
const (
	MetadataContentType     = "amqp-content-type"
	MetadataContentEncoding = "amqp-content-encoding"
	MetadataAppID           = "amqp-app-id"
	MetadataPriority        = "amqp-priority"
	MetadataMessageID       = "amqp-message-id"
	MetadataTimestamp       = "amqp-timestamp"
	MetadataUserID          = "amqp-user-id"
	MetadataDeliveryMode    = "amqp-delivery-mode"
)

// MaxHistory is the longest HeaderHistory, in bytes. Older lines are dropped.
const MaxHistory = 4 << 10

// Broker reports whether a header belongs to one delivery and must not be sent again:
// x-death, x-first-death-*, x-last-death-*, x-delivery-count, x-acquired-count, CC, BCC, the route, and the mark with
// which watermill-amqp says that a message was redelivered. See also OfRecord.
func Broker(name string) bool {
	switch name {
	case HeaderDeath, headerDeliveryCount, headerAcquiredCount, headerCC, HeaderBCC, headerRedelivered,
		MetadataExchange, MetadataRoutingKey:
		return true
	}
	return strings.HasPrefix(name, prefixFirstDeath) || strings.HasPrefix(name, prefixLastDeath) || OfRecord(name)
}

// Routing reports whether a Broker header says where a message was sent. Copies keep it, except on RabbitMQ.
func Routing(name string) bool {
	return name == headerCC || name == HeaderBCC || name == MetadataExchange || name == MetadataRoutingKey || OfRecord(name)
}

// Ours reports whether a header is one of Sekali's.
func Ours(name string) bool { return strings.HasPrefix(name, Prefix) }
