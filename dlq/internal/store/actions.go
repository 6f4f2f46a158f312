package store

import (
	"cmp"
	"errors"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Action is one line in the list of actions. A command that changes letters in several
// transactions has only one.
type Action struct {
	Id           int64 // 0 until a transaction that has written it was committed
	What, Detail string
	Note         inbox.Note
	// Subject tells the line from others with the same Note.ID. It defaults to detail, and must be equal in a repeat.
	Subject string
}

// Act writes an action, or adds letters to it. It returns its id.
//
// With a Note.ID, the line is the action's claim. A repeat that changes further letters completes an interrupted
// action, and adds them to its line. The repeat of any other action fails with sqldb.ErrRepeated.
func (q *Tx) Act(a *Action, letters int64) (id int64) {
	id = a.Id
	step := shown.Version(a.What, cmp.Or(a.Subject, a.Detail))
	if a.Note.ID != "" && q.Err == nil {
		defer func() { q.Err = sqldb.ExplainActionID(q.Err) }()
	}
	if a.Note.ID != "" && id == 0 && letters > 0 {
		q.One([]any{&id}, "SELECT id FROM sekali_letter_actions WHERE action_id = ? AND action_step = ?", a.Note.ID, step)
	}
	if id != 0 {
		q.Exec("UPDATE sekali_letter_actions SET letters = letters + ? WHERE id = ?", letters, id)
		return id
	}

	line := []Field{
		{"at", Now},
		{"who", dead.Clean(a.Note.Who, dead.MaxText)},
		{"why", dead.Clean(a.Note.Why, dead.MaxText)},
		{"action", a.What},
		{"letters", letters},
		{"detail", dead.ErrorText(a.Detail)},
	}
	if a.Note.ID != "" {
		line = append(line, Field{"action_id", a.Note.ID}, Field{"action_step", step})
	}
	statement, args := Insertion("sekali_letter_actions", line)

	return q.Insert(statement, args...)
}

// ErrNoNote means that a change needs a Note.
var ErrNoNote = errors.New("say who makes this change, and why")

// CheckNote returns ErrNoNote unless n says who and why.
func CheckNote(n inbox.Note) error {
	if strings.TrimSpace(n.Who) == "" || strings.TrimSpace(n.Why) == "" {
		return ErrNoNote
	}
	return nil
}
