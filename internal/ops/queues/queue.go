package queues

import (
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// Queue with its consumer and dead letters.
type Queue struct {
	dlq.Status

	// Name is for people. It has the virtual host unless the tool is connected to that host, so compare ID instead.
	Name string
	// Tables is set if an OwnTable has some of its letters. Status then has their sum.
	Tables []Share

	// Service of its consumer. Empty if it has none.
	Service string
	// Instances run its consumer now. Their Stalls are those of this consumer.
	Instances []Instance
	// SilentHolders are the processes of its consumer that send no heartbeat, and may still hold messages.
	SilentHolders []string
	// History over the Span. Nil if it is not known: Rate and LastError say nothing then.
	History *history.Consumer
	// Rate is that of the last minutes.
	Rate Rate
	// Backlog is what its instances have counted over the Span.
	Backlog history.Backlog
	Delay   Delay
	// LastError in the Span, or nil.
	LastError *history.Failure
	Retries   Retries
	Stored    Stored  `json:"-"`
	Reading   Reading `json:"-"`
	// Failing is nil unless too many of its messages fail.
	Failing *Failing
	// Former is the queue that a Failing consumer has left lately, if any. Retries does not count its retry queues.
	Former string
	// Untouched says that messages wait, and its running consumer takes none.
	Untouched bool
	// Stalled says that its consumer counts as running, while a stall of the consumer or of its service is a Problem.
	Stalled bool `json:"-"`
	// Observes says that its consumer is in mode observe, and so runs duplicates. That is no Problem: it may be meant.
	Observes bool
	// PauseVersion is the version of its consumer's row with the pause that Since and Why describe, see package shown.
	PauseVersion string `json:"-"`

	// Stops are its stopped partitions.
	Stops []Stop `json:"-"`
	// Positions are set only while they may differ from the offsets of its group: after a move or a stop.
	Positions []offsets.Position `json:"-"`
	// TakenOver says that it has replaced another program, which may return.
	TakenOver bool `json:"-"`
	// HandBack is nil unless an operator has asked for one.
	HandBack *HandBack `json:"-"`
	// MayRetire says that no instance runs the consumer, perhaps because its handler was removed.
	MayRetire bool `json:"-"`
	// MayBeRenamed says that the consumer may retire, while its service reads other queues.
	MayBeRenamed bool `json:"-"`
	// Unended says that the last process of its consumer has recorded no shutdown: it runs, is cut off, or was killed.
	Unended bool `json:"-"`
	// Diagnosed says that Why has the cause for which its consumer does not run, and not only where to look for it.
	Diagnosed bool `json:"-"`
	// Idle says that it looks Untouched at this moment.
	Idle bool `json:"-"`
	// Unheard says that a client is connected to the queue, but no process of the consumer sends heartbeats.
	Unheard bool `json:"-"`
	// BetweenTurns says that a queue with key lanes has no consumer at this moment, while instances stand by.
	BetweenTurns bool `json:"-"`
}

// ID identifies the queue, whatever the tool is connected to.
func (q Queue) ID() wire.QueueID { return wire.ParseQueueID(q.Queue) }

// TraitsOf returns the traits of a queue's transport.
func TraitsOf(s dlq.Status) traits.Set { return traits.Decode(s.BrokerName, s.Traits) }

// Delay is how long a new message would wait in a queue, or how long a stored or prefetched message has waited if that
// is longer.
type Delay struct {
	// Known is false if the depth or the rate is not known, or the consumer does not run.
	Known bool
	// Limit is negative if there is none.
	Value, Limit time.Duration
	// Waiting is the depth, by the broker or else by an instance, with the prefetched messages. PerMinute is the rate at
	// which the consumer takes them.
	Waiting   int64
	PerMinute float64
	// Behind says that the Limit is exceeded for more than a moment.
	Behind bool
	// OfStored says that Value and Behind follow from Stored.Age, and not from Waiting and PerMinute.
	OfStored bool
	// Partial says that Waiting lacks messages which could not be counted, so Value is a lower bound.
	Partial bool
	// Unmeasured says that the backlog is too young for a rate. Value is then the wait so far, and PerMinute is not set.
	Unmeasured bool
}

// Exceeded reports whether the delay is above its limit at this moment.
func (d Delay) Exceeded() bool { return d.Known && d.Limit > 0 && d.Value > d.Limit }

// String has the precision of an estimate, or is "?".
func (d Delay) String() string {
	switch {
	case !d.Known:
		return "?"
	case d.Value < 100*time.Second:
		return fmt.Sprintf("%.0fs", d.Value.Seconds())
	case d.Value < 100*time.Minute:
		return fmt.Sprintf("%.0fm", d.Value.Minutes())
	}

	return fmt.Sprintf("%.1fh", d.Value.Hours())
}

// Approximately is String for a sentence.
func (d Delay) Approximately() string {
	if d.Partial || d.Unmeasured {
		return "at least " + d.String()
	}

	return "about " + d.String()
}

// DelayAdvice says how far a consumer is Behind, and what helps.
func (q Queue) DelayAdvice() advice.Text {
	remedy := "add instances or Concurrency"
	if q.Reading.KeyLanes { // further instances would only stand by
		remedy = "raise Concurrency"
	}

	d := q.Delay
	backlog := AtLeast(d.Waiting, "message", d.Partial)
	if !d.Unmeasured {
		backlog += fmt.Sprintf(" at %.0f a minute", d.PerMinute)
	}

	return advice.Textf("%s behind, with %s, and a MaxDelay of %s: find what slows its handler, or %s. To follow it: %s",
		d.Approximately(), backlog, d.Limit, remedy, advice.Status.Flags("--watch"))
}

// Retired reports whether an operator has retired the consumer, or has paused it and deleted its queue. Messages in its
// retry queues have nowhere to go then, so they need the operator.
func (q Queue) Retired() bool {
	if q.State == dlq.Retired {
		return true
	}
	waiting, _ := q.Waiting()

	return q.State == dlq.PausedByOperator && q.Broker != nil && q.Broker.Missing && q.Broker.Retrying == 0 && waiting == 0
}

// Down reports whether the consumer should run, and does not.
func (q Queue) Down() bool {
	return q.KnownState() != "" && q.State != dlq.Runs && !q.Retired() && !q.Vacated()
}

// KnownState is State, or "" if no inbox has the consumer and the broker cannot tell.
func (q Queue) KnownState() dlq.ConsumerState {
	if q.Consumer == "" && (q.Broker == nil || q.Name == Nameless) {
		return ""
	}

	return q.State
}

// ShownState is KnownState for people. It does not call a consumer running that stands still, or leaves its topic to
// another program.
func (q Queue) ShownState() dlq.ConsumerState {
	switch {
	case q.HandBack != nil && q.HandBack.Done && q.State != dlq.PausedByOperator:
		return "handed-back"
	case q.HandBack != nil && q.State == dlq.Runs:
		return "handing-back"
	case q.Vacated():
		return "moved"
	case q.State == dlq.Runs && q.WaitsAsPlanned():
		return "waiting"
	case q.Stalled:
		return "stalled"
	}

	return q.KnownState()
}

// WaitsAsPlanned reports that the consumer has stalls, and that all of them are planned, as before a take-over.
func (q Queue) WaitsAsPlanned() (waits bool) {
	for _, in := range q.Instances {
		for _, stall := range in.Stalls {
			if !stall.Planned {
				return false
			}
			waits = true
		}
	}

	return waits
}

// Label is Name, with its broker unless that is RabbitMQ.
func (q Queue) Label() string { return Label(q.Name, q.BrokerName) }

// Label names a queue for operators.
func Label(queue, broker string) string {
	if broker == "" || broker == port.Unnamed {
		return queue
	}

	return queue + " (" + broker + ")"
}

// ServiceCollects reports whether operators can leave the collecting of dead letters to the queue's service.
func (q Queue) ServiceCollects() bool { return !TraitsOf(q.Status).CopiesPassRabbitMQ() }

// MayHaveMore reports that dead letters may be in a broker other than RabbitMQ, which has not counted them.
func (q Queue) MayHaveMore() bool {
	return q.Broker == nil && !TraitsOf(q.Status).VirtualHosts && !q.LacksOnlyBacklog()
}

// Blind reports that the consumer's dead letter queue was not found. Other brokers than RabbitMQ declare its name, and
// may create it on first use.
func (q Queue) Blind() bool {
	notFound := q.Consumer != "" && q.Broker != nil && !q.Broker.Missing && q.Broker.NoDeadLetterQueue
	return notFound && q.State != dlq.Retired && TraitsOf(q.Status).ExactQueues && !TraitsOf(q.Status).DatabaseQueues
}

// Problem returns a problem that concerns the queue, without a Text.
func (q Queue) Problem(area problem.Area, kind problem.Kind) problem.Problem {
	return problem.Problem{Area: area, Kind: kind, Database: q.Inbox, Service: q.Service, Consumer: q.Consumer, Queue: q.Label()}
}

// Failing says that Failed messages Of so many have failed. Of is 0 if it is not known.
type Failing struct {
	Failed int64 `json:"failed"`
	Of     int64 `json:"of,omitempty"`
	// Partial says that both numbers are lower bounds.
	Partial bool `json:"partial,omitempty"`
}

func (f Failing) String() string {
	if f.Of == 0 || f.Partial {
		return AtLeast(f.Failed, "message", f.Partial) + " failed"
	}

	return fmt.Sprintf("%d of %s failed", f.Failed, advice.Plural(f.Of, "message"))
}

// Rate is messages per minute. Failed counts attempts.
type Rate struct {
	Processed float64 `json:"processed"`
	Duplicate float64 `json:"duplicate"`
	Failed    float64 `json:"failed"`
}

// Retries are the messages that have failed, and wait for their next attempt.
type Retries struct {
	// Known is false unless all of them were counted.
	Known bool  `json:"known"`
	Count int64 `json:"count"`
	// Partial says that the reading has stopped at its limit: Count, Behind and Groups cover only the rows before it.
	Partial bool `json:"partial,omitempty"`
	// Behind counts the later messages of their groups, which wait for them.
	Behind int64 `json:"behind,omitempty"`
	// Pending counts the messages whose handlers have returned service.NotYet. They have not failed, and Count lacks them.
	Pending int64 `json:"pending,omitempty"`
	// Groups are the few groups with the most messages behind.
	Groups []queued.Blocked `json:"groups,omitempty"`
	// Since is when the oldest retry first failed. For RabbitMQ, it is estimated from the history. It can be zero.
	Since time.Time `json:"since,omitzero"`
	// Errors that they have met, the most frequent first. For RabbitMQ, these are the consumer's errors since then.
	Errors []history.Failure `json:"errors,omitempty"`
}

// Instance is a running process of a service.
type Instance struct {
	Database string `json:"inbox"`
	Service  string `json:"service"`
	// Process is the host and the process ID.
	Process string          `json:"process"`
	Seen    time.Time       `json:"seen"`
	Stalls  []history.Stall `json:"stalls,omitempty"`
	// Unrecorded says that it writes no history, so its counts and stalls are not known.
	Unrecorded bool `json:"unrecorded,omitempty"`
	// Reads says that it has the turn of a queue with key lanes. Only the Instances of a Queue have it set.
	Reads bool `json:"reads,omitempty"`
	// StandsBy says that another instance has that turn.
	StandsBy bool `json:"stands_by,omitempty"`
	// Late says that it has missed a heartbeat, so it may have been killed. JSON shows that by Seen.
	Late bool `json:"-"`
}

// OnlyRecurs reports that all its Stalls are failures in the background, which leave it ready.
func (in Instance) OnlyRecurs() bool { return !history.AnyLasting(in.Stalls) }
