package views

import (
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

// WaitingOut is what retries and timers have in common in JSON.
type WaitingOut struct {
	ID       string            `json:"id"`
	State    waiting.State     `json:"state"`
	Why      string            `json:"why"`
	DueAt    time.Time         `json:"due_at,omitzero"`
	StoredAt time.Time         `json:"stored_at"`
	EventID  string            `json:"event_id"`
	UUID     string            `json:"uuid"`
	Size     int64             `json:"size"`
	Metadata map[string]string `json:"metadata,omitempty"`
	Text     string            `json:"text,omitempty"`
	Bytes    []byte            `json:"base64,omitempty"`
}

// NewWaitingOut describes a stored message, and why it waits.
func NewWaitingOut(m waiting.Message, why string) WaitingOut {
	out := WaitingOut{
		ID: m.Ref.String(), State: m.State, Why: why, DueAt: m.Due, StoredAt: m.Stored,
		EventID: m.EventID, UUID: m.UUID, Size: m.Size, Metadata: m.Metadata,
	}
	if utf8.Valid(m.Body) && !escapesTooMuch(m.Body) {
		out.Text = string(m.Body)
	} else {
		out.Bytes = m.Body
	}

	return out
}

// ShowWaiting returns the command that opens an unsent message, if that is a stored retry or a timer.
func ShowWaiting(a *invocation.App, u trace.Unsent) (show advice.Command, waits bool) {
	row := letter.WaitingRowOf(u.Unsent)
	ref := waiting.Ref{InOutbox: row.OutboxRetry, ID: row.ID}
	if sources, _ := databases.StoreSources(a); len(sources) > 1 {
		ref.Database = u.Database
	}

	show = advice.RetriesShow
	if row.Timer {
		show = advice.TimersShow
	}

	return show.ID(ref.String()), row.ID != 0 && (row.Timer || u.DeadLetter() == nil)
}

// RetryOut is a retry in JSON.
type RetryOut struct {
	WaitingOut

	Queue        string    `json:"queue"`
	Consumer     string    `json:"consumer,omitempty"`
	Paused       bool      `json:"paused,omitempty"`
	Key          string    `json:"key,omitempty"`
	Lane         string    `json:"lane,omitempty"`
	Type         string    `json:"type,omitempty"`
	Attempts     int       `json:"attempts"`
	Error        string    `json:"error,omitempty"`
	FirstFailure time.Time `json:"first_failure,omitzero"`
	PendingUntil time.Time `json:"pending_until,omitzero"`
	Blocks       int64     `json:"blocks"`
	BlocksMore   bool      `json:"blocks_more,omitempty"`
	// Behind is the ID of the message that it waits for.
	Behind string `json:"behind,omitempty"`
	// Letter is the ID of the dead letter that it waits for.
	Letter string `json:"letter,omitempty"`
}

// NewRetryOut describes a stored retry.
func NewRetryOut(r waiting.Retry) RetryOut {
	out := RetryOut{
		WaitingOut: NewWaitingOut(r.Message, r.Why()),
		Queue:      r.Queue, Consumer: r.Consumer, Paused: r.Paused, Key: r.Key, Lane: r.Lane, Type: r.Type,
		Attempts: r.Attempts, Error: r.Error, FirstFailure: r.FirstFailure, Blocks: r.Blocks, BlocksMore: r.BlocksMore,
		PendingUntil: r.PendingUntil,
	}
	if r.Front != nil {
		out.Behind = r.Front.Ref.String()
	}
	if r.Letter != nil {
		out.Letter = r.Letter.String()
	}

	return out
}

// NoteRetry says below a row why it waits.
func NoteRetry(a *invocation.App, table *report.Table, r waiting.Retry) {
	const errorRunes = 150
	if r.Type != "" {
		table.Notef("Type: %s", report.Short(r.Type, ShownError))
	}
	if r.Lane != "" { // it is often the order number, and the key only a UUID
		table.Notef("Lane: %s", r.Lane)
	}
	if front := FrontText(r); front != "" {
		table.Notef("Waits behind %s.", front)
	}
	lastError := a.Out.ShortText(advice.Read(r.Error), errorRunes)
	if !r.PendingUntil.IsZero() {
		table.Notef("Pending until %s at the latest: %s", report.Time(r.PendingUntil), lastError)
	} else if r.Error != "" {
		table.Notef("%s failed. Last error: %s", advice.Plural(r.Attempts, "attempt"), lastError)
	}
	if r.Blocks > 0 {
		table.Notef("Behind it: %s.", BlocksText(r))
	}
}

// FrontText names the letter or message that a retry waits behind, if any.
func FrontText(r waiting.Retry) string {
	switch {
	case r.Letter != nil:
		return "dead letter " + r.Letter.String()
	case r.Front != nil:
		return fmt.Sprintf("message %s with the key %s", r.Front.Ref, r.Front.Label())
	}

	return ""
}

// BlocksText says how many messages wait behind a retry, if any.
func BlocksText(r waiting.Retry) string {
	if r.Blocks == 0 {
		return ""
	}

	return queues.AtLeast(r.Blocks, "later message", r.BlocksMore) + " of its lane"
}
