package dlq

// When the PoisonQueue of a Watermill application poisons a message, the application also stores it as a dead letter. So one
// failure arrives twice, in either order, and the copy from the poison queue can come days later. The identity of a letter
// cannot join the two, because it lasts only while the letter waits unchanged.
//
// So each failed run of an application leaves a row in the table of links, which lasts as long as its letter. A copy that
// finds its run there adds nothing. A copy that does not find it becomes a letter, and the application's message completes that
// letter when it arrives. Two kinds of link tell these cases apart.

import (
	"encoding/hex"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// runLinks are the two links that a failed run can have.
type runLinks struct {
	letter int64 // the application's own dead letter has arrived
	copy   int64 // only the copy from the poison queue has arrived
}

// poisonedRun returns the run that the message names, if it is the copy from an application's poison queue. A program that
// requeues such a copy leaves the header on it, so the message may have died in another handler or in the broker since.
func (m *Message) poisonedRun() (_ wire.PoisonedRun, isCopy bool) {
	run, ok := wire.ParsePoisonedRun(m.header(wire.HeaderPoisonedRun))
	handler := m.header(wire.PoisonHandler)

	isPoisoned := handler != "" && m.header(wire.HeaderReason) == "" && m.Headers[wire.HeaderDeath] == nil
	sameHandler := run.Handler == "" || run.Handler == handler

	return run, ok && isPoisoned && sameHandler && storedText(run.Consumer, driver.MaxConsumerBytes)
}

// adoptRun makes a copy the letter that the application stores for the same run.
func (d *death) adoptRun(run wire.PoisonedRun, all []registered) {
	d.isPoisonCopy = true
	d.Reason = Poisoned // the message may have the error of an earlier attempt, too
	d.Error = errorText(d.Message.header(wire.PoisonReason))
	d.ClaimedAt = storable(run.ClaimedAt)

	consumer := run.Consumer
	if i := slices.IndexFunc(all, func(c registered) bool { return c.isApplicationNamed(run.Consumer) }); i >= 0 {
		consumer = all[i].Name // it may have been renamed since
	}

	d.restorePoisoned()
	d.Message.Headers[wire.HeaderFingerprint] = hex.EncodeToString(run.Fingerprint)
	d.readPrints()
	d.moveToApplication(consumer)
}

// identifyRun returns the links of the run in which an application's consumer has failed. name is the consumer as the
// message names it.
func (d *death) identifyRun(name string) *runLinks {
	if d.VirtualHost != wire.Application || name == "" {
		return nil
	}

	facts := []string{name, d.Key, string(d.Fingerprint), strconv.FormatInt(d.ClaimedAt.UnixMicro(), 10)}
	if d.Key == "" || d.ClaimedAt.IsZero() { // it has run without a claim
		facts = append(facts, d.Message.UUID, strconv.FormatInt(d.redriven, 10))
	}
	run := digest(facts...)

	return &runLinks{letter: linkOf("letter of run " + run), copy: linkOf("copy of run " + run)}
}

// earlierLinks returns the links that would show that the other message of the run has arrived.
func (d *death) earlierLinks() []int64 {
	switch {
	case d.run == nil:
		return nil
	case d.isPoisonCopy:
		return []int64{d.run.letter, d.run.copy}
	default:
		return []int64{d.run.copy}
	}
}

// lettersOfRuns returns the letters that have the earlierLinks of some deaths, by link.
func (q *tx) lettersOfRuns(deaths ...*death) map[int64]int64 {
	var links []int64
	for _, d := range deaths {
		links = append(links, d.earlierLinks()...)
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

// letterAmong returns the letter of the death's run in a result of lettersOfRuns, or 0.
func (d *death) letterAmong(byLink map[int64]int64) int64 {
	for _, link := range d.earlierLinks() {
		if id := byLink[link]; id != 0 {
			return id
		}
	}

	return 0
}

// joinRun reports whether d belongs to a letter that exists already. That letter keeps its state.
//
// This includes the copy of a redriven message, even if it comes first. The application keeps that message until it has
// stored its own dead letter, which then lets the letter wait again.
func (q *tx) joinRun(d *death) bool {
	l := q.lockOne(d.letterAmong(q.lettersOfRuns(d)))
	if l == nil && d.isPoisonCopy {
		if sent := q.lockOne(d.redriven); sent != nil && sent.sentToClaimOf(d) {
			l = sent
		}
	}
	if l == nil {
		return false
	}

	d.ID = l.ID
	d.merged = d.isPoisonCopy
	if !d.isPoisonCopy {
		q.completeCopy(l, d)
	}

	return true
}

// completeCopy gives a letter that was made of a copy the application's own message, which no marshaler has changed. A letter
// that was edited or sent stays as it is.
func (q *tx) completeCopy(l *Letter, d *death) {
	q.Exec("UPDATE sekali_letter_links SET link = ? WHERE link = ? AND letter_id = ?", d.run.letter, d.run.copy, l.ID)

	isOfThisRun := l.Reason == Poisoned && l.ClaimedAt.UnixMicro() == d.ClaimedAt.UnixMicro()
	if !isOfThisRun || l.Run != "" || len(q.edited([]*Letter{l})) > 0 {
		return
	}
	q.update(l.ID, append(d.facts(),
		field{"body_print", d.bodyPrint}, field{"size", d.Size}, field{"body", notNil(d.Message.Body)}))
}

// linkRuns records the runs of deaths that were just stored.
func (q *tx) linkRuns(deaths ...*death) {
	var rows [][]field
	for _, d := range deaths {
		if d.run == nil {
			continue
		}

		link := d.run.letter
		if d.isPoisonCopy {
			link = d.run.copy
		}
		rows = append(rows, []field{{"link", link}, {"letter_id", d.ID}})
	}

	if len(rows) > 0 {
		statement, args := insertion(linksTable.Name, rows...)
		q.Exec(statement, args...)
	}
}

// lockOne returns nil if there is no such letter.
func (q *tx) lockOne(id int64) *Letter {
	if id == 0 {
		return nil
	}

	return q.lock([]*Letter{{ID: id}})[id]
}
