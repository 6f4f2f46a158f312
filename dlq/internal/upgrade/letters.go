package upgrade

import (
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/redrive"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
)

// upgradeLetters converts the letters of format 1 in the page that follows an id. It returns the last id of that
// page, or 0 at the end of the table.
func upgradeLetters(q *store.Tx, after int64) (last int64) {
	page, _ := redrive.Fit(q.Letters(store.WithoutMessage, " WHERE id > ? ORDER BY id LIMIT ?", after, store.PageSize), store.PageSize)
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
		upgradeLetter(q, &dead.Death{Letter: *l}, rows[l.ID])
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
func upgradeLetter(q *store.Tx, d *dead.Death, old oldRow) {
	// A damaged envelope stays as it is. Reading that letter reports it, and the others are not held up.
	if d.Message = dead.DecodeFormat1(old.envelope); d.Message == nil {
		return
	}
	envelope, err := dead.Encode(d.Message)
	if err != nil {
		return
	}

	d.Envelope, d.Message.Body, d.Shape = envelope, old.body, errorkind.Plain(d.Error, d.Key)
	fields := []store.Field{store.Set("envelope", envelope), store.Set("shape", d.Shape), store.Set("kind", dead.KindOf(&d.Letter)), store.Set("run_id", old.sender)}
	if d.State == dead.Sending && dead.StoredOf(&d.Letter).SentKey != "" {
		fields = append(fields, store.Set("sent_at", d.ChangedAt))
	}

	// The identity of a claim is the same in both formats. That of a content depends on the envelope.
	if d.Key == "" && strings.HasPrefix(old.identity, "content:") {
		if identity := d.Identify(); q.FindIdentity(identity) == 0 {
			fields = append(fields, store.Set("identity", identity))
		}
	}
	q.Update(d.ID, fields)
}
