package verdict

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// IdentitiesTable has a row for each sending of a changed letter: hashes of the key and content that arrived, and the key and
// content hashes that are sent. The rows connect the versions of one event, see ADR 32.
//
// Until a version has a claim, every letter of the event is sent under the key of the latest row, so one claim decides between
// them. An unedited copy waits while the letter of that row is open, because that letter may have a correction. A letter without
// a row, as from an older release, stands for its own last redrive, and gets its row before it is deleted.
var IdentitiesTable = sqldb.TableSpec{
	Name: "sekali_letter_identities", Defaulted: "id",
	Inserted: "letter_id, collected_at, consumer_name, arrived_key, arrived_bucket, arrived_fingerprint, arrived_content, " +
		"given_key, sent_key, sent_bucket, sent_fingerprint, sent_content, sent_at",
}

// identitiesWithLetters continues a SELECT. The columns of l are NULL if the letter was deleted.
const identitiesWithLetters = " FROM sekali_letter_identities i " +
	"LEFT JOIN sekali_dead_letters l ON l.id = i.letter_id AND l.collected_at = i.collected_at"

// RecordSending must commit before the letter is published. A deliberate repeat needs no row.
func RecordSending(q *store.Tx, j Judgement, given string) {
	if j.grounds.Family == nil || j.Verdict == Processed {
		return
	}
	recordIfChanged(q, j.grounds.Family.Letter, j.grounds.Family.Arrival, given, len(j.grounds.Family.sendings) > 0)
}

// recordIfChanged also records an unchanged letter if it follows other sendings, because the latest key counts.
func recordIfChanged(q *store.Tx, l *dead.Letter, a Arrival, given string, follows bool) {
	s, changed := a.sending(l, given)
	if changed || follows {
		insertSending(q, l.Consumer, s)
	}
	if a.keyless { // see findLookalikes
		s.arrived.keyHash = hashKey("")
		insertSending(q, l.Consumer, s)
	}
}

func insertSending(q *store.Tx, consumer string, s sending) {
	q.Exec("INSERT INTO sekali_letter_identities ("+IdentitiesTable.Inserted+") VALUES ("+strings.Repeat("?, ", 12)+"now())",
		s.letter, s.collected, consumer,
		s.arrived.keyHash, s.arrived.buckets()[0], store.NotNil(s.arrived.prints.Fingerprint), s.arrived.prints.Content,
		s.given, s.claim, s.sent().buckets()[0], store.NotNil(s.prints.Fingerprint), s.prints.Content)
}

// readSendings returns a consumer's rows that have a version in one of the buckets. Without a key, equal contents can be
// different events, so those rows are left out.
func readSendings(q *store.Tx, c inbox.Consumer, buckets []string) (all []sending) {
	for some := range slices.Chunk(buckets, store.PageSize) {
		q.Each(func(scan func(...any)) {
			var s sending
			var state sql.NullString
			scan(&s.row, &s.letter, sqldb.Micros{Into: &s.collected}, &state, &s.arrived.keyHash, &s.arrived.prints.Fingerprint,
				&s.arrived.prints.Content, &s.given, &s.claim, &s.prints.Fingerprint, &s.prints.Content)
			s.state = dead.State(state.String)
			all = append(all, s)
		}, "SELECT i.id, letter_id, "+q.Time("i.collected_at")+", l.state, arrived_key, arrived_fingerprint, arrived_content, "+
			"given_key, i.sent_key, sent_fingerprint, sent_content"+identitiesWithLetters+
			" WHERE (arrived_bucket IN ? OR sent_bucket IN ?) AND i.consumer_name IN ? AND arrived_key <> ? ORDER BY i.id",
			some, some, dead.Names(c), hashKey(""))
	}

	return all
}

// arrivedKeys returns the keys with which a recorded letter has arrived. and is a further condition.
func arrivedKeys(q *store.Tx, c inbox.Consumer, keys []string, and string, args ...any) map[string]bool {
	hashes := make([]string, len(keys))
	for i, key := range keys {
		hashes[i] = hashKey(key)
	}

	recorded := make(map[string]bool)
	q.Each(func(scan func(...any)) {
		var hash string
		scan(&hash)
		recorded[hash] = true
	}, "SELECT DISTINCT arrived_key"+identitiesWithLetters+" WHERE arrived_key IN ? AND i.consumer_name IN ?"+and,
		append([]any{hashes, dead.Names(c)}, args...)...)

	found := make(map[string]bool)
	for i, key := range keys {
		found[key] = recorded[hashes[i]]
	}

	return found
}

// recordedKeys returns the keys with which a recorded letter has arrived or was sent.
func recordedKeys(q *store.Tx, c inbox.Consumer, keys []string) map[string]bool {
	found := arrivedKeys(q, c, keys, "")
	q.Each(func(scan func(...any)) {
		var key string
		scan(&key)
		found[key] = true
	}, "SELECT DISTINCT sent_key FROM sekali_letter_identities WHERE sent_key IN ? AND consumer_name IN ?", keys, dead.Names(c))

	return found
}

// OutlivedKeys returns the keys of old claims with which a letter has arrived whose own claim is younger, or yet to come.
func OutlivedKeys(q *store.Tx, c inbox.Consumer, old []string) map[string]bool {
	return arrivedKeys(q, c, old, " AND (i.sent_at >= ? OR l.state IN ?) AND i.sent_key NOT IN ?", c.Horizon, dead.OpenStates, old)
}

// ExpireIdentities deletes the rows whose claims were purged, or would have been, unless their letters are open.
func ExpireIdentities(ctx context.Context, l *store.Table) error {
	consumers, err := l.Consumers(ctx)
	for _, c := range consumers {
		for after := int64(-1); after != 0 && err == nil; {
			after, err = expirePage(ctx, l, c, after)
		}
	}

	return err
}

// expirePage returns the last row that it has looked at, or 0.
func expirePage(ctx context.Context, l *store.Table, c dead.Registered, after int64) (last int64, err error) {
	var rows []int64
	var claims []inbox.Claim
	err = l.Read(ctx, func(q *store.Tx) {
		q.Each(func(scan func(...any)) {
			claim := inbox.Claim{Consumer: c.Name}
			scan(&last, &claim.Key)
			rows = append(rows, last)
			claims = append(claims, claim)
		}, "SELECT i.id, i.sent_key"+identitiesWithLetters+" WHERE i.id > ? AND i.consumer_name IN ? AND i.sent_at < ? "+
			"AND (l.id IS NULL OR l.state IN ?) ORDER BY i.id LIMIT ?", after, dead.Names(c.Consumer), c.Horizon, dead.FinishedStates, store.PageSize)
	})
	if err != nil {
		return 0, err
	}

	records, err := c.Inbox.Lookup(ctx, claims...)
	var expired []int64
	for i, record := range records {
		if !record.Found {
			expired = append(expired, rows[i])
		}
	}
	if err != nil || len(expired) == 0 {
		return last, err
	}

	return last, l.Write(ctx, func(q *store.Tx) error {
		q.Exec(q.DeleteByID(IdentitiesTable.Name)+"id IN ?", expired)
		return nil
	})
}

// Older releases recorded no sendings. Then the letter itself shows its last one.

// editWasSent is a condition on sekali_dead_letters: the letter was edited, and sent after its last edit.
const editWasSent = "(SELECT max(CASE WHEN e.what = 'sending' THEN e.id END) > max(CASE WHEN e.what = 'edited' THEN e.id END) " +
	"FROM sekali_dead_letter_events e WHERE e.letter_id = sekali_dead_letters.id)"

// rangeKeys limits the key ranges of one statement, whose conditions SQLite nests.
const rangeKeys = 100

// unrecorded begins a WHERE clause for the letters that may have been sent in another version, and have no row.
const unrecorded = " WHERE message_key <> '' AND (sent_key <> '' OR run_id <> '' AND " +
	"(instr(message_key, '" + wire.RedriveMark + "') > 0 OR " + editWasSent + "))" +
	" AND NOT EXISTS (SELECT 1 FROM sekali_letter_identities i WHERE i.letter_id = sekali_dead_letters.id)"

// unrecordedSendings returns the sendings without a row of which some letters may be copies.
func unrecordedSendings(ctx context.Context, l *store.Table, c *dead.Registered, copies []*Family) (all []sending, err error) {
	for some := range slices.Chunk(copies, rangeKeys) {
		var keys, fingerprints, ranges []any
		for _, f := range some {
			prefix := wire.RedrivePrefix(f.Arrival.key)
			keys = append(keys, f.Arrival.key)
			ranges = append(ranges, prefix, prefix+"~")
			fingerprints = append(fingerprints, f.Arrival.prints.Fingerprint, f.Arrival.present.Fingerprint)
		}

		where := unrecorded + " AND consumer_name IN ? AND (fingerprint IN ? OR " + editWasSent + ") AND (message_key IN ?" +
			strings.Repeat(" OR message_key >= ? AND message_key < ?", len(some)) + ")"
		letters, err := l.Page(ctx, store.WithoutMessage, where, append([]any{dead.Names(c.Consumer), fingerprints, keys}, ranges...))
		if err != nil {
			return nil, err
		}
		arrivals, err := arrivalsOf(ctx, l, letters, c)
		if err != nil {
			return nil, err
		}

		for _, one := range letters {
			if a, exists := arrivals[one.ID]; exists {
				s, _ := a.sending(one, dead.StoredOf(one).SentKey)
				all = append(all, s)
			}
		}
	}

	return all, nil
}

// RecordBeforeDelete gives rows to the unrecorded letters among ids.
func RecordBeforeDelete(q *store.Tx, ids []int64) {
	for _, one := range q.Letters(store.WithoutMessage, unrecorded+" AND id IN ?", ids) {
		var envelope, body []byte
		q.One([]any{&envelope, &body}, "SELECT envelope, body FROM sekali_dead_letters WHERE id = ?", one.ID)
		one.Message = dead.Readable(envelope, q.WholeBody(one.ID, envelope, body))
		recordIfChanged(q, one, arrivalOf(q, one, nil), dead.StoredOf(one).SentKey, false)
	}
}
