package waiting

import (
	"cmp"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// State says what a message waits for. Its text appears in JSON.
type State string

// The states of retries and timers.
const (
	// Scheduled waits for its due time.
	Scheduled State = "scheduled"
	// Due waits only for its consumer, or for the relay.
	Due State = "due"
	// Running is leased by a process. Timers never have this state.
	Running State = "running"
	// Behind waits for an earlier message of its lane. Timers never have this state.
	Behind State = "behind"
	// Pending has not failed: its handler has returned service.NotYet. Timers never have this state.
	Pending State = "pending"
	// Recovering waits for the end of a recovery, whatever its due time is.
	Recovering State = "recovering"
	// Withheld waits for an operator's decision about a copy of the database, whatever its due time is.
	Withheld State = "withheld"
)

// Message is what retries and timers have in common.
type Message struct {
	Ref   Ref
	State State
	// Due is zero for a message that is Running, or that has no due time because it is Behind.
	Due time.Time
	// Stored is when the row was written, or became pending. Now is when it was read, by the database's clock.
	Stored, Now   time.Time
	EventID, UUID string
	// Size is the length of the whole body.
	Size int64
	// Lists leave out Metadata and Body.
	Metadata map[string]string
	Body     []byte
}

// Retry is a message that waits in a consumer's database. Most have failed. The others wait behind a message of their
// lane, or are redrives and replays that have not run yet.
type Retry struct {
	Message

	Queue string
	// Consumer is empty if no registered consumer reads the queue. Paused says that an operator has paused it.
	Consumer string
	Paused   bool
	// Key is the stored idempotency key. It is empty for a message whose key has not been read yet.
	Key string
	// Lane is the broker's group or record key, if the message keeps its order.
	Lane string
	// Type says which event it is, see identity.TypeLabel.
	Type string

	// Attempts counts the failed attempts. Error is that of the last run.
	Attempts     int
	Error        string
	FirstFailure time.Time
	// PendingUntil is when a message is given up whose last run has returned service.NotYet. Otherwise it is zero.
	PendingUntil time.Time

	// Blocks counts the messages that wait behind this one. BlocksMore says that the count has stopped at its limit.
	Blocks     int64
	BlocksMore bool
	// Front is the message that a retry in the state Behind waits for, or that runs before a Pending one. It is nil if that
	// has just finished.
	Front *Retry
	// Letter is set in place of Front if the retry waits behind a dead letter.
	Letter *Ref

	failed bool // see outboxrow.HasFailed
}

// Label returns the text by which an operator knows the message.
func (r Retry) Label() string { return cmp.Or(r.Key, r.EventID, r.UUID) }

// Version identifies the retry as an operator sees it, see package shown.
func (r Retry) Version() string {
	return shown.Version(r.EventID, r.Stored, r.Queue, r.Attempts, r.Due, r.CanRun())
}

// Timer is a message that a service has scheduled.
type Timer struct {
	Message

	// Name is that of PublishAt. It is empty for a message with Watermill's delay.
	Name  string
	Topic string
	// Service has scheduled the timer, and the relay of Owner sends it. Both can be empty.
	Service, Owner string
	// CauseConsumer and CauseKey name the message whose handler has scheduled the timer, if any.
	CauseConsumer, CauseKey string

	numbered    bool // consumers with ordering wait for it
	correlation string
}

// Version identifies the timer as an operator sees it, see package shown.
func (t Timer) Version() string {
	return shown.Version(t.EventID, t.Stored, t.Name, t.Topic, t.Due, t.State == Recovering)
}

// Detail says how much of a message is opened.
type Detail struct {
	// BodyBytes limits Message.Body. Defaults to no body.
	BodyBytes int
	// ShowSecrets leaves the metadata and the error unmasked.
	ShowSecrets bool
}

// newMessage also returns a reader of the row's unmasked metadata. detail is nil for a list.
func newMessage(ref Ref, row outboxrow.Waiting, detail *Detail) (m Message, header func(string) string) {
	msg, stored := outboxrow.Message(row.EventID, row.UUID, row.Metadata, nil)
	m = Message{
		Ref: ref, State: Scheduled, Due: row.Due, Stored: row.Created, Now: row.Now,
		EventID: outboxrow.Decode(row.EventID), UUID: msg.UUID, Size: row.Size,
	}
	if !row.Due.After(row.Now) {
		m.State = Due
	}

	if detail != nil {
		m.Body = row.Body
		m.Metadata = msg.Metadata
		if !detail.ShowSecrets {
			m.Metadata = secret.Metadata(m.Metadata)
		}
	}

	return m, stored.Get
}

func (d *database) newTimer(row outboxrow.Waiting, detail *Detail) Timer {
	m, header := newMessage(Ref{Database: d.label, ID: row.ID}, row, detail)
	if !d.phase.Admits(header(wire.HeaderReplay) != "") {
		m.State = Recovering
	}
	if d.finding.Withholds(environment.Timers, row.ID) {
		m.State = Withheld
	}

	return Timer{
		Message: m, Name: row.Name, Topic: outboxrow.Decode(row.Topic),
		Service: header(outboxrow.Service), Owner: row.Owner,
		CauseConsumer: header(wire.HeaderCauseConsumer), CauseKey: header(wire.HeaderCauseKey),
		numbered:    header(wire.HeaderGroup) != "" && header(wire.HeaderNumber) != "",
		correlation: header(wire.HeaderCorrelation),
	}
}

// headerFunc reads the metadata of a row.
type headerFunc func(name string) string

// Header implements identity.Headers.
func (f headerFunc) Header(name string) (any, bool) {
	value := f(name)
	return value, value != ""
}

// newRetry leaves out what only the row's lane can tell.
func (d *database) newRetry(row outboxrow.Waiting, detail *Detail) Retry {
	inOutbox := row.Name == outboxrow.RetryName
	m, header := newMessage(Ref{Database: d.label, InOutbox: inOutbox, ID: row.ID}, row, detail)
	table := environment.Queued
	if inOutbox {
		table = environment.Timers
	}
	switch {
	case d.finding.Withholds(table, row.ID):
		m.State = Withheld
	case row.Behind:
		m.State = Behind
	case row.Held:
		m.State = Running
		m.Due = time.Time{} // it is the end of the lease
	case !d.phase.Admits(header(wire.HeaderReplay) != ""):
		m.State = Recovering
	}

	r := Retry{
		Message: m, Queue: outboxrow.Decode(row.Topic), Key: header(outboxrow.RetryKey), Lane: row.Lane,
		Error: header(wire.HeaderLastError), failed: row.Failed,
	}
	route := cmp.Or(header(wire.HeaderRoutingKey), header(wire.MetadataRoutingKey))
	r.Type = identity.TypeLabel(route, r.Queue, identity.TypeOf(headerFunc(header)))
	if row.Letter != 0 {
		r.Letter = &Ref{Database: d.label, ID: row.Letter}
	}
	if pending := wire.PendingOf(header); pending.Waits() {
		r.PendingUntil = pending.Until
		if r.State == Scheduled {
			r.State = Pending
		}
	}
	r.Attempts, _ = strconv.Atoi(header(wire.HeaderAttempt))
	r.FirstFailure, _ = time.Parse(time.RFC3339Nano, header(wire.HeaderFirstFailure))
	if detail == nil || !detail.ShowSecrets {
		r.Error = wire.MaskReason(r.Error)
	}

	consumer := d.consumerOf(row.Broker, r.Queue, inOutbox)
	r.Consumer = consumer.Name
	r.Paused = consumer.Paused()

	return r
}
