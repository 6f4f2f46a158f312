package restore

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// keptWithin is how long after its claim a message is in sekali_sent.
	keptWithin = 2 * time.Second
	// maxKept limits the hashes of one consumer's keys, 8 bytes each. maxOrphans are compared by content, and of those
	// with one body, maxAlike.
	maxKept, maxOrphans, maxAlike = 16 << 20, 100_000, 64
	maxExamples, maxListed        = 3, 1000
)

var errTooManyKept = errors.New("it has handled too many messages since the backup")

// loss is the period whose messages a restored producer has forgotten, by its own clock.
type loss struct {
	*producer

	from, until time.Time
}

// orphans are the claims of one consumer that belong to no kept message: lost events that were not published again. If
// another message has caused such an event in the repeated work, it came again under another ID.
type orphans struct {
	*comparison

	losses    []loss
	count     int
	byContent map[string][]inbox.Record // without those that have a twin

	// Twins are new claims with the content of an orphan. Strangers are the other new claims of repeated work.
	twins, strangers       int
	twinKeys, strangerKeys []string
}

// verifyOrphans looks at each consumer that reads a restored producer in another database.
func (r *recoverer) verifyOrphans(ctx context.Context) error {
	if len(r.sites) == 0 {
		return nil
	}
	sc, err := newScope(ctx, r.System, Selection{})
	if err != nil {
		return err
	}

	began := time.Now()
	for _, c := range sc.comparisons {
		o := &orphans{comparison: c, byContent: make(map[string][]inbox.Record)}
		if err := o.findLosses(ctx, r.sites); err != nil {
			return err
		}
		if len(o.losses) == 0 {
			continue
		}

		err := o.find(ctx, began)
		if err == nil && o.count > 0 {
			err = o.pair(ctx)
		}
		switch {
		case errors.Is(err, errTooManyKept), errors.Is(err, errors.ErrUnsupported): // Redis lists no claims
			r.reportf(Warning, "%s is not checked for events that came again under another ID: %v.", c.Consumer, err)
		case err != nil:
			return fmt.Errorf("%s: %w", c.Consumer, err)
		default:
			o.report(r)
		}
	}

	return nil
}

func (o *orphans) findLosses(ctx context.Context, sites []*restored) error {
	for _, d := range sites {
		i := slices.IndexFunc(o.producers, func(p *producer) bool { return p.name == d.Name })
		if i < 0 || d.Name == o.Database || o.NotCompared != nil {
			continue
		}

		read, err := d.store.SentPage(ctx, recovery.SentFilter{Topics: o.Topics, Limit: 1})
		from, lastErr := d.store.LastSent(ctx, d.restore.At)
		period, periodErr := d.store.Period(ctx)
		if err := errors.Join(err, lastErr, periodErr); err != nil {
			return d.Unreachable(system.PartDatabase, err)
		}
		if len(read) == 0 {
			continue
		}

		// A service that started before the restore was declared has sent rows that are not of the backup.
		if !d.backup.IsZero() && (from.IsZero() && d.backup.Before(d.restore.At) || d.running && d.backup.Before(from)) {
			from = d.backup
		}
		if period > 0 { // older ones have expired
			from = later(from, time.Now().Add(-period))
		}
		o.losses = append(o.losses, loss{o.producers[i], from, d.restore.At})
	}

	return nil
}

// find reads the claims until began, because lost messages may have waited in the queue for long.
func (o *orphans) find(ctx context.Context, began time.Time) (err error) {
	if err := backoff.Sleep(ctx, time.Until(began.Add(keptWithin))); err != nil {
		return err
	}
	waited := time.Since(began)
	if o.state, err = o.readQueue(ctx); err != nil {
		return err
	}
	until := o.now.Add(-waited)
	since := until
	for i, l := range o.losses {
		o.losses[i].producer = o.producers[l.index] // which knows the clocks now
		if from := later(l.from.Add(o.losses[i].behind), o.cutoff); from.Before(since) {
			since = from
		}
	}

	var kept []uint64
	err = o.walk(ctx, o.start(), o.needsBodies(), func(page []*sent) error {
		for _, m := range page {
			if m.fate == processed && m.claimed.Before(since) {
				continue
			}
			if kept = append(kept, maphash.String(o.seed, m.key)); m.keys != nil && m.keys.Alias != "" {
				kept = append(kept, maphash.String(o.seed, m.keys.Alias))
			}
		}
		if len(kept) > maxKept {
			return errTooManyKept
		}
		return nil
	})
	if err != nil {
		return err
	}
	slices.Sort(kept)

	unknown := func(key string) bool {
		_, found := slices.BinarySearch(kept, maphash.String(o.seed, key))
		return !found
	}

	return identity.EachClaim(ctx, o.site.Inbox, o.Consumer, since, until, unknown, func(r inbox.Record) {
		if o.count++; o.count <= maxOrphans {
			content := string(printsOf(r).Value())
			o.byContent[content] = append(o.byContent[content], r)
		}
	})
}

func printsOf(r inbox.Record) identity.Prints {
	return identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content}
}

// pair compares the orphans with the claims that the restored producers have caused since.
func (o *orphans) pair(ctx context.Context) error {
	for _, l := range o.losses {
		one := *o.comparison
		one.producers, one.sel.Since = []*producer{l.producer}, l.from.Add(time.Microsecond)

		err := one.walk(ctx, one.start(), one.needsBodies(), func(page []*sent) error {
			page = slices.DeleteFunc(page, func(m *sent) bool { return !l.claimedAnew(m) })
			claims := make([]inbox.Claim, len(page))
			for i, m := range page {
				claims[i] = inbox.Claim{Consumer: o.Consumer, Key: m.key}
			}

			records, err := o.site.Inbox.Lookup(ctx, claims...)
			for i, r := range records {
				o.match(r, page[i].first().Before(l.until))
			}
			return err
		})
		if err != nil {
			return err
		}
	}

	return nil
}

// claimedAnew is false for a duplicate of what the lost database had sent.
func (l loss) claimedAnew(m *sent) bool {
	earliest := l.until.Add(l.behind)
	if m.At.Before(l.until) { // its service started early
		earliest = m.at.Add(-keptWithin)
	}

	return m.fate == processed && !m.claimed.Before(earliest)
}

func (o *orphans) match(r inbox.Record, repeatedWork bool) {
	content := string(printsOf(r).Value())
	alike := o.byContent[content]
	i := slices.IndexFunc(alike[:min(len(alike), maxAlike)], func(orphan inbox.Record) bool {
		return identity.Compare(printsOf(orphan), printsOf(r)) == identity.Same
	})

	switch {
	case i >= 0:
		if o.twins++; o.twins <= maxExamples {
			o.twinKeys = append(o.twinKeys, shell.Word(alike[i].Claim.Key)+" and "+shell.Word(r.Claim.Key))
		}
		alike[i] = alike[0]
		o.byContent[content] = alike[1:]
	case repeatedWork:
		if o.strangers++; o.strangers <= maxExamples {
			o.strangerKeys = append(o.strangerKeys, shell.Word(r.Claim.Key))
		}
	}
}

func (o *orphans) report(r *recoverer) {
	fix := advice.Textf("See them with %s, and repair what was doubled. If several messages can cause one event, "+
		"give its topic an EventID. Another key than in the lost period changes the IDs, too, as after an edit, "+
		"--as-new or a new rule.", advice.Explain.With("KEY"))

	var names, keys []string
	for _, l := range o.losses {
		names = append(names, l.name)
	}
	for _, alike := range o.byContent {
		for _, orphan := range alike {
			keys = append(keys, shell.Word(orphan.Claim.Key))
		}
	}
	slices.Sort(keys)
	from, examples := strings.Join(names, ", "), strings.Join(keys[:min(len(keys), maxExamples)], ", ")

	if o.twins > 0 {
		r.reportf(Left, "%s: %s took effect twice, because %s has published the same content again under another ID, such as %s. %s",
			o.Consumer, advice.Plural(o.twins, "event"), from, strings.Join(o.twinKeys, "; "), fix)
	}
	switch left := o.count - o.twins; {
	case left > 0 && o.strangers > 0:
		r.reportf(Left, "%s: up to %s possibly took effect twice. It has %d that %s has not published again, such as %s, "+
			"and %d new from the repeated work, with other content, such as %s. %s", o.Consumer,
			advice.Plural(min(left, o.strangers), "event"), left, from, examples, o.strangers, strings.Join(o.strangerKeys, ", "), fix)
	case left > 0:
		r.reportf(Warning, "%s has handled %s that %s does not know of. Their cause was lost, as an HTTP request "+
			"or a job is, or a handler has decided otherwise, or another producer sent them. Their keys (up to %d): %s",
			o.Consumer, advice.Plural(left, "event"), from, maxListed, strings.Join(keys[:min(len(keys), maxListed)], ", "))
	}
}
