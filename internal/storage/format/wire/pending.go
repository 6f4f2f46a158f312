package wire

import "time"

// Headers of a pending message, whose handler has returned service.NotYet. All are RFC 3339 in UTC.
const (
	// HeaderPendingSince is Pending.Since. A dead letter has it if the message was pending when it was given up.
	HeaderPendingSince = Prefix + "pending-since"
	// HeaderPendingUntil is Pending.Until.
	HeaderPendingUntil = Prefix + "pending-until"
	// HeaderPendingDue is Pending.Due.
	HeaderPendingDue = Prefix + "pending-due"
)

// Pending is the wait of a message that is fine, but early. It is zero if the handler has never said so.
type Pending struct {
	// Since is when the wait began. It orders the pending messages of a lane.
	Since time.Time
	// Until is when the message is given up.
	Until time.Time
	// Due is the latest time of the next run. It is zero while the message waits for another reason, such as a failure.
	Due time.Time
}

// PendingOf reads the headers of a stored message.
func PendingOf(header func(name string) string) Pending {
	var p Pending
	if since := header(HeaderPendingSince); since != "" {
		p.Since, _ = time.Parse(time.RFC3339Nano, since)
		p.Until, _ = time.Parse(time.RFC3339Nano, header(HeaderPendingUntil))
		p.Due, _ = time.Parse(time.RFC3339Nano, header(HeaderPendingDue))
	}

	return p
}

// Waits reports whether the message is pending now.
func (p Pending) Waits() bool { return !p.Due.IsZero() }

// Write sets the headers of a stored message.
func (p Pending) Write(headers map[string]string) {
	setTime(headers, HeaderPendingSince, p.Since)
	setTime(headers, HeaderPendingUntil, p.Until)
	setTime(headers, HeaderPendingDue, p.Due)
}
