package positions

import (
	"context"
	"crypto/sha256"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// lookupSize is how many claims one statement reads.
const lookupSize = 500

// record is a record with the evidence that the consumer has about it.
type record struct {
	offsets.Record

	// claimed says that a claim would skip the record.
	claimed bool
	// byOffset says that the idempotency key changes with the offset.
	byOffset bool
}

// finishedAt reports whether a position in the record's own log says that the record is done.
func (r record) finishedAt(p offsets.Position) bool {
	return r.Offset < p.Next || p.Settled.Has(r.Offset, r.Key, r.Stamp)
}

// digest is equal for a record and its mirrored copy. It omits the headers, because a replicator may add some.
type digest [sha256.Size]byte

func (r record) digest() digest {
	return sha256.Sum256(fmt.Appendf(nil, "%d %q %s", r.Time.UnixMilli(), r.Key, []byte(r.Message.Payload)))
}

// partition is one partition's log. Its functions hide I/O and its errors from the counting.
type partition struct {
	offsets.Found

	// records yields the records of a half-open range of offsets, as far as the log has them.
	records func(from, to int64) iter.Seq[record]
	// seek returns the first offset whose timestamp is not before a time, or End.
	seek func(at time.Time) int64
}

// reader opens partitions for one consumer. After its first error, they yield nothing.
type reader struct {
	database system.Database
	consumer string
	// rule is nil if claims cannot be found, or would skip nothing.
	rule inbox.Key
	err  error
}

func (r *reader) open(ctx context.Context, log offsets.Log, topic string, number int32, found offsets.Found) partition {
	p := partition{Found: found}
	p.records = func(from, to int64) iter.Seq[record] {
		at := offsets.Position{Topic: topic, TopicID: found.TopicID, Partition: number, Next: max(from, found.Start)}
		return func(yield func(record) bool) { r.read(ctx, log, at, min(to, found.End), yield) }
	}
	p.seek = func(at time.Time) int64 {
		offset := int64(-1)
		if r.err == nil {
			offset, r.err = log.OffsetAt(ctx, topic, number, at)
		}
		if offset < 0 {
			return found.End
		}

		return min(offset, found.End)
	}

	return p
}

func (r *reader) read(ctx context.Context, log offsets.Log, at offsets.Position, to int64, yield func(record) bool) {
	for r.err == nil && at.Next < to {
		page, next, err := log.Read(ctx, at)
		if err != nil {
			r.err = fmt.Errorf("read partition %d of topic %q at offset %d: %w", at.Partition, at.Topic, at.Next, err)
			return
		}
		at.Next = next

		for part := range slices.Chunk(page, lookupSize) {
			for _, found := range r.withClaims(ctx, part) {
				if r.err != nil || found.Offset >= to || !yield(found) {
					return
				}
			}
		}
	}
}

func (r *reader) withClaims(ctx context.Context, page []offsets.Record) []record {
	all := make([]record, len(page))
	var claims []inbox.Claim
	var keyed []*record
	for i, found := range page {
		all[i].Record = found
		if key := r.keyOf(found.Message); key != "" {
			moved := found.Message.Copy()
			moved.Metadata[wire.RecordOffset] = "-1"
			all[i].byOffset = r.keyOf(moved) != key

			claims = append(claims, inbox.Claim{Consumer: r.consumer, Key: inbox.StoredKey(key)})
			keyed = append(keyed, &all[i])
		}
	}

	answers, err := r.database.Inbox.Lookup(ctx, claims...)
	if err != nil {
		r.err = r.database.Explained(err)
	}
	for i, answer := range answers {
		keyed[i].claimed = answer.Found
	}

	return all
}

// keyOf returns "" if the record's idempotency key is unknown.
func (r *reader) keyOf(msg *message.Message) string {
	if r.rule == nil {
		return ""
	}
	found, _ := letter.ReadKey(r.rule, letter.ViewOf(msg))

	return found.Key
}

// ruleOf returns the key rule by which the consumer skips duplicates, or nil. Only the service can run a func, but the
// keys of tombstones need none.
func ruleOf(c inbox.Consumer) inbox.Key {
	if c.Mode == inbox.Observe {
		return nil
	}
	rule, err := inbox.ParseKey(c.KeyRule)
	if err != nil {
		return inbox.KeyFunc("unknown", func(inbox.Message) (string, error) { return "", inbox.ErrNoKey })
	}

	return rule
}
