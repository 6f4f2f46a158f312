package collect

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// store stores deaths in one transaction, and sets their IDs. New letters get rising IDs.
func (l *Intake) store(ctx context.Context, deaths ...*dead.Death) error {
	return l.Write(ctx, func(q *store.Tx) error {
		if len(deaths) == 1 {
			l.storeOne(q, deaths[0])
			return nil
		}

		// Most deaths are new letters, and neighbours among those share their statements.
		taken := takenIdentities(q, deaths)
		byLink := lettersOfRuns(q, deaths...)
		var fresh []*dead.Death
		for _, d := range deaths {
			isNew := d.Redriven == 0 && !slices.ContainsFunc(identities(d), func(id string) bool { return taken[id] })
			taken[d.Identity] = true
			if isNew && d.LetterAmong(byLink) == 0 {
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
func (l *Intake) storeOne(q *store.Tx, d *dead.Death) {
	d.Merged = false
	if joinRun(q, d) {
		return
	}

	storeFailure(q, d)
	linkRuns(q, d)
}

// storeFailure updates the letter that a redrive sent, merges a copy into a waiting letter of the same claim, or adds a letter.
func storeFailure(q *store.Tx, d *dead.Death) {
	joinStoredKind(q, d, oldestErrors{})
	if back(q, d) {
		return
	}
	same, own := q.FindIdentity(d.Identity), d.Identity
	if same != 0 && d.Key != "" {
		same, own = q.FindOfType(same, own, d.Envelope)
	}
	if same == 0 {
		same = findHostless(q, d)
	}
	if same != 0 && d.Key != "" {
		seen(q, same, d)
		return
	}

	e := collected(d)
	var identity any = own
	if same != 0 {
		identity = nil
		e.What = "copy"
		e.Text = fmt.Sprintf("it has no key and the content of letter %d, so it may be a second delivery of it", same)
	}
	d.ID = q.InsertLinked(d.Message, row(d, identity, same))
	e.Letter = d.ID
	q.Log(e)
}

// collected is the first event of a letter.
func collected(d *dead.Death) store.Event {
	return store.Event{Letter: d.ID, What: "collected", State: dead.Waiting, Text: d.Error}
}

// identities returns those under which the table can have an earlier copy, see findHostless.
func identities(d *dead.Death) []string {
	if d.Key != "" || dead.RegisteredQueue(&d.Letter) == d.Queue {
		return []string{d.Identity}
	}

	hostless := *d
	hostless.VirtualHost = ""
	return []string{d.Identity, hostless.Identify()}
}

// takenIdentities returns the identities of deaths that letters have already.
func takenIdentities(q *store.Tx, deaths []*dead.Death) map[string]bool {
	var all []string
	for _, d := range deaths {
		all = append(all, identities(d)...)
	}

	taken := make(map[string]bool)
	for identity := range idsByIdentity(q, all) {
		taken[identity] = true
	}
	return taken
}

func idsByIdentity(q *store.Tx, identities []string) map[string]int64 {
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
func (l *Intake) insertNew(q *store.Tx, deaths []*dead.Death) {
	if len(deaths) == 0 {
		return
	}

	var rows [][]store.Field
	var identities []string
	known := oldestErrors{}
	for _, d := range deaths {
		d.Merged = false
		joinStoredKind(q, d, known)
		rows = append(rows, store.MarkLinked(row(d, d.Identity, 0)))
		identities = append(identities, d.Identity)
	}
	statement, args := store.Insertion("sekali_dead_letters", rows...)
	q.Exec(statement, args...)

	ids := idsByIdentity(q, identities)
	messages := make(map[int64]*dead.Message)
	var events []store.Event
	for _, d := range deaths {
		d.ID = ids[d.Identity]
		messages[d.ID] = d.Message
		events = append(events, collected(d))
	}
	q.InsertLinks(messages)
	linkRuns(q, deaths...)
	q.Log(events...)
}

// seen merges a copy into a waiting letter. The latest ClaimedAt proves most, and the first failure of both stays.
func seen(q *store.Tx, id int64, d *dead.Death) {
	q.Exec("UPDATE sekali_dead_letters SET seen = seen + 1, claimed_at = CASE WHEN message_key = ? AND (claimed_at IS NULL OR claimed_at < ?) THEN ? ELSE claimed_at END, "+
		"first_failure = CASE WHEN failed_since > ? THEN ? ELSE first_failure END WHERE id = ?",
		d.Key, d.ClaimedAt, d.ClaimedAt, d.FirstFailure, d.FirstFailure, id)
	q.Log(store.Event{Letter: id, What: "seen", State: dead.Waiting, Text: d.Error})
	d.ID = id
	d.Merged = true
}

// row is a new waiting letter.
func row(d *dead.Death, identity any, copyOf int64) []store.Field {
	return append(store.Facts(d), []store.Field{
		store.Set("state", dead.Waiting), store.Set("identity", identity), store.Set("queue", d.Queue), store.Set("virtual_host", d.VirtualHost), store.Set("source", d.Source), store.Set("consumer_name", d.Consumer),
		store.Set("body_print", dead.StoredOf(&d.Letter).BodyPrint), store.Set("collected_at", store.Now), store.Set("changed_at", store.Now), store.Set("seen", 1), store.Set("redrives", 0), store.Set("run_id", ""), store.Set("sent_key", ""),
		store.Set("copy_of", copyOf), store.Set("merged_into", 0), store.Set("size", d.Size), store.Set("amqp", dead.StoredOf(&d.Letter).AMQP), store.Set("body", store.NotNil(d.Message.Body)),
	}...)
}

// back lets the letter wait again that d was when a redrive sent it. It returns false if there
// is none: a handler may have copied the header to another message.
func back(q *store.Tx, d *dead.Death) bool {
	if d.Redriven == 0 {
		return false
	}
	found := q.Letters(store.WithoutMessage, " WHERE id = ? FOR UPDATE", d.Redriven)
	if len(found) == 0 || !sentAs(found[0], d) || isOfOtherHandler(q, found[0], d) {
		return false
	}
	l := found[0]
	d.ID = l.ID
	switch l.State {
	case dead.Waiting: // it was sent twice
		seen(q, l.ID, d)
		return true
	case dead.Sending: // the run has not stored yet that it sent the letter
		l.Redrives++
	case dead.Sent, dead.Resolved, dead.Parked, dead.Discarded:
	}
	if d.ClaimedAt.IsZero() && d.Key == l.Key {
		d.ClaimedAt = l.ClaimedAt // it still proves something
	}
	if dead.HostUnknown(l) || l.Queue != d.Queue {
		q.Update(l.ID, []store.Field{store.Set("virtual_host", d.VirtualHost), store.Set("queue", d.Queue)})
	}
	d.FirstFailure = dead.FailedSince(l)
	d.KeepKind(l)
	keepEarlierErrors(q, d, l)
	e := store.Event{Letter: l.ID, What: "back", State: dead.Waiting, Run: l.Run, Text: d.Error}
	if merged := q.Wait(l.ID, dead.ClaimIdentity(&d.Letter), append(store.Facts(d), store.Set("consumer_name", d.Consumer), store.Set("seen", l.Seen+1), store.Set("redrives", l.Redrives))); merged != 0 {
		seen(q, merged, d)
		e.What, e.State, e.Text = "merged", dead.Resolved, store.MergedText(merged)
	}
	q.Log(e)
	return true
}

// sentAs reports whether d is the letter as a redrive sent it.
func sentAs(l *dead.Letter, d *dead.Death) bool {
	return sentToClaimOf(l, d) && bytes.Equal(dead.StoredOf(l).BodyPrint, dead.StoredOf(&d.Letter).BodyPrint)
}

// sentToClaimOf reports whether a redrive has sent the letter to the consumer and under the key with which d has died.
func sentToClaimOf(l *dead.Letter, d *dead.Death) bool {
	key := l.Key
	if dead.StoredOf(l).SentKey != "" {
		key = inbox.StoredKey(dead.StoredOf(l).SentKey)
	}
	same := l.Consumer == d.Consumer || slices.Contains(d.Former, l.Consumer) // it may have been renamed since
	sameKey := key == d.Key || key == ""                                      // the consumer may have found one this time

	isUnderWay := l.State == dead.Sent || l.State == dead.Sending
	followed := isUnderWay && d.Current && l.VirtualHost == d.VirtualHost // its consumer to a new queue

	return same && (dead.SameQueue(l, d) || followed) && sameKey
}

// isOfOtherHandler reports whether a redrive has sent the letter to its topic, and d is the failure of another reader.
func isOfOtherHandler(q *store.Tx, l *dead.Letter, d *dead.Death) bool {
	handler := dead.PoisoningAt(d.Message, d.Queue).Handler
	if handler == "" || l.Consumer != "" {
		return false
	}
	first := dead.Header(dead.Readable(q.Envelope(l.ID, nil), nil), wire.PoisonHandler)

	return first != "" && first != handler
}

// findHostless returns a letter of an unknown virtual host of which d, without a key, may be a second delivery.
// Letters with a key are not merged on such a guess: their consumer recognises the copy.
func findHostless(q *store.Tx, d *dead.Death) (id int64) {
	if d.Key != "" || dead.RegisteredQueue(&d.Letter) == d.Queue {
		return 0
	}

	hostless := *d
	hostless.VirtualHost = ""
	q.One([]any{&id}, "SELECT id FROM sekali_dead_letters WHERE identity = ? AND virtual_host = ''", hostless.Identify())
	return id
}
