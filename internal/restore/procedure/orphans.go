package procedure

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
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/redriverow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

const (
	// keptWithin is how long after its claim a message has its receipt.
	keptWithin = 2 * time.Second
	// maxKept limits the hashes of one consumer's keys, 8 bytes each.
	maxKept     = 16 << 20
	maxExamples = 3
)

var errTooManyKept = errors.New("it has handled too many messages since the backup")

// witness is a consumer that may have events which a restored database has forgotten.
type witness struct {
	*reconcile.Comparison

	// sources are the restored databases that publish its topics. If no given database does, guessed is set, and they are
	// all other restored databases.
	sources []*restored
	guessed bool

	// orphans are its events that no database has: they were lost, and have not been published again under their IDs.
	// The map leads from a key to identity.Prints.Value of its claim, which is empty for an event without a claim.
	orphans map[string]string
	// unlisted says why the orphans are not known.
	unlisted error
}

// witnesses returns the consumers of the restored databases' topics, without their orphans.
func (r *recoverer) witnesses(ctx context.Context) (all []*witness, err error) {
	_, sc, err := r.consumers(ctx)
	if err != nil {
		return nil, err
	}

	for _, c := range sc.Comparisons {
		if c.NotCompared != nil {
			continue
		}

		w := &witness{Comparison: c, guessed: true}
		for _, p := range c.Producers {
			publishes, err := p.Publishes(ctx, c.Topics)
			if err != nil {
				return nil, err
			}
			if i := slices.IndexFunc(r.sites, func(d *restored) bool { return d.Name == p.ProducerName }); publishes && i >= 0 {
				w.sources = append(w.sources, r.sites[i])
			}
			w.guessed = w.guessed && !publishes
		}
		if c.ByKey = true; w.guessed {
			w.sources = slices.DeleteFunc(slices.Clone(r.sites), func(d *restored) bool { return d.Name == c.Database })
		}
		if len(w.sources) > 0 {
			all = append(all, w)
		}
	}

	return all, sc.Err()
}

// lostSince returns a time before the first event that a restored database has forgotten, by its own clock.
func (d *restored) lostSince(ctx context.Context) (time.Time, error) {
	from, err := d.store.LastSent(ctx, d.restore.At)
	period, periodErr := d.store.Period(ctx)
	bounds, boundsErr := d.store.Bounds(ctx)
	if err := errors.Join(err, periodErr, boundsErr); err != nil {
		return from, d.failed(err)
	}

	if d.startedEarly && !from.IsZero() { // its last rows are not of the backup
		from = bounds.Oldest
	}
	if period > 0 { // older rows have expired
		from = times.Later(from, bounds.Now.Add(-period))
	}

	return from, nil
}

// findOrphans sets orphans, or unlisted.
func (w *witness) findOrphans(ctx context.Context) (err error) {
	if w.State, err = w.ReadQueue(ctx); err != nil {
		return err
	}

	since, until := w.Now, w.Now // lost events may have waited in the queue for long
	for _, d := range w.sources {
		from, err := d.lostSince(ctx)
		if err != nil {
			return err
		}
		p := w.Producers[slices.IndexFunc(w.Producers, func(p *reconcile.Source) bool { return p.ProducerName == d.Name })]
		if from = times.Later(from.Add(p.Behind), times.Later(w.Cutoff, w.Registered)); from.Before(since) {
			since = from
		}
	}

	if w.orphans, err = w.unclaimed(ctx, since); err != nil {
		return err
	}
	known, err := w.knownKeys(ctx, since)
	if err == nil {
		maps.DeleteFunc(w.orphans, func(key, _ string) bool { return known(key) })
		store := inboxlink.Of(w.Site.Inbox).Store
		err = identity.EachClaim(ctx, store, w.Consumer, since, until, func(key string) bool { return !known(key) },
			func(r inbox.Record) { w.orphans[r.Claim.Key] = string(reconcile.PrintsOf(r).Value()) })
	}
	if errors.Is(err, errTooManyKept) || errors.Is(err, errors.ErrUnsupported) { // Redis lists no claims
		w.orphans, w.unlisted, err = nil, err, nil
	}

	return err
}

// unclaimed returns the events that the consumer has received, and may still handle: dead letters, held messages and
// retries.
func (w *witness) unclaimed(ctx context.Context, since time.Time) (map[string]string, error) {
	keys := make(map[string]string)
	for _, table := range w.Sys.Of(w.Database).Tables() {
		err := table.Accounts(ctx, w.Registration, func(a letter.Account) {
			if a.Kept && a.EventID != "" && !a.Changed.Before(since) {
				keys[cmp.Or(a.Key, a.EventID)] = ""
			}
		})
		if err != nil {
			return nil, table.Unreachable(err)
		}
	}

	stored, err := w.Site.Store.QueuedEvents(ctx, w.Queue) // messages behind a retry have no receipt
	if err != nil {
		return nil, err
	}
	for id := range stored {
		keys[inbox.StoredKey(id)] = ""
	}

	var held []order.Held
	retrying, err := w.Site.Store.Retrying(ctx, w.Names, w.Now.Add(-w.Selection.Grace))
	if err == nil && w.Ordered != nil {
		held, err = w.Site.Order.Held(ctx, order.Filter{Consumer: w.Consumer})
	}
	for _, id := range retrying {
		keys[id] = ""
	}
	for _, h := range held {
		keys[h.Key] = ""
	}

	return keys, err
}

// knownKeys returns a test for the keys and event IDs of all messages that some database has for the consumer, or that
// an operator has accounted for. It leaves out those that were claimed before a time.
func (w *witness) knownKeys(ctx context.Context, since time.Time) (known func(key string) bool, err error) {
	var hashes []uint64
	add := func(keys ...string) {
		for _, key := range slices.Compact(keys) {
			hashes = append(hashes, maphash.String(w.Seed, key))
		}
	}
	visit := func(page []*reconcile.Kept) error {
		for _, m := range page {
			id := inbox.StoredKey(m.EventID())
			delete(w.orphans, id)
			if delete(w.orphans, m.Key); m.State == reconcile.Processed && m.Claimed.Before(since) {
				continue
			}
			if add(m.Key, id); m.Keys != nil && m.Keys.Alias != "" {
				add(m.Keys.Alias)
			}
		}
		if len(hashes) > maxKept {
			return errTooManyKept
		}
		return nil
	}

	if w.Rule == nil { // only receipts have the keys of a func
		if err := backoff.Sleep(ctx, keptWithin); err != nil {
			return nil, err
		}
	}
	for _, p := range w.Producers {
		for _, rows := range p.Rows.Published() { // a relay keeps a row only after it was delivered
			if err := w.walkAll(ctx, *p, rows, visit); err != nil {
				return nil, err
			}
		}
	}
	for _, d := range w.sources {
		add(slices.Clone(d.decided)...)
	}
	slices.Sort(hashes)

	return func(key string) bool {
		_, found := slices.BinarySearch(hashes, maphash.String(w.Seed, key))
		return found || wire.HasRedriveMark(key) || strings.HasPrefix(key, redriverow.OwnKeyMark)
	}, nil
}

// walkAll visits what a producer's table or view has now.
func (w *witness) walkAll(ctx context.Context, p reconcile.Source, rows *recovery.Store, visit func([]*reconcile.Kept) error) error {
	one := *w.Comparison
	p.Rows, one.Producers, one.Since = rows, []*reconcile.Source{&p}, time.Time{}
	if err := p.Refresh(ctx); err != nil {
		return err
	}

	return one.Walk(ctx, one.Start(), one.NeedsBodies(), visit)
}
