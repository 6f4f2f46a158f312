package letter

import "time"

// Account is what a dead letter says about its message.
type Account struct {
	// Key and EventID are those with which it first died, in stored form. Each may be empty.
	Key, EventID string
	// Kept: it waits for an operator, was discarded, or was moved to another queue. Otherwise it was sent back or
	// resolved, and only a claim shows that it was processed.
	Kept bool
	// Claim is the stored key under which it was sent back, if that is not Key.
	Claim string
	// Changed is when its state last changed.
	Changed time.Time
}
