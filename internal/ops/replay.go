package ops

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ErrRefused begins the error of a replay that was checked, and has sent nothing.
var ErrRefused = errors.New("nothing was replayed")

// ReplayConfig says how to replay.
type ReplayConfig struct {
	// Note is required, except for a dry run.
	Note inbox.Note
	// DryRun checks and counts, and sends nothing.
	DryRun bool
	// OnlyMissing leaves out the messages that may still be queued, or wait for a retry.
	OnlyMissing bool
	// Rate limits the messages per second. 0 means no limit.
	Rate float64
	// Intact declares that the consumers' databases were not restored.
	Intact bool
	// Force accepts purged claims, and handlers that ran without derived IDs.
	Force bool
	// Queues reaches the consumers that have no subscription. It belongs to System.Broker, or to System.Host. It may be nil.
	Queues broker.Publisher
	// Confirm gets the plan after all checks, if there is something to send. Its error ends the replay. It may be nil.
	Confirm func(plan Replayed) error
	// Progress is called after each batch, and while the replay waits. It may be nil.
	Progress func(ReplayProgress)
}

// ReplayProgress is the state of a running replay.
type ReplayProgress struct {
	Consumer    string
	Sent, Total int64 // of all consumers
	// Waiting says what the replay waits for, and what to do about it. It is empty while messages are sent.
	Waiting string
}

// ReplayedTo is the result for one consumer.
type ReplayedTo struct {
	Compared

	// Planned is how many messages were to be sent, and Replayed how many were.
	Planned  int64 `json:"planned"`
	Replayed int64 `json:"replayed"`
	// Stopped says why the consumer does not take them now.
	Stopped string `json:"stopped,omitempty"`
}

// Replayed is the result of Replay. After an error, it has what was sent until then.
type Replayed struct {
	Consumers []ReplayedTo
	Producers []Producer
	Unknown   []Unknown
}

// Total sums up all consumers.
func (r Replayed) Total() (planned, replayed int64) {
	for _, c := range r.Consumers {
		planned, replayed = planned+c.Planned, replayed+c.Replayed
	}

	return planned, replayed
}

// Replay sends the chosen consumers what they have not accounted for, in the order of sending. It has no state: to
// resume it, call it again.
func (s *System) Replay(ctx context.Context, sel Selection, c ReplayConfig) (Replayed, error) {
	return Replayed{}, ErrNotKept
}

// Outstanding counts the messages of a replay that are neither accounted for nor retrying yet. Call it until it is 0.
func (s *System) Outstanding(ctx context.Context, r Replayed) (int64, error) {
	return 0, ErrNotKept
}
