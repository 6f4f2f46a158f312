package dlq

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// now is the present time as an argument of a statement, see dialect.compose.
const now = time.Duration(0)

// store stores deaths in one transaction, and sets their IDs. New letters get rising IDs.
func (l *Letters) store(ctx context.Context, deaths ...*death) error {
	return l.write(ctx, func(q *tx) error {
		if len(deaths) == 1 {
			l.storeOne(q, deaths[0])
			return nil
		}

		// Most deaths are new letters, and neighbours among those share their statements.
		taken := q.takenIdentities(deaths)
		byLink := q.lettersOfRuns(deaths...)
		var fresh []*death
		for _, d := range deaths {
			isNew := d.redriven == 0 && !slices.ContainsFunc(d.identities(), func(id string) bool { return taken[id] })
			taken[d.identity] = true
			if isNew && d.letterAmong(byLink) == 0 {
				fresh = append(fresh, d)
				continue
			}

			l.insertNew(q, fresh)
			fresh = nil
			l.storeOne(q, d)
		}
		l.insertNew(q, fresh)

		return nil
	})
}

// storeOne stores a death, unless the other message of its run has arrived before.
func (l *Letters) storeOne(q *tx, d *death) {
	d.merged = false
	if q.joinRun(d) {
		return
	}

	q.storeFailure(d)
	q.linkRuns(d)
}

// storeFailure updates the letter that a redrive sent, merges a copy into a waiting letter of the same claim, or adds a letter.
func (q *tx) storeFailure(d *death) {
	q.joinStoredKind(d, oldestErrors{})
	if q.back(d) {
		return
	}
	same, own := q.find(d.identity), d.identity
	if same != 0 && d.Key != "" {
		same, own = q.findOfType(same, own, d.envelope)
	}
	if same == 0 {
		same = q.findHostless(d)
	}
	if same != 0 && d.Key != "" {
		q.seen(same, d)
		return
	}

	e := d.collected()
	var identity any = own
	if same != 0 {
		identity = nil
		e.What = "copy"
		e.Text = fmt.Sprintf("it has no key and the content of letter %d, so it may be a second delivery of it", same)
	}
	d.ID = q.insertLinked(d.Message, d.row(identity, same))
	e.Letter = d.ID
	q.log(e)
}

// collected is the first event of a letter.
func (d *death) collected() Event {
	return Event{Letter: d.ID, What: "collected", State: Waiting, Text: d.Error}
}

// identities returns those under which the table can have an earlier copy, see findHostless.
func (d *death) identities() []string {
	if d.Key != "" || d.registeredQueue() == d.Queue {
		return []string{d.identity}
	}

	hostless := *d
	hostless.VirtualHost = ""
	return []string{d.identity, hostless.identify()}
}

// takenIdentities returns the identities of deaths that letters have already.
func (q *tx) takenIdentities(deaths []*death) map[string]bool {
	var all []string
	for _, d := range deaths {
		all = append(all, d.identities()...)
	}

	taken := make(map[string]bool)
	for identity := range q.idsByIdentity(all) {
		taken[identity] = true
	}
	return taken
}

func (q *tx) idsByIdentity(identities []string) map[string]int64 {
	ids := make(map[string]int64)
	q.Each(func(scan func(...any)) {
		var identity string
		var id int64
		scan(&identity, &id)
		ids[identity] = id
	}, "SELECT identity, id FROM sekali_dead_letters WHERE identity IN ?", identities)

	return ids
}

// insertNew adds letters whose identities are not taken. Every database numbers the rows of one INSERT in their order,
// but MySQL may leave gaps, so the IDs are read afterwards.
func (l *Letters) insertNew(q *tx, deaths []*death) {
	if len(deaths) == 0 {
		return
	}

	var rows [][]field
	var identities []string
	known := oldestErrors{}
	for _, d := range deaths {
		d.merged = false
		q.joinStoredKind(d, known)
		rows = append(rows, markLinked(d.row(d.identity, 0)))
		identities = append(identities, d.identity)
	}
	statement, args := insertion("sekali_dead_letters", rows...)
	q.Exec(statement, args...)

	ids := q.idsByIdentity(identities)
	messages := make(map[int64]*Message)
	var events []Event
	for _, d := range deaths {
		d.ID = ids[d.identity]
		messages[d.ID] = d.Message
		events = append(events, d.collected())
	}
	q.insertLinks(messages)
	q.linkRuns(deaths...)
	q.log(events...)
}

// find locks the letter with an identity. It returns 0 if there is none.
func (q *tx) find(identity string) (id int64) {
	q.One([]any{&id}, "SELECT id FROM sekali_dead_letters WHERE identity = ? FOR UPDATE", identity)
	return id
}

// seen merges a copy into a waiting letter. The latest ClaimedAt proves most, and the first failure of both stays.
func (q *tx) seen(id int64, d *death) {
	q.Exec("UPDATE sekali_dead_letters SET seen = seen + 1, claimed_at = CASE WHEN message_key = ? AND (claimed_at IS NULL OR claimed_at < ?) THEN ? ELSE claimed_at END, "+
		"first_failure = CASE WHEN failed_since > ? THEN ? ELSE first_failure END WHERE id = ?",
		d.Key, d.ClaimedAt, d.ClaimedAt, d.FirstFailure, d.FirstFailure, id)
	q.log(Event{Letter: id, What: "seen", State: Waiting, Text: d.Error})
	d.ID = id
	d.merged = true
}

// facts are the columns that each death changes.
func (d *death) facts() []field {
	return []field{
		{"message_key", d.Key}, {"no_key", d.NoKey}, {"fingerprint", d.Fingerprint}, {"guessed", d.FingerprintGuessed},
		{"reason", d.Reason}, {"error_text", d.Error}, {"kind", d.Kind}, {"shape", d.Shape}, {"attempts", d.Attempts},
		{"first_failure", d.FirstFailure}, {"died_at", d.DiedAt}, {"claimed_at", d.ClaimedAt}, {"envelope", d.envelope},
		{"key_memo", d.keyMemo},
	}
}

// row is a new waiting letter.
func (d *death) row(identity any, copyOf int64) []field {
	return append(d.facts(), []field{
		{"state", Waiting}, {"identity", identity}, {"queue", d.Queue}, {"virtual_host", d.VirtualHost}, {"source", d.Source}, {"consumer_name", d.Consumer},
		{"body_print", d.bodyPrint}, {"collected_at", now}, {"changed_at", now}, {"seen", 1}, {"redrives", 0}, {"run_id", ""}, {"sent_key", ""},
		{"copy_of", copyOf}, {"merged_into", 0}, {"size", d.Size}, {"amqp", d.amqp}, {"body", notNil(d.Message.Body)},
	}...)
}

// back lets the letter wait again that d was when a redrive sent it. It returns false if there
// is none: a handler may have copied the header to another message.
func (q *tx) back(d *death) bool {
	if d.redriven == 0 {
		return false
	}
	found := q.letters(withoutMessage, " WHERE id = ? FOR UPDATE", d.redriven)
	if len(found) == 0 || !found[0].sentAs(d) || q.isOfOtherHandler(found[0], d) {
		return false
	}
	l := found[0]
	d.ID = l.ID
	switch l.State {
	case Waiting: // it was sent twice
		q.seen(l.ID, d)
		return true
	case Sending: // the run has not stored yet that it sent the letter
		l.Redrives++
	case Sent, Resolved, Parked, Discarded:
	}
	if d.ClaimedAt.IsZero() && d.Key == l.Key {
		d.ClaimedAt = l.ClaimedAt // it still proves something
	}
	if l.hostUnknown() || l.Queue != d.Queue {
		q.update(l.ID, []field{{"virtual_host", d.VirtualHost}, {"queue", d.Queue}})
	}
	d.FirstFailure = l.failedSince()
	d.keepKind(l)
	q.keepEarlierErrors(d, l)
	e := Event{Letter: l.ID, What: "back", State: Waiting, Run: l.Run, Text: d.Error}
	if merged := q.wait(l.ID, d.claimIdentity(), append(d.facts(), field{"consumer_name", d.Consumer}, field{"seen", l.Seen + 1}, field{"redrives", l.Redrives})); merged != 0 {
		q.seen(merged, d)
		e.What, e.State, e.Text = "merged", Resolved, mergedText(merged)
	}
	q.log(e)
	return true
}

// sentAs reports whether d is the letter as a redrive sent it.
func (l *Letter) sentAs(d *death) bool {
	return l.sentToClaimOf(d) && bytes.Equal(l.bodyPrint, d.bodyPrint)
}

// sentToClaimOf reports whether a redrive has sent the letter to the consumer and under the key with which d has died.
func (l *Letter) sentToClaimOf(d *death) bool {
	key := l.Key
	if l.sentKey != "" {
		key = inbox.StoredKey(l.sentKey)
	}
	same := l.Consumer == d.Consumer || slices.Contains(d.former, l.Consumer) // it may have been renamed since
	sameKey := key == d.Key || key == ""                                      // the consumer may have found one this time

	isUnderWay := l.State == Sent || l.State == Sending
	followed := isUnderWay && d.current && l.VirtualHost == d.VirtualHost // its consumer to a new queue

	return same && (l.sameQueue(d) || followed) && sameKey
}

// wait sets a letter to waiting, together with other fields. If another letter of the same claim
// waits already, it is merged into that one.
func (q *tx) wait(id int64, identity string, fields []field) (merged int64) {
	if identity != "" {
		if merged = q.find(identity); merged != 0 && merged != id {
			merged, identity = q.findOfType(merged, identity, q.envelope(id, fields))
		}
		if merged != 0 && merged != id {
			q.Exec("UPDATE sekali_dead_letters SET state = ?, identity = NULL, merged_into = ?, changed_at = now() WHERE id = ?", Resolved, merged, id)
			return merged
		}
		fields = append(fields, field{"identity", identity})
	}
	q.update(id, append(fields, field{"state", Waiting}, field{"merged_into", 0}, field{"changed_at", now}))
	return 0
}

func mergedText(id int64) string { return fmt.Sprintf("letter %d of the same claim waits", id) }

// close sets letters to a state in which they do not wait, together with other fields: each UPDATE of a row writes to all
// indexes. A letter without a key keeps its identity, so that copies find it.
func (q *tx) close(to State, ids []int64, fields ...field) {
	if len(ids) == 0 {
		return
	}

	set, args := assignments(append([]field{{"state", to}}, fields...))
	q.Exec("UPDATE sekali_dead_letters SET "+set+", identity = CASE WHEN message_key = '' THEN identity ELSE NULL END, "+
		"changed_at = now() WHERE id IN ?", append(args, ids)...)
}
