package collect

import (
	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
)

// lettersOfRuns returns the letters that have the EarlierLinks of some deaths, by link.
func lettersOfRuns(q *store.Tx, deaths ...*dead.Death) map[int64]int64 {
	var links []int64
	for _, d := range deaths {
		links = append(links, d.EarlierLinks()...)
	}

	found := make(map[int64]int64)
	if len(links) == 0 {
		return found
	}
	q.Each(func(scan func(...any)) {
		var link, id int64
		scan(&link, &id)
		found[link] = id
	}, "SELECT link, letter_id FROM sekali_letter_links WHERE link IN ? ORDER BY letter_id", links)

	return found
}

// joinRun reports whether d belongs to a letter that exists already. That letter keeps its state.
//
// This includes the copy of a redriven message, even if it comes first. The application keeps that message until it has
// stored its own dead letter, which then lets the letter wait again.
func joinRun(q *store.Tx, d *dead.Death) bool {
	l := lockOne(q, d.LetterAmong(lettersOfRuns(q, d)))
	if l == nil && d.IsPoisonCopy {
		if sent := lockOne(q, d.Redriven); sent != nil && sentToClaimOf(sent, d) {
			l = sent
		}
	}
	if l == nil {
		return false
	}

	d.ID = l.ID
	d.Merged = d.IsPoisonCopy
	if !d.IsPoisonCopy {
		completeCopy(q, l, d)
	}

	return true
}

// completeCopy gives a letter that was made of a copy the application's own message, which no marshaler has changed. A letter
// that was edited or sent stays as it is.
func completeCopy(q *store.Tx, l *dead.Letter, d *dead.Death) {
	q.Exec("UPDATE sekali_letter_links SET link = ? WHERE link = ? AND letter_id = ?", d.RunLinks.Letter, d.RunLinks.Copy, l.ID)

	isOfThisRun := l.Reason == dead.Poisoned && l.ClaimedAt.UnixMicro() == d.ClaimedAt.UnixMicro()
	if !isOfThisRun || l.Run != "" || len(q.Edited([]*dead.Letter{l})) > 0 {
		return
	}
	q.Update(l.ID, append(store.Facts(d),
		store.Set("body_print", dead.StoredOf(&d.Letter).BodyPrint), store.Set("size", d.Size), store.Set("body", store.NotNil(d.Message.Body))))
}

// linkRuns records the runs of deaths that were just stored.
func linkRuns(q *store.Tx, deaths ...*dead.Death) {
	var rows [][]store.Field
	for _, d := range deaths {
		if d.RunLinks == nil {
			continue
		}

		link := d.RunLinks.Letter
		if d.IsPoisonCopy {
			link = d.RunLinks.Copy
		}
		rows = append(rows, []store.Field{store.Set("link", link), store.Set("letter_id", d.ID)})
	}

	if len(rows) > 0 {
		statement, args := store.Insertion(store.LinksTable.Name, rows...)
		q.Exec(statement, args...)
	}
}

// lockOne returns nil if there is no such letter.
func lockOne(q *store.Tx, id int64) *dead.Letter {
	if id == 0 {
		return nil
	}

	return q.Lock([]*dead.Letter{{ID: id}})[id]
}
