package dlq

import (
	"bytes"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// pastVersion is a letter as it was before one of its edits.
type pastVersion struct {
	key    string // in stored form; empty if it had none
	queue  string
	prints identity.Prints
	// consumer is the name that the consumer of this queue wrote into the message. It is empty if the broker made the
	// letter, or if the letter came to this queue by an edit.
	consumer string
	// poisoning is set if the queue is a topic, which the consumers of other handlers may read, too.
	poisoning poisoning
}

// pastVersions returns a version for each edit of a letter, the oldest first.
func (q *tx) pastVersions(l *Letter) (all []pastVersion) {
	// An edit of the body leaves the header with the fingerprint as it is. So that header describes only the body with
	// which it appears first.
	describedBody := make(map[string][]byte)

	for _, id := range q.selectIDs("SELECT id FROM sekali_letter_originals WHERE letter_id = ? ORDER BY id", l.ID) {
		past := &death{Letter: *l}
		var envelope, body []byte
		q.One([]any{&past.Key, &past.Queue, &envelope, &body},
			"SELECT message_key, queue, envelope, body FROM sekali_letter_originals WHERE id = ?", id)
		past.Message = readable(envelope, q.wholeBody(l.ID, envelope, body))
		past.readPrints()

		written := past.Message.header(wire.HeaderFingerprint)
		if described, seen := describedBody[written]; !seen {
			describedBody[written] = past.bodyPrint
		} else if !bytes.Equal(described, past.bodyPrint) {
			past.Fingerprint = past.bodyPrint
		}

		v := pastVersion{key: past.Key, queue: past.Queue, prints: past.prints(), poisoning: past.Message.poisoningAt(past.Queue)}
		v.prints.Content = identity.AppendRoute(v.prints.Content, routeView{&past.Letter})
		if len(all) == 0 || past.Message.header(wire.HeaderQueue) == past.Queue {
			v.consumer = past.Message.consumerName()
		}
		all = append(all, v)
	}

	return all
}

// consumerName returns the name that a consumer wrote into the message together with its failure, or "".
func (m *Message) consumerName() string {
	if m.header(wire.HeaderReason) == "" {
		return ""
	}

	return m.header(wire.HeaderConsumer)
}

// belongedTo reports whether this version of a letter was for a consumer, which may have been renamed since.
func (v pastVersion) belongedTo(c *registered, l *Letter) bool {
	if v.consumer != "" {
		return slices.Contains(names(c.Consumer), v.consumer)
	}

	return !v.poisoning.excludes(c.Consumer) && v.of(l).queueAmong([]registered{*c}) == c.Queue
}

// of returns a letter with the queue of this version. Its virtual host at that time is not recorded.
func (v pastVersion) of(l *Letter) *Letter {
	past := *l
	past.Queue = v.queue

	return &past
}

// lastKeyAt returns the key that a letter had when it last belonged to a consumer, or "".
func lastKeyAt(c *registered, l *Letter, past []pastVersion) string {
	for _, v := range slices.Backward(past) {
		if v.key != "" && v.belongedTo(c, l) {
			return v.key
		}
	}

	return ""
}

// compare compares the content of this version with the content that a claim has recorded.
func (v pastVersion) compare(r inbox.Record) (same, unknown bool) {
	result := identity.Compare(identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content}, v.prints)

	return result == identity.Same, len(r.Fingerprint) == 0 || result == identity.NotCompared
}
