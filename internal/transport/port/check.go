package port

import (
	"context"
	"errors"
	"time"
)

// QueueChecker is the optional interface of a transport that can find the settings with which its queues lose messages.
type QueueChecker interface {
	// CheckQueue examines a queue and its dead letter queue. It changes nothing on the broker, and takes no message. Its
	// error means that the broker could not be asked. Without findings, everything was checked and is right.
	CheckQueue(ctx context.Context, queue string, c QueueCheck) ([]Finding, error)
}

// QueueCheck says what a QueueChecker examines.
type QueueCheck struct {
	// Management is the URL of the broker's management API: http://user:password@host:15672. The user needs the tag
	// "management" and access to the virtual host. Defaults to none: limits, overflow and the targets of dead letters are
	// not checked, and the findings say so.
	Management string
	// DeadLetterQueue must exist. Defaults to none.
	DeadLetterQueue string
	// RetrySteps name the retry queues that an earlier release may have left. Those that exist are checked. Defaults to none.
	RetrySteps []time.Duration
}

// ErrManagement says that the management API could not be asked.
var ErrManagement = errors.New("management API")

// Severity of a Finding.
type Severity uint8

const (
	// NotChecked: this needs the management API or a permission, or the broker does not report it yet.
	NotChecked Severity = iota
	// Remark: it works, but could be better.
	Remark
	// Fault: messages or dead letters can be lost.
	Fault
)

// String returns the word that a report shows.
func (s Severity) String() string { return [...]string{"not checked", "remark", "fault"}[s%3] }

// Finding is one result of a QueueChecker.
type Finding struct {
	Queue    string
	Severity Severity
	// Text is one sentence with the fix.
	Text string
}
