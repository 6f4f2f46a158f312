// Package history keeps what operators see of running services: counts of messages by outcome, the latest errors, and
// stalls. The heartbeat of each process writes them to the inbox's database. No message waits for that.
package history

import (
	"cmp"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// Counts of one consumer, over all of its instances.
type Counts struct {
	Processed int64 `json:"processed"`
	Duplicate int64 `json:"duplicate"`
	// Failed counts attempts, so one message can fail several times and then be processed. A wait is no failure.
	Failed int64 `json:"failed"`
	// FirstFailed is the part of Failed with Event.Attempt 1, so it counts messages. The rule for "failing" needs it:
	// one message that fails again and again is not many.
	FirstFailed int64 `json:"first_failed"`
	// Dead counts messages that became dead letters. Their last attempt is also in Failed.
	Dead int64 `json:"dead"`
}

// Add adds other to c.
func (c *Counts) Add(other Counts) {
	c.Processed += other.Processed
	c.Duplicate += other.Duplicate
	c.Failed += other.Failed
	c.FirstFailed += other.FirstFailed
	c.Dead += other.Dead
}

// Bucket has the counts of one step.
type Bucket struct {
	Start time.Time `json:"start"`
	Counts
}

// Failure stands for errors of one shape, with the same statuses and error codes.
type Failure struct {
	// Text is the shape: the error without secrets, numbers, IDs and quoted values.
	Text string `json:"text"`
	// Example is one of the errors, if it says more than Text. The history keeps only its codes, see
	// errorkind.WithCodes. A retry in an outbox has the whole error.
	Example string `json:"example,omitempty"`
	// Varies says that other errors of the shape have other values than Example.
	Varies bool `json:"-"`
	// Cause is a word of inbox.Event.Cause, such as "handler".
	Cause string    `json:"cause"`
	Count int64     `json:"count"`
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
}

// Shown returns the text for operators. It is never empty.
func (f Failure) Shown() string {
	text := errortext.Failure(cmp.Or(f.Example, strings.TrimSpace(f.Text))).WithoutStack()
	if f.Varies {
		return "for example, " + text
	}

	return cmp.Or(text, "no error text was recorded, see the service's log")
}

// SameError reports whether both failures have one shape, and the same statuses and error codes.
func (f Failure) SameError(other Failure) bool {
	return f.Text == other.Text && (f.Example == other.Example || errorkind.Faults(f.Example) == errorkind.Faults(other.Example))
}

// Consumer is the history of one consumer.
type Consumer struct {
	// Buckets are the steps of the span that had messages, the oldest first. The last one may still grow.
	Buckets []Bucket `json:"buckets"`
	// Errors are the latest few that occurred in the span, the newest first.
	Errors []Failure `json:"errors"`
}

// Span is how far a Report looks back.
type Span time.Duration

// The spans.
const (
	Hour = Span(time.Hour)
	Day  = Span(24 * time.Hour)
)

// Step is the width of a bucket. Buckets start at its multiples.
func (s Span) Step() time.Duration {
	if s == Day {
		return 15 * time.Minute
	}
	return time.Minute
}

// Part is what has stalled.
type Part string

// The parts.
const (
	Handlers     Part = "handlers"     // of one consumer
	Subscription Part = "subscription" // of one consumer
	Broker       Part = "broker"       // the connection, flow control, or a queue that Text names
	Database     Part = "database"     // the tables in which a transport keeps retries or positions
	Relay        Part = "relay"
	Writes       Part = "writes" // a Recurrence of writes and publishes that were refused outside of runs
	Exit         Part = "exit"   // the whole run, which an error has ended
)

// Stall is why an instance is not ready or has no broker, or why messages stay in a queue.
// A pause is none: see inbox.Process.Stopped.
type Stall struct {
	Part Part `json:"part"`
	// Consumer is empty if the stall concerns the whole instance.
	Consumer string `json:"consumer,omitempty"`
	// Text has the cause, without secrets.
	Text string `json:"text"`
	// Since is when the instance noticed it. Most stalls are noticed after 12 s.
	Since time.Time `json:"since"`
	// Planned says that the wait is a normal step of a deploy.
	Planned bool `json:"planned,omitempty"`
	// Recurs says that it comes from a Recurrence, so the instance is ready.
	Recurs bool `json:"recurs,omitempty"`
}

// Notice is a risk that an instance has found in its own service. It is no failure, and lasts until the process ends.
type Notice struct {
	// Consumer is empty if the notice concerns the whole instance.
	Consumer string `json:"consumer,omitempty"`
	// Text has the cause and the fix, without customers' data.
	Text string `json:"text"`
	// Loses says that a normal deploy or restart can lose messages. Operators see it as a problem.
	Loses bool `json:"loses,omitempty"`
}

// Instance is one process of a service. A service that only publishes has them, too.
type Instance struct {
	Service string `json:"service"`
	// Process is the host and the process ID.
	Process string `json:"process"`
	// Running is false if it has shut down or missed three heartbeats. It has no Stalls or Notices then.
	Running bool      `json:"running"`
	Seen    time.Time `json:"seen"`
	Stalls  []Stall   `json:"stalls,omitempty"`
	Notices []Notice  `json:"notices,omitempty"`
	// Exit is the error that has ended its start or run, or nil. It is not among the Stalls, and outlasts the process.
	Exit *Stall `json:"exit,omitempty"`
}

// Report is the history of one inbox. Its times are those of the database's clock.
type Report struct {
	Now time.Time
	// Consumers lacks those that had no messages. It can have names that are no longer registered.
	Consumers map[string]Consumer
	// Backlogs has the consumers whose instances have counted their queues within a day.
	Backlogs map[string]Backlog
	// Crashes has, by service, the last heartbeats of the instances that have died within CrashWindow.
	Crashes map[string][]time.Time
	// Instances are ordered by service and process. The last ones of a service that has stopped stay for a day.
	Instances []Instance
	// Unrecorded names, by consumer, running processes that write no history: they have an older release, or lack the
	// privilege. Their counts and stalls are unknown, not zero.
	Unrecorded map[string][]string
}
