package verdict

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// hashDigits is the length of the stored hashes of keys, and of buckets.
const hashDigits = 32

// version is the key and content of a message, as hashes. An edit makes another version of the same event.
type version struct {
	keyHash string
	prints  identity.Prints
}

// hashKey takes a key in stored form. The keys that AsNew makes from it have the same hash.
func hashKey(key string) string { return dead.Digest(wire.TrimRedriveSuffix(key))[:hashDigits] }

// claimedAs returns the version that has made a claim.
func claimedAs(key string, r inbox.Record) version {
	return version{hashKey(key), identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content}}
}

// same reports whether the inbox would take the two for duplicates.
func (v version) same(other version) bool {
	return v.keyHash == other.keyHash && identity.Compare(v.prints, other.prints) == identity.Same
}

// buckets returns the index values under which a same version can be stored. v itself is stored under the first. They
// include the body, because a producer may give one key to all its messages. But under a custom fingerprint, copies
// can have different bodies.
func (v version) buckets() []string {
	if _, custom := v.prints.Body(); custom {
		return []string{v.keyHash, v.bodyBucket()}
	}

	return []string{v.bodyBucket(), v.keyHash}
}

func (v version) bodyBucket() string {
	body, _ := v.prints.Body()
	return dead.Digest(v.keyHash, string(body))[:hashDigits]
}

// Arrival is how a letter came into the table, and what its content is now.
type Arrival struct {
	key         string          // in stored form, without the suffix of AsNew
	prints      identity.Prints // of the original
	present     identity.Prints
	edited      bool
	keyless     bool // it arrived without a key, and an edit has supplied one
	Republished bool // by a handler that ran again after a restore, so it can differ from the processed event
}

func (a Arrival) version() version { return version{hashKey(a.key), a.prints} }

// arrivalOf needs a letter with its body. c is its present consumer, or nil.
func arrivalOf(q *store.Tx, l *dead.Letter, c *dead.Registered) Arrival {
	a := unchanged(l)
	first := &dead.Death{Letter: *l}
	var envelope, body []byte
	if !q.One([]any{&first.Key, &first.Queue, &envelope, &body},
		"SELECT message_key, queue, envelope, body FROM sekali_letter_originals WHERE letter_id = ? ORDER BY id LIMIT 1", l.ID) {
		return a
	}

	first.Message = dead.Readable(envelope, q.WholeBody(l.ID, envelope, body))
	first.ReadPrints()
	if c != nil && (first.Key == "" || first.Queue != l.Queue && !hasKeyOf(first, c)) { // a copy gets its key by the present rule
		first.Key, _ = c.KeyOf(first)
	}

	a.key = wire.TrimRedriveSuffix(cmp.Or(first.Key, l.Key))
	a.edited = true
	a.keyless = first.Key == ""
	a.prints = dead.PrintsOf(&first.Letter)

	return a
}

// hasKeyOf reports whether the key with which a letter died holds for a consumer: the consumer has found that key itself,
// or only its service could find another.
func hasKeyOf(d *dead.Death, c *dead.Registered) bool {
	return c.KeyError != nil || slices.Contains(dead.Names(c.Consumer), dead.ConsumerName(d.Message))
}

// unchanged returns the arrival of a letter that was never edited.
func unchanged(l *dead.Letter) Arrival {
	prints := dead.PrintsOf(l)
	return Arrival{
		key: wire.TrimRedriveSuffix(l.Key), prints: prints, present: prints,
		Republished: dead.Header(l.Message, wire.HeaderRepeated) != "",
	}
}

// arrivalsOf returns the arrivals of a consumer's letters by their IDs. A letter that was deleted meanwhile has none.
func arrivalsOf(ctx context.Context, l *store.Table, letters []*dead.Letter, c *dead.Registered) (map[int64]Arrival, error) {
	if len(letters) == 0 {
		return nil, nil
	}

	var edited []int64
	if err := l.Read(ctx, func(q *store.Tx) { edited = q.Edited(letters) }); err != nil {
		return nil, err
	}

	found := make(map[int64]Arrival, len(letters))
	err := l.EachLoaded(ctx, store.WithBody, letters, func(one *dead.Letter) error {
		if slices.Contains(edited, one.ID) {
			return l.Read(ctx, func(q *store.Tx) { found[one.ID] = arrivalOf(q, one, c) })
		}
		found[one.ID] = unchanged(one)

		return nil
	})

	return found, err
}

// sending says that a letter was sent with another key or content than it arrived with.
type sending struct {
	row       int64 // rises with each sending; 0 if it is not recorded
	letter    int64
	collected time.Time  // tells the letter from a later one with its ID
	state     dead.State // of the letter now; empty if it was deleted

	arrived version
	given   string // the key that the redrive gave it, if any
	claim   string // the key under which it was sent, in stored form
	prints  identity.Prints
}

func (s sending) sent() version { return version{hashKey(s.claim), s.prints} }

func (s sending) key() string { return cmp.Or(s.given, s.claim) }

func (s sending) isOf(l *dead.Letter) bool {
	return s.letter == l.ID && s.collected.Equal(l.CollectedAt)
}

// sending describes the letter as it is sent under a given key, or else under its own. changed is false if a copy of the
// arrival would be a duplicate of it.
func (a Arrival) sending(l *dead.Letter, given string) (s sending, changed bool) {
	s = sending{
		letter: l.ID, collected: l.CollectedAt, state: l.State,
		arrived: a.version(), given: given, prints: a.present, claim: l.Key,
	}
	if given != "" {
		s.claim = inbox.StoredKey(given)
	}

	return s, s.claim != a.key || !s.arrived.same(s.sent())
}
