package store

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Part of a letter that is read.
type Part uint8

// The parts.
const (
	WithoutMessage Part = iota
	WithHeaders         // adds the message without its body
	WithBody            // adds the whole message
	// ForVerdict is for sifting many letters by their verdicts. It leaves out what only describes a letter to an operator,
	// such as its kind and its counters, and adds Stored.Keys.
	ForVerdict
)

// letterRow receives the columns of one letter after the other.
type letterRow struct {
	letter               dead.Letter
	now                  time.Time
	envelope, body, memo []byte
}

// columns returns the columns of a part, and where each of them goes.
func (r *letterRow) columns(q *Tx, p Part) (list string, into []any) {
	var names []string
	add := func(name string, target any) {
		if at, isTime := target.(*time.Time); isTime {
			name = q.Time(name)
			target = sqldb.Micros{Into: at}
		}
		names = append(names, name)
		into = append(into, target)
	}

	l := &r.letter
	stored := dead.StoredOf(l)
	for _, f := range []Field{
		{"id", &l.ID}, {"state", (*string)(&l.State)}, {"queue", &l.Queue}, {"virtual_host", &l.VirtualHost}, {"source", &l.Source},
		{"consumer_name", &l.Consumer}, {"message_key", &l.Key}, {"no_key", &l.NoKey}, {"fingerprint", &l.Fingerprint},
		{"guessed", &l.FingerprintGuessed}, {"reason", (*string)(&l.Reason)}, {"error_text", &l.Error}, {"size", &l.Size},
		{"body_print", &stored.BodyPrint}, {"amqp", &stored.AMQP}, {"sent_key", &stored.SentKey}, {"sent_at", &stored.SentAt},
		{"claimed_at", &l.ClaimedAt}, {"collected_at", &l.CollectedAt}, {"changed_at", &l.ChangedAt},
	} {
		add(f.column, f.value)
	}

	if p == ForVerdict {
		add("key_memo", &r.memo)
	} else {
		for _, f := range []Field{
			{"kind", &l.Kind}, {"shape", &l.Shape}, {"attempts", &l.Attempts}, {"seen", &l.Seen}, {"redrives", &l.Redrives},
			{"run_id", &l.Run}, {"copy_of", &l.CopyOf}, {"merged_into", &l.MergedInto},
			{"first_failure", &l.FirstFailure}, {"died_at", &l.DiedAt}, {"now()", &r.now},
		} {
			add(f.column, f.value)
		}
	}
	if p != WithoutMessage {
		add("envelope", &r.envelope)
	}
	if p == WithBody {
		add("body", &r.body)
	}

	return strings.Join(names, ", "), into
}

// Letters reads letters. where is the rest of the SELECT.
func (q *Tx) Letters(p Part, where string, args ...any) (letters []*dead.Letter) {
	var row letterRow
	var withoutSecrets string // the last such error, which the next letters often have, too
	columns, into := row.columns(q, p)
	envelopes := make(map[*dead.Letter][]byte) // of the letters whose bodies were read
	q.Each(func(scan func(...any)) {
		scan(into...)
		l := new(row.letter)
		stored := dead.StoredOf(l)
		stored.BodyPrint = UnmarkedPrint(stored.BodyPrint)
		if l.Error != withoutSecrets {
			l.Error, l.Shape = dead.Masked(l.Error, l.Shape, l.Key)
		}
		if l.Error == row.letter.Error {
			withoutSecrets = l.Error
		}
		l.Age = max(0, row.now.Sub(dead.Died(l)))
		letters = append(letters, l)

		if p == ForVerdict {
			stored.Keys = &dead.KeySource{Letter: l, Memo: row.memo}
			stored.Keys.Envelope, _, _ = dead.CutSplit(row.envelope)
		}
		if p == WithoutMessage || p == ForVerdict || q.Err != nil {
			return
		}

		if l.Message, q.Err = dead.Decode(row.envelope); q.Err != nil {
			q.Err = fmt.Errorf("letter %d: %w", l.ID, q.Err)
			return
		}
		l.Message.Body = row.body
		dead.ReadEarlierErrors(l)
		if p == WithBody {
			envelopes[l] = row.envelope
		}
	}, "SELECT "+columns+" FROM sekali_dead_letters"+where, args...)

	for l, envelope := range envelopes {
		l.Message.Body = q.WholeBody(l.ID, envelope, l.Message.Body)
	}

	return letters
}

// Lock reads letters again and locks them, in the order of their ids.
func (q *Tx) Lock(letters []*dead.Letter) map[int64]*dead.Letter {
	locked := make(map[int64]*dead.Letter, len(letters))
	if len(letters) > 0 {
		for _, l := range q.Letters(WithoutMessage, " WHERE id IN ? ORDER BY id FOR UPDATE", IDs(letters)) {
			locked[l.ID] = l
		}
	}
	return locked
}

// IDs returns the IDs of letters, in their order.
func IDs(letters []*dead.Letter) []int64 {
	all := make([]int64, len(letters))
	for i, l := range letters {
		all[i] = l.ID
	}
	return all
}

// HasChanged reports whether something happened to the letter since it was read.
func HasChanged(l *dead.Letter, now *dead.Letter) bool {
	return now == nil || now.State != l.State || now.Run != l.Run || now.Seen != l.Seen || !now.ChangedAt.Equal(l.ChangedAt)
}

// Edited returns the IDs of the letters that have an original.
func (q *Tx) Edited(letters []*dead.Letter) []int64 {
	return q.SelectIDs("SELECT DISTINCT letter_id FROM sekali_letter_originals WHERE letter_id IN ?", IDs(letters))
}

// PageSize is how many letters are read at once.
const PageSize = 500

// ErrNoLetter means that there is no letter with this ID.
var ErrNoLetter = errors.New("there is no such letter")

// Page is Tx.Letters in a transaction of its own.
func (l *Table) Page(ctx context.Context, p Part, where string, args []any) (page []*dead.Letter, err error) {
	err = l.Read(ctx, func(q *Tx) { page = q.Letters(p, where, args...) })
	return page, err
}
