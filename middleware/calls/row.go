package calls

import (
	"cmp"
	"context"
	"database/sql"
	"time"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/database"
	"github.com/sekali-mq/sekali/internal/fingerprint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// step is what to do next for a message.
type step int

const (
	request  step = iota // make the request
	search               // ask Find, because the provider may have forgotten the key
	wait                 // an earlier request can still take effect
	answered             // an operator gave the answer
	settled              // the answer was committed
	conflict             // the key came with other content
	lost                 // an operator has to find out whether the call took effect
)

// row is the call of one message.
type row struct {
	id       int64
	requests int
	home     string // its message_key
	located  string // that of the pointer to it, or else home
	key      string // for the provider
	first    bool   // no earlier request can have taken effect, so the key is new
	answer   []byte
	until    time.Time
	at       time.Time // by the clock of the database: then there was no claim
	began    time.Time // by the clock of this process: then the time of the request began

	searchable bool // Find knows all requests with this key
}

// ahead is how far the clock of this process is ahead of the database's, in microseconds.
func (r row) ahead() int64 { return r.began.Round(0).Sub(r.at).Microseconds() }

// take decides what to do next, and commits it. A request or a search keeps other copies of the message away
// until its deadline.
func (m *caller) take(ctx context.Context, c inbox.Claim, key string) (next step, r row, err error) {
	timeout := m.config.Timeout
	content, prints, marks, values := "NULL", "fingerprint", "?", []any{append([]byte{}, c.Fingerprint...)}
	if m.ledger.db.Catalog.Column("sekali_calls", "content_print") {
		content, prints, marks = "content_print", "fingerprint, content_print", "?, ?"
		values = append(values, append([]byte{}, c.Content...))
	}

	err = m.ledger.db.Write(ctx, func(q *database.Tx) error {
		var stored fingerprint.Pair
		var state string
		var first, remembered time.Time
		var ahead int64
		r = row{began: time.Now()}
		found := q.One([]any{&r.id, &stored.Fingerprint, &stored.Content, &r.key, &r.requests, &state, &r.answer, &r.searchable, &ahead, database.Micros{Into: &first}, database.Micros{Into: &remembered}, database.Micros{Into: &r.until}, database.Micros{Into: &r.at}},
			"SELECT id, fingerprint, "+content+", call_key, requests, state, answer, searchable, ahead, "+q.Time("first_at")+", "+q.Time("key_until")+", "+q.Time("until_at")+", "+q.Time("now()")+
				" FROM sekali_calls WHERE message_key = ? AND consumer = ? FOR UPDATE NOWAIT", key, c.Consumer)
		if q.Err != nil {
			return q.Err
		}
		if !found {
			next, r.key, r.requests, r.first = request, uuid.NewString(), 1, true
			q.One([]any{database.Micros{Into: &r.at}}, "SELECT "+q.Time("now()"))
			r.id = q.Insert("INSERT INTO sekali_calls ("+prints+", consumer, message_key, call_key, requests, first_at, key_until, searchable, until_at, ahead, state) VALUES ("+marks+", ?, ?, ?, 1, now(), ?, ?, ?, ?, 'open')",
				append(values, c.Consumer, key, r.key, m.config.Remembers, m.config.Find != nil, timeout, r.ahead())...)
			return nil
		}
		r.first = first.IsZero()
		// A clock can jump, and a failover changes the clock of the database. So two clocks must agree.
		early, late := r.at, time.Now().Add(-time.Duration(ahead)*time.Microsecond)
		if late.Before(early) {
			early, late = late, early
		}
		switch {
		case fingerprint.Compare(stored, fingerprint.Pair{Fingerprint: c.Fingerprint, Content: c.Content}).Conflict():
			next = conflict
		case state == "done":
			next = settled
		case state == "made":
			next = answered
		case early.Before(r.until):
			next = wait
		case r.first, m.config.Remembers > 0 && late.Add(timeout).Before(remembered):
			next = request
		case m.config.Find != nil:
			next = search
		default:
			next = lost
			q.Exec("UPDATE sekali_calls SET state = 'uncertain' WHERE id = ?", r.id)
		}
		if next == request || next == search {
			r.requests++
			q.Exec("UPDATE sekali_calls SET requests = ?, until_at = ?, ahead = ? WHERE id = ?", r.requests, timeout, r.ahead(), r.id)
		}
		if next == request && r.first {
			r.key = uuid.NewString()
			q.Exec("UPDATE sekali_calls SET call_key = ?, first_at = now(), key_until = ?, searchable = ? WHERE id = ?", r.key, m.config.Remembers, m.config.Find != nil, r.id)
		}
		return nil
	})
	return next, r, err
}

// giveUp notes that only an operator can find out whether a request took effect.
func (m *caller) giveUp(ctx context.Context, r row) error {
	return m.ledger.db.Write(ctx, func(q *database.Tx) error {
		q.Exec("UPDATE sekali_calls SET state = 'uncertain', until_at = now() WHERE id = ? AND call_key = ? AND requests = ? AND state IN ('open', 'uncertain')", r.id, r.key, r.requests)
		return nil
	})
}

// notMade notes that the last request did not take effect, and cannot any more. If no earlier one with the same
// key may have, the next request has a new key.
func (m *caller) notMade(ctx context.Context, r row, earlier bool) error {
	return m.ledger.db.Write(ctx, func(q *database.Tx) error {
		set := "state = 'open', first_at = NULL, "
		if earlier {
			set = ""
		}
		q.Exec("UPDATE sekali_calls SET "+set+"until_at = now() WHERE id = ? AND call_key = ? AND requests = ? AND state IN ('open', 'uncertain')", r.id, r.key, r.requests)
		return nil
	})
}

// execer is what the handles of all SQL stores have in common.
type execer interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// done notes in the transaction of the claim that the answer is there. If a failover has lost the row, the claim is
// enough. Another call can have its id then.
func (m *caller) done(ctx context.Context, b *inbox.Inbox, c inbox.Claim, r row) error {
	tx, ok := ctx.Value(driver.HandleKey{}).(execer)
	if !ok {
		return driver.ConfigErrorf("call", "the transactions of this inbox have no ExecContext")
	}
	text, args := m.ledger.db.Compose("UPDATE "+m.ledger.db.Schema+"sekali_calls SET state = 'done', answer = NULL, until_at = now() WHERE message_key IN (?, ?) AND consumer = ?",
		database.UTF8(cmp.Or(r.located, inbox.StoredKey(c.Key))), database.UTF8(cmp.Or(r.home, inbox.StoredKey(c.Key))),
		database.UTF8(c.Consumer))
	res, err := tx.ExecContext(ctx, text, args...)
	if err != nil {
		if b.Class(err) == driver.Permanent { // the statement writes nothing of the message
			return driver.ConfigErrorf("call", "table sekali_calls refuses a change: compare it with calls.Schema: %w", err)
		}
		return err
	}
	n, err := res.RowsAffected()
	if n > 0 {
		m.ledger.found.Store(true)
	}
	if n == 0 && r.id != 0 && err == nil && !m.ledger.found.Load() {
		return driver.ConfigErrorf("call", "call %d is not in the database of the inbox: call calls.Open with that database", r.id)
	}
	return nil
}
