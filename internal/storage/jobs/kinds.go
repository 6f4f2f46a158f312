package jobs

import (
	"math"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Kind says when the jobs of one kind run, and how they end.
type Kind struct {
	// Name is what a stop calls the job if it has to give up on it.
	Name string
	// First is the wait before the first step, and Every the usual wait between two steps.
	First, Every time.Duration
	// StopWait is how long a stop waits for the job. It is 0 for a job that only observes.
	StopWait time.Duration

	// Part names the job's failures for operators. Without it, they see none.
	Part history.Part
	// FailureLasts is how long a failure is shown if no further step reports. It must exceed the wait after a failure.
	FailureLasts time.Duration
}

// untilDeadline is a StopWait that only the Shutdown limits.
const untilDeadline = time.Duration(math.MaxInt64)

// The kinds of job. Only a test that runs alone may change one.
var (
	// Purge deletes old claims, letters, calls and receipts.
	Purge = &Kind{
		Name: "the purge", Every: 12 * time.Hour, StopWait: untilDeadline, Part: history.Purge, FailureLasts: 12 * time.Hour,
	}
	// SentPurge deletes the sent events whose KeepSent is over. It runs while the relay leads.
	SentPurge = &Kind{
		Name: "the purge of sent events", Every: time.Minute, StopWait: untilDeadline,
		Part: history.SentPurge, FailureLasts: 3 * time.Minute,
	}
	// HeldLanes opens the lanes whose dead letters are done.
	HeldLanes = &Kind{
		Name: "the opening of lanes", Every: time.Second, StopWait: untilDeadline, Part: history.HeldLanes, FailureLasts: history.Soon,
	}
	// LeftoverHolds is HeldLanes in a service that holds no lanes. In the deploy that ends its holds, old instances add more.
	LeftoverHolds = &Kind{
		Name: "the opening of lanes", Every: 30 * time.Second, StopWait: untilDeadline,
		Part: history.HeldLanes, FailureLasts: history.Soon,
	}
	// HeldMessages sends the held messages of an ordered consumer back to its queue when their turn has come.
	HeldMessages = &Kind{
		Name: "the release of held messages", First: 500 * time.Millisecond, Every: 500 * time.Millisecond,
		Part: history.HeldMessages, FailureLasts: history.Soon,
	}
	// Redrives looks for the redrives that the CLI hands over to a service.
	Redrives = &Kind{Name: "redrives", Every: time.Second, Part: history.Redrives, FailureLasts: history.Soon}
	// FailoverCheck looks whether the database has lost commits. Deliveries make the same check, which reports its own result.
	FailoverCheck = &Kind{Name: "the check for lost commits", First: 250 * time.Millisecond, Every: 250 * time.Millisecond}
	// QueueDepths counts the messages in the handlers' queues.
	QueueDepths = &Kind{Name: "the count of queues", First: history.Every / 2, Every: history.SampleEvery}
	// UnreadQueues looks for queues that the relay fills and no one reads.
	UnreadQueues = &Kind{
		Name: "the check for unread queues", First: 15 * time.Second, Every: 15 * time.Second, StopWait: 500 * time.Millisecond,
	}
	// Unbinding removes a binding when no release has its handler any more.
	Unbinding = &Kind{Name: "the removal of a binding", Every: time.Second}
	// Takeover keeps the consumers that a Watermill application has taken over, and moves their old letters.
	Takeover = &Kind{Name: "the takeover of consumers", Every: 5 * time.Second}
)
