package outboxrow

// UnreadReason is the stored reason of an event that was set aside because its topic has no reader. Such an event needs
// no operator, and newer ones displace it. Rows are selected by this text, so it never changes.
const UnreadReason = "no+queue+took+it%2C+and+its+topic+has+no+reader"

// IsUnread reports whether a decoded reason is UnreadReason.
func IsUnread(reason string) bool { return reason == Decode(UnreadReason) }
