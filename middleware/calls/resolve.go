package calls

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/callanswer"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ErrNotUncertain means that no uncertain call has this id.
var ErrNotUncertain = errors.New("no uncertain call has this id")

// Version identifies the requests of the call. A call that someone else resolves can be made again, and be uncertain
// again under the same ID. With this value as Note.Version, a decision about the earlier requests is then refused.
func (c Call) Version() string { return shown.Version(c.State, c.CallKey, c.Requests, c.Until) }

// ResolveMade says that an uncertain call took effect, and gives the answer. When the message is handled
// again, the answer is published as if the handler had returned it. An empty answer publishes nothing.
func (l *Ledger) ResolveMade(ctx context.Context, id int64, answer []byte, n inbox.Note) error {
	return l.resolve(ctx, id, n, resolution{
		detail: fmt.Sprintf("made, with an answer of %d bytes", len(answer)),
		made:   true,
		answer: answer,
		change: func(callanswer.Journal) (string, []any) {
			return "state = 'made', answer = ?", []any{append([]byte{}, answer...)}
		},
	})
}

// ResolveNotMade says that an uncertain call did not take effect. When the message is handled again, the
// call is made with a new key. Ask the provider after Call.Until: before that, the last request can still take effect,
// and ResolveNotMade returns an error.
func (l *Ledger) ResolveNotMade(ctx context.Context, id int64, n inbox.Note) error {
	restore, err := l.restores.latest(ctx)
	if err != nil {
		return fmt.Errorf("resolve call %d: %w", id, err)
	}
	var restoredAt int64
	if restore.ID != 0 {
		restoredAt = restore.At.UnixMicro()
	}

	return l.resolve(ctx, id, n, resolution{
		detail: "not made",
		change: func(j callanswer.Journal) (string, []any) {
			return withoutRequests(replaced(j.Key, "resolved"), max(restoredAt, j.Restore))
		},
	})
}

// resolution is what an operator has found out about a call.
type resolution struct {
	detail string // for the audit log
	made   bool
	// answer and metadata are in their stored form.
	answer, metadata []byte
	// change returns the assignments for a call with this journal.
	change func(callanswer.Journal) (string, []any)
}

// resolve changes a call, and adds that to the audit log in the same transaction.
func (l *Ledger) resolve(ctx context.Context, id int64, n inbox.Note, d resolution) error {
	if strings.TrimSpace(n.Who) == "" || strings.TrimSpace(n.Why) == "" {
		return driver.ConfigErrorf("resolve call", "the note is empty: say who makes this change, and why")
	}
	if err := environment.CheckDecided(ctx, l.db); err != nil {
		return fmt.Errorf("resolve call %d: %w", id, err)
	}
	log, err := l.db.Beside(ctx, "sekali_actions")
	if err != nil {
		return fmt.Errorf("resolve call %d: find the audit log: %w", id, err)
	}

	return l.db.Write(ctx, func(q *sqldb.Tx) error {
		c := Call{ID: id}
		var data []byte
		found := q.One([]any{&c.Consumer, &c.Key, &c.CallKey, &c.State, &c.Requests, sqldb.Micros{Into: &c.Until}, &data},
			"SELECT consumer, message_key, call_key, state, requests, "+q.Time("until_at")+", answer "+
				"FROM sekali_calls WHERE id = ? FOR UPDATE", id)

		switch {
		case q.Err != nil:
			return nil //nolint:nilerr // Write reports it, or tries again
		case found && c.State != "uncertain" && l.hasDecision(q, log.Schema, c, data, d):
			return fmt.Errorf("call %d: %w: %w", id, ErrNotUncertain, sqldb.ErrRepeated)
		case !found || c.State != "uncertain":
			return fmt.Errorf("call %d: %w", id, ErrNotUncertain)
		case n.Version != "" && n.Version != c.Version():
			return shown.Changedf("call %d has changed since it was shown: it has %s now, and the key %s. "+
				"Ask the other service again", id, advice.Plural(c.Requests, "request"), c.CallKey)
		}
		if !d.made {
			if err := checkDeadlinePassed(q, c); err != nil {
				return err
			}
		}

		j, _ := callanswer.ReadJournal(data, c.CallKey)
		j.Key = c.CallKey
		set, args := d.change(j)
		q.Exec("UPDATE sekali_calls SET "+set+" WHERE id = ?", append(args, id)...)
		q.Action(log.Schema, driver.Action{
			ID: n.ID, Who: n.Who, Why: n.Why,
			Action: audit.ActionCallResolve, Consumer: c.Consumer, Key: c.Key, Detail: d.detail,
		})

		return nil
	})
}

// hasDecision reports whether d is the last decision about a call. An operator who repeats it after an interruption
// may then go on to the redrive. answer is the call's column of that name.
func (l *Ledger) hasDecision(q *sqldb.Tx, logSchema string, c Call, answer []byte, d resolution) bool {
	var last string
	q.One([]any{&last}, "SELECT detail FROM "+logSchema+"sekali_actions "+
		"WHERE message_key = ? AND consumer = ? AND action = ? ORDER BY id DESC LIMIT 1",
		c.Key, c.Consumer, audit.ActionCallResolve)
	if c.State != "made" { // only then does the row have the answer
		return last == d.detail
	}

	return last == d.detail && bytes.Equal(answer, d.answer) && bytes.Equal(storedMetadata(q, c.ID), d.metadata)
}

// checkDeadlinePassed refuses a call whose last request can still take effect. To delay the next request would not be
// enough: what the provider has told the operator can be false by then.
func checkDeadlinePassed(q *sqldb.Tx, c Call) error {
	var now time.Time
	q.One([]any{sqldb.Micros{Into: &now}}, "SELECT "+q.Time("now()")+" FROM sekali_calls WHERE id = ?", c.ID)
	if q.Err != nil || !c.Until.After(now) {
		return nil //nolint:nilerr // Write reports it, or tries again
	}

	roundedUp := c.Until.Add(time.Second - 1).UTC().Format(time.RFC3339)
	return fmt.Errorf("resolve call %d: its last request can still take effect until %s: "+
		"ask the other service again after that", c.ID, roundedUp)
}
