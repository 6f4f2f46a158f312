package ops

import "time"

// The thresholds of Problems. docs/runbook.md states the rules.
const (
	// FailingShare of the latest messages must have failed, and FailingMessages of them at least.
	FailingShare    = 0.1
	FailingMessages = 3
	// RecentWindow is how far "the latest messages" reach back, and how long fewer than FailingMessages may fail.
	RecentWindow = 5 * time.Minute
	// RecoveredAfter is how long no attempt must have failed, once nothing waits for a retry.
	RecoveredAfter = time.Minute
	// BlindRetries is how many messages must wait for a retry if their share is not known.
	BlindRetries = 10
	// MaxOutboxDelay is how long a message may wait for a relay that runs.
	MaxOutboxDelay = 5 * time.Minute
	// MaxSetback replaces MaxOutboxDelay if the relay reports an error.
	MaxSetback = time.Minute
)

// Failing says that Failed messages Of so many have failed. Of is 0 if it is not known.
type Failing struct {
	Failed int64 `json:"failed"`
	Of     int64 `json:"of,omitempty"`
}
