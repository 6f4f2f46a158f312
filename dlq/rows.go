package dlq

import (
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// part of a letter that is read.
type part uint8

const (
	withoutMessage part = iota
	withHeaders
	withBody
)

// messageColumns are the one that withHeaders adds, and the one that withBody adds to it.
var messageColumns = []string{"envelope", "body"}

// letters reads letters. where is the rest of the SELECT.
func (q *tx) letters(p part, where string, args ...any) (letters []*Letter) {
	columns := []string{"id, state, queue, virtual_host, source, consumer_name, message_key, no_key, fingerprint, guessed, reason, error_text, kind, shape, attempts, " +
		"seen, redrives, run_id, copy_of, merged_into, size, body_print, amqp, sent_key"}
	for _, column := range []string{"sent_at", "first_failure", "died_at", "claimed_at", "collected_at", "changed_at", "now()"} {
		columns = append(columns, q.Time(column))
	}
	columns = append(columns, messageColumns[:p]...)
	envelopes := make(map[*Letter][]byte) // of the letters whose bodies were read
	q.Each(func(scan func(...any)) {
		l := &Letter{}
		var now time.Time
		var envelope, body []byte
		into := []any{
			&l.ID, &l.State, &l.Queue, &l.VirtualHost, &l.Source, &l.Consumer, &l.Key, &l.NoKey, &l.Fingerprint, &l.FingerprintGuessed, &l.Reason, &l.Error, &l.Kind, &l.Shape, &l.Attempts,
			&l.Seen, &l.Redrives, &l.Run, &l.CopyOf, &l.MergedInto, &l.Size, &l.bodyPrint, &l.amqp, &l.sentKey,
			sqldb.Micros{Into: &l.sentAt}, sqldb.Micros{Into: &l.FirstFailure}, sqldb.Micros{Into: &l.DiedAt}, sqldb.Micros{Into: &l.ClaimedAt}, sqldb.Micros{Into: &l.CollectedAt}, sqldb.Micros{Into: &l.ChangedAt}, sqldb.Micros{Into: &now},
		}
		message := []any{&envelope, &body}
		scan(append(into, message[:p]...)...)
		l.bodyPrint = unmarkedPrint(l.bodyPrint)
		l.Error, l.Shape = masked(l.Error, l.Shape, l.Key)
		l.Age = max(0, now.Sub(l.died()))
		letters = append(letters, l)
		if p == withoutMessage || q.Err != nil {
			return
		}
		if l.Message, q.Err = decodeMessage(envelope); q.Err != nil {
			q.Err = fmt.Errorf("letter %d: %w", l.ID, q.Err)
			return
		}
		l.Message.Body = body
		l.readEarlierErrors()
		if p == withBody {
			envelopes[l] = envelope
		}
	}, "SELECT "+strings.Join(columns, ", ")+" FROM sekali_dead_letters"+where, args...)

	for l, envelope := range envelopes {
		l.Message.Body = q.wholeBody(l.ID, envelope, l.Message.Body)
	}

	return letters
}

// lock reads letters again and locks them, in the order of their ids.
func (q *tx) lock(letters []*Letter) map[int64]*Letter {
	locked := make(map[int64]*Letter, len(letters))
	if len(letters) > 0 {
		for _, l := range q.letters(withoutMessage, " WHERE id IN ? ORDER BY id FOR UPDATE", ids(letters)) {
			locked[l.ID] = l
		}
	}
	return locked
}

func ids(letters []*Letter) []int64 {
	all := make([]int64, len(letters))
	for i, l := range letters {
		all[i] = l.ID
	}
	return all
}

// changed reports whether something happened to the letter since it was read.
func (l *Letter) changed(now *Letter) bool {
	return now == nil || now.State != l.State || now.Run != l.Run || now.Seen != l.Seen || !now.ChangedAt.Equal(l.ChangedAt)
}
