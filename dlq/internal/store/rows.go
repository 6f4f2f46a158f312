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

// Each part includes the one before it.
const (
	WithoutMessage Part = iota
	WithHeaders
	WithBody
)

// messageColumns are the one that WithHeaders adds, and the one that WithBody adds to it.
var messageColumns = []string{"envelope", "body"}

// Letters reads letters. where is the rest of the SELECT.
func (q *Tx) Letters(p Part, where string, args ...any) (letters []*dead.Letter) {
	columns := []string{"id, state, queue, virtual_host, source, consumer_name, message_key, no_key, fingerprint, guessed, reason, error_text, kind, shape, attempts, " +
		"seen, redrives, run_id, copy_of, merged_into, size, body_print, amqp, sent_key"}
	for _, column := range []string{"sent_at", "first_failure", "died_at", "claimed_at", "collected_at", "changed_at", "now()"} {
		columns = append(columns, q.Time(column))
	}
	columns = append(columns, messageColumns[:p]...)
	envelopes := make(map[*dead.Letter][]byte) // of the letters whose bodies were read
	q.Each(func(scan func(...any)) {
		l := &dead.Letter{}
		var now time.Time
		var envelope, body []byte
		into := []any{
			&l.ID, &l.State, &l.Queue, &l.VirtualHost, &l.Source, &l.Consumer, &l.Key, &l.NoKey, &l.Fingerprint, &l.FingerprintGuessed, &l.Reason, &l.Error, &l.Kind, &l.Shape, &l.Attempts,
			&l.Seen, &l.Redrives, &l.Run, &l.CopyOf, &l.MergedInto, &l.Size, &dead.StoredOf(l).BodyPrint, &dead.StoredOf(l).AMQP, &dead.StoredOf(l).SentKey,
			sqldb.Micros{Into: &dead.StoredOf(l).SentAt}, sqldb.Micros{Into: &l.FirstFailure}, sqldb.Micros{Into: &l.DiedAt}, sqldb.Micros{Into: &l.ClaimedAt}, sqldb.Micros{Into: &l.CollectedAt}, sqldb.Micros{Into: &l.ChangedAt}, sqldb.Micros{Into: &now},
		}
		message := []any{&envelope, &body}
		scan(append(into, message[:p]...)...)
		dead.StoredOf(l).BodyPrint = UnmarkedPrint(dead.StoredOf(l).BodyPrint)
		l.Error, l.Shape = dead.Masked(l.Error, l.Shape, l.Key)
		l.Age = max(0, now.Sub(dead.Died(l)))
		letters = append(letters, l)
		if p == WithoutMessage || q.Err != nil {
			return
		}
		if l.Message, q.Err = dead.Decode(envelope); q.Err != nil {
			q.Err = fmt.Errorf("letter %d: %w", l.ID, q.Err)
			return
		}
		l.Message.Body = body
		dead.ReadEarlierErrors(l)
		if p == WithBody {
			envelopes[l] = envelope
		}
	}, "SELECT "+strings.Join(columns, ", ")+" FROM sekali_dead_letters"+where, args...)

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
