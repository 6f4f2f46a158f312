package reconcile

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/redriverow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// receiptWithin is how long after its claim a message has its receipt.
	receiptWithin = 2 * time.Second
	// maxKnownKeys limits the hashes of one consumer's keys, 8 bytes each.
	maxKnownKeys = 16 << 20
)

var errTooManyKeys = errors.New("it has handled too many messages since the backup")

// Lost lists the events that a consumer has received, and that no given database has. A restore has removed them from
// their producer, which has not published them again under the same IDs.
type Lost struct {
	// Events maps the key of each event to the hash of its content. The hash is empty for an event without a claim: a
	// dead letter, a held message or a retry.
	Events map[string]string
	// Processed has the keys of the events that have a claim.
	Processed []string
	// LastProcessed is the time of the newest of those claims.
	LastProcessed time.Time
	// Unlisted says why the consumer's claims cannot be listed. If it is set, Events is empty, and proves nothing.
	Unlisted error
}

// FindLost returns the consumer's lost events. Call it after ReadQueue.
//
// lostSince maps each restored producer to a time, by its own clock, before the first event that it has forgotten.
// decided are the keys that an operator has accounted for.
func (c *Comparison) FindLost(ctx context.Context, lostSince map[string]time.Time, decided []string) (Lost, error) {
	since := c.now
	oldestClaim := times.Later(c.Cutoff, c.Registered)
	for _, p := range c.producers {
		if from, restored := lostSince[p.name]; restored {
			since = times.Earlier(since, times.Later(from.Add(p.behind), oldestClaim))
		}
	}

	events, err := c.unclaimedEvents(ctx, since)
	if err != nil {
		return Lost{}, err
	}

	lost := Lost{Events: events}
	known, err := c.knownKeys(ctx, since, decided, events)
	if err == nil {
		maps.DeleteFunc(events, func(key, _ string) bool { return known(key) })

		// The period ends now, and not at the restore, because lost events may have waited in the queue for long.
		unknown := func(key string) bool { return !known(key) }
		add := func(r inbox.Record) {
			events[r.Claim.Key] = string(printsOf(r).Value())
			lost.Processed = append(lost.Processed, r.Claim.Key)
			lost.LastProcessed = times.Later(lost.LastProcessed, r.ProcessedAt)
		}
		err = identity.EachClaim(ctx, inboxlink.Of(c.Site.Inbox).Store, c.Consumer, since, c.now, unknown, add)
	}
	if errors.Is(err, errTooManyKeys) || errors.Is(err, errors.ErrUnsupported) { // Redis lists no claims
		return Lost{Unlisted: err}, nil
	}

	return lost, err
}

// MayPrecede reports whether some version of a message can have been delivered before a time of the consumer's clock.
func (m *Kept) MayPrecede(t time.Time) bool { return m.FirstTime().Add(-maxSkew).Before(t) }

// ProcessedBefore reports whether the message has a claim that is older than a time.
func (m *Kept) ProcessedBefore(t time.Time) bool { return m.State == Processed && m.claimed.Before(t) }

// TypeOf returns the type that a message's headers name, or "".
func (c *Comparison) TypeOf(m *Kept) string { return identity.TypeOf(c.view(m)) }

// unclaimedEvents returns the events that the consumer has received, and may still handle, in the form of Lost.Events.
func (c *Comparison) unclaimedEvents(ctx context.Context, since time.Time) (map[string]string, error) {
	events := make(map[string]string)
	for _, table := range c.system.Of(c.Database).Tables() {
		err := table.Accounts(ctx, c.Registration, func(a letter.Account) {
			if a.Kept && a.EventID != "" && !a.Changed.Before(since) {
				events[cmp.Or(a.Key, a.EventID)] = ""
			}
		})
		if err != nil {
			return nil, table.Unreachable(err)
		}
	}

	stored, err := c.Site.Store.QueuedEvents(ctx, c.Queue) // messages behind a retry have no receipt
	if err != nil {
		return nil, err
	}
	for id := range stored {
		events[inbox.StoredKey(id)] = ""
	}

	retrying, err := c.Site.Store.Retrying(ctx, c.Names, c.now.Add(-c.Selection.Grace))
	if err != nil {
		return nil, err
	}
	for _, id := range retrying {
		events[id] = ""
	}

	if c.Ordered == nil {
		return events, nil
	}
	held, err := private.Of(c.Site.Order).Held(ctx, orderview.Filter{Consumer: c.Consumer})
	for _, h := range held {
		events[h.Key] = ""
	}

	return events, err
}

// knownKeys returns a test for the decided keys, and for the keys and event IDs of all messages that some database has
// for the consumer. To save memory, the test leaves out the messages that were claimed before since. So knownKeys itself
// deletes each message that it sees from unclaimed.
func (c *Comparison) knownKeys(
	ctx context.Context, since time.Time, decided []string, unclaimed map[string]string,
) (known func(key string) bool, err error) {
	var hashes []uint64
	add := func(keys ...string) {
		for _, key := range slices.Compact(keys) {
			hashes = append(hashes, maphash.String(c.seed, key))
		}
	}
	visit := func(page []*Kept) error {
		for _, m := range page {
			id := inbox.StoredKey(m.EventID())
			delete(unclaimed, id)
			delete(unclaimed, m.Key)
			if m.ProcessedBefore(since) {
				continue
			}

			add(m.Key, id)
			if m.keys != nil && m.keys.Alias != "" {
				add(m.keys.Alias)
			}
		}
		if len(hashes) > maxKnownKeys {
			return errTooManyKeys
		}
		return nil
	}

	if c.rule == nil { // only receipts have the keys of a func
		if err := backoff.Sleep(ctx, receiptWithin); err != nil {
			return nil, err
		}
	}
	for _, p := range c.producers {
		for _, rows := range p.rows.Published() { // a relay keeps a row only after it was delivered
			if err := c.walkView(ctx, *p, rows, visit); err != nil {
				return nil, err
			}
		}
	}
	add(slices.Clone(decided)...)
	slices.Sort(hashes)

	has := func(key string) bool {
		_, found := slices.BinarySearch(hashes, maphash.String(c.seed, key))
		return found
	}

	return func(key string) bool {
		found := has(key) || has(wire.HashKey(key)) // an erase leaves only the hash of a decided key
		return found || wire.HasRedriveMark(key) || strings.HasPrefix(key, redriverow.OwnKeyMark)
	}, nil
}

// walkView visits a producer's messages in rows, such as its withheld events, whatever the comparison's Since.
func (c *Comparison) walkView(ctx context.Context, p producer, rows *recovery.Store, visit func([]*Kept) error) error {
	p.rows = rows
	if err := p.refresh(ctx); err != nil {
		return err
	}

	one := *c
	one.producers = []*producer{&p}
	one.Since = time.Time{}

	return one.walk(ctx, one.start(), one.needsBodies(), visit)
}
