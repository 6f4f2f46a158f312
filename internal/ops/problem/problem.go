package problem

import (
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
)

// Problem is one thing that needs an operator.
type Problem struct {
	Area Area `json:"-"`
	Kind Kind `json:"problem"`
	// Text names the subject and the cause.
	Text advice.Text `json:"text"`

	// What it concerns. Each can be empty. Queue is the Label.
	Database string `json:"inbox,omitempty"`
	Service  string `json:"service,omitempty"`
	Consumer string `json:"consumer,omitempty"`
	Queue    string `json:"queue,omitempty"`
	// Part is the Unknown.What of one that is unreachable, or the background job that fails.
	Part string `json:"part,omitempty"`
}

// Area says where a problem is solved.
type Area string

// The areas.
const (
	InConsumer  Area = "consumer"
	InLetters   Area = "letters"
	InOutbox    Area = "outbox"
	InCalls     Area = "calls"
	InOrder     Area = "order"
	InSent      Area = "missing"
	Unreachable Area = "unreachable"
)

// Kind is a word for what is wrong. Alerts and scripts match these words, so they never change.
type Kind string

// The kinds.
const (
	KindAbsent  = Kind(dlq.Absent)
	KindSilent  = Kind(dlq.Silent)
	KindPaused  = Kind(dlq.PausedByOperator)
	KindStopped = Kind(dlq.StoppedItself)

	// KindSilentInstance concerns one instance of several. KindSilent concerns all instances of a consumer.
	KindSilentInstance Kind = "silent_instance"

	KindFailing       Kind = "failing"
	KindStalled       Kind = "stalled"
	KindBacklog       Kind = "backlog"
	KindBehind        Kind = "behind"
	KindRestarting    Kind = "restarting"
	KindRefusedWrites Kind = "refused_writes"
	KindJobFailing    Kind = "job_failing"
	KindMayLose       Kind = "may_lose"
	KindUnread        Kind = "unread"
	KindDeadLetters   Kind = "dead_letters"
	KindUnstorable    Kind = "unstorable"
	KindUncounted     Kind = "uncounted"
	KindOutboxStuck   Kind = "outbox_stuck"
	KindOutboxRefused Kind = "outbox_refused"
	KindUncertain     Kind = "uncertain_calls"
	KindOrderGap      Kind = "order_gap"
	KindRecovering    Kind = "recovering"
	KindCopy          Kind = "copied_database"
	KindMissing       Kind = "missing"
	KindUnreachable   Kind = "unreachable"
)

// List collects problems.
type List []Problem

// Addf adds a problem with a formatted Text.
func (p *List) Addf(about Problem, format string, args ...any) {
	about.Text = advice.Textf(format, args...)
	*p = append(*p, about)
}
