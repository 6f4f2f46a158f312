package store

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// eventStep limits the rows of one INSERT, because the number of arguments is limited.
const eventStep = 400

// Log adds to the history of letters, in the transaction that changes them.
func (q *Tx) Log(events ...Event) {
	for part := range slices.Chunk(events, eventStep) {
		args := make([]any, 0, len(part)*7)
		for _, e := range part {
			args = append(args, e.Letter, e.What, e.State, e.Run, dead.Clean(e.Who, dead.MaxText), dead.Clean(e.Why, dead.MaxText), dead.ErrorText(e.Text))
		}
		q.Exec("INSERT INTO sekali_dead_letter_events (letter_id, what, state, run_id, who, why, note, at) VALUES "+
			strings.Repeat(", (?, ?, ?, ?, ?, ?, ?, now())", len(part))[2:], args...)
	}
}

// History implements dlq.Letters.History.
func (l *Table) History(ctx context.Context, id int64) (events []Event, err error) {
	defer Explainf(&err, "read the history of letter %d", id)
	err = l.Read(ctx, func(q *Tx) {
		q.Each(func(scan func(...any)) {
			e := Event{Letter: id}
			scan(sqldb.Micros{Into: &e.At}, &e.What, &e.State, &e.Run, &e.Who, &e.Why, &e.Text)
			e.Text = wire.MaskReason(e.Text)
			events = append(events, e)
		}, "SELECT "+q.Time("at")+", what, state, run_id, who, why, note FROM sekali_dead_letter_events WHERE letter_id = ? ORDER BY id", id)
	})
	if err == nil && len(events) == 0 {
		err = ErrNoLetter
	}
	return events, err
}

// Event is one line of a letter's history. Only an erase changes a line.
type Event struct {
	Letter int64     `json:"letter"` // Letter that it is about.
	At     time.Time `json:"at"`     // At by the clock of the letters' database.
	// What happened: collected, seen, copy, sending, sent, unconfirmed, failed, back,
	// merged, resolved, parked, reopened, discarded, edited.
	What  string     `json:"what"`
	State dead.State `json:"state"`         // State after it.
	Run   string     `json:"run,omitempty"` // Run that did it.
	Who   string     `json:"who,omitempty"` // Who did it, and Why, if an operator did it.
	Why   string     `json:"why,omitempty"`
	Text  string     `json:"text,omitempty"` // Text is the error, or another explanation.
}
