package dlq

import (
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
)

// upgradeLetters converts the letters of format 1 in the page that follows an id. It returns the last id of that
// page, or 0 at the end of the table.
func (q *tx) upgradeLetters(after int64) (last int64) {
	page, _ := fit(q.letters(withoutMessage, " WHERE id > ? ORDER BY id LIMIT ?", after, pageSize), pageSize)
	if len(page) == 0 {
		return 0
	}
	last = page[len(page)-1].ID

	// Format 1 also named runs that resolved or parked the letter, or whose publish the broker refused.
	const sender = "SELECT CASE what WHEN 'sending' THEN e.run_id END FROM sekali_dead_letter_events e " +
		"WHERE letter_id = l.id AND what IN ('sending', 'failed') ORDER BY e.id DESC LIMIT 1"
	rows := make(map[int64]oldRow, len(page))
	q.Each(func(scan func(...any)) {
		var id int64
		var row oldRow
		scan(&id, &row.envelope, &row.identity, &row.body, &row.sender)
		rows[id] = row
	}, "SELECT id, envelope, coalesce(identity, ''), CASE message_key WHEN '' THEN body END, coalesce(("+sender+"), '') "+
		"FROM sekali_dead_letters l WHERE id > ? AND id <= ?", after, last)

	for _, l := range page {
		q.upgradeLetter(&death{Letter: *l}, rows[l.ID])
	}
	return last
}

// oldRow is what the conversion needs beside the Letter.
type oldRow struct {
	envelope []byte
	identity string
	body     []byte // only of a letter without a key
	sender   string // the run that sent it last
}

// upgradeLetter converts one letter with one UPDATE, so its envelope shows if that was done.
func (q *tx) upgradeLetter(d *death, old oldRow) {
	// A damaged envelope stays as it is. Reading that letter reports it, and the others are not held up.
	if d.Message = decodeFormat1(old.envelope); d.Message == nil {
		return
	}
	envelope, err := d.Message.encode()
	if err != nil {
		return
	}

	d.envelope, d.Message.Body, d.Shape = envelope, old.body, errorkind.Plain(d.Error, d.Key)
	fields := []field{{"envelope", envelope}, {"shape", d.Shape}, {"kind", d.kind()}, {"run_id", old.sender}}
	if d.State == Sending && d.sentKey != "" {
		fields = append(fields, field{"sent_at", d.ChangedAt})
	}

	// The identity of a claim is the same in both formats. That of a content depends on the envelope.
	if d.Key == "" && strings.HasPrefix(old.identity, "content:") {
		if identity := d.identify(); q.find(identity) == 0 {
			fields = append(fields, field{"identity", identity})
		}
	}
	q.update(d.ID, fields)
}

// decodeFormat1 reads an envelope of format 1, and returns nil for anything else. Both formats begin with 1. Then
// format 1 has a flag, 0 or 1, and its fields without tags; format 2 has tagList.
func decodeFormat1(b []byte) *Message {
	if len(b) < 2 || b[0] != 1 || b[1] > 1 {
		return nil
	}

	r, m := &reader{b: b[2:], format1: true}, &Message{}
	p := &m.Properties
	for _, text := range []*string{
		&m.UUID, &m.Exchange, &m.RoutingKey, &p.ContentType, &p.ContentEncoding, &p.CorrelationID, &p.ReplyTo,
		&p.Expiration, &p.MessageID, &p.Type, &p.UserID, &p.AppID,
	} {
		*text = string(r.take(r.length()))
	}
	r.scalar(&p.DeliveryMode)
	r.scalar(&p.Priority)
	p.Timestamp, _ = r.value(0).(time.Time)
	m.Headers, _ = r.value(0).(map[string]any)

	if r.failed || len(r.b) > 0 {
		return nil
	}
	return m
}

// format1Constants are the values that format 1 wrote as a tag alone.
var format1Constants = map[byte]any{'n': nil, '0': false, '1': true}
