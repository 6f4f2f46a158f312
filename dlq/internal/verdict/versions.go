package verdict

import (
	"bytes"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// PastVersion is a letter as it was before one of its edits.
type PastVersion struct {
	key    string // in stored form; empty if it had none
	queue  string
	prints identity.Prints
	// consumer is the name that the consumer of this queue wrote into the message. It is empty if the broker made the
	// letter, or if the letter came to this queue by an edit.
	consumer string
	// poisoning is set if the queue is a topic, which the consumers of other handlers may read, too.
	poisoning dead.Poisoning
}

// PastVersions returns a version for each edit of a letter, the oldest first.
func PastVersions(q *store.Tx, l *dead.Letter) (all []PastVersion) {
	// An edit of the body leaves the header with the fingerprint as it is. So that header describes only the body with
	// which it appears first.
	describedBody := make(map[string][]byte)

	for _, id := range q.SelectIDs("SELECT id FROM sekali_letter_originals WHERE letter_id = ? ORDER BY id", l.ID) {
		past := &dead.Death{Letter: *l}
		var envelope, body []byte
		q.One([]any{&past.Key, &past.Queue, &envelope, &body},
			"SELECT message_key, queue, envelope, body FROM sekali_letter_originals WHERE id = ?", id)
		past.Message = dead.Readable(envelope, q.WholeBody(l.ID, envelope, body))
		past.ReadPrints()

		written := dead.Header(past.Message, wire.HeaderFingerprint)
		if described, seen := describedBody[written]; !seen {
			describedBody[written] = dead.StoredOf(&past.Letter).BodyPrint
		} else if !bytes.Equal(described, dead.StoredOf(&past.Letter).BodyPrint) {
			past.Fingerprint = dead.StoredOf(&past.Letter).BodyPrint
		}

		v := PastVersion{key: past.Key, queue: past.Queue, prints: dead.PrintsOf(&past.Letter), poisoning: dead.PoisoningAt(past.Message, past.Queue)}
		v.prints.Content = identity.AppendRoute(v.prints.Content, dead.RouteView{Letter: &past.Letter})
		if len(all) == 0 || dead.Header(past.Message, wire.HeaderQueue) == past.Queue {
			v.consumer = dead.ConsumerName(past.Message)
		}
		all = append(all, v)
	}

	return all
}

// belongedTo reports whether this version of a letter was for a consumer, which may have been renamed since.
func (v PastVersion) belongedTo(c *dead.Registered, l *dead.Letter) bool {
	if v.consumer != "" {
		return slices.Contains(dead.Names(c.Consumer), v.consumer)
	}

	return !v.poisoning.Excludes(c.Consumer) && dead.QueueAmong(v.of(l), []dead.Registered{*c}) == c.Queue
}

// of returns a letter with the queue of this version. Its virtual host at that time is not recorded.
func (v PastVersion) of(l *dead.Letter) *dead.Letter {
	past := *l
	past.Queue = v.queue

	return &past
}

// LastKeyAt returns the key that a letter had when it last belonged to a consumer, or "".
func LastKeyAt(c *dead.Registered, l *dead.Letter, past []PastVersion) string {
	for _, v := range slices.Backward(past) {
		if v.key != "" && v.belongedTo(c, l) {
			return v.key
		}
	}

	return ""
}

// compare compares the content of this version with the content that a claim has recorded.
func (v PastVersion) compare(r inbox.Record) (same, unknown bool) {
	result := identity.Compare(identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content}, v.prints)

	return result == identity.Same, len(r.Fingerprint) == 0 || result == identity.NotCompared
}
