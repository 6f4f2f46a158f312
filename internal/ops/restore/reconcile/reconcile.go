package reconcile

import (
	"context"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// ErrNotKept means that no database shows a sign of KeepSent.
var ErrNotKept = errors.New("no given database keeps sent messages")

// maxRemembered limits the memory in which copies of one event are recognised.
const maxRemembered = 500_000

// Run compares what was sent with what the chosen consumers have. each gets the missing messages, and may be nil.
func Run(ctx context.Context, s *system.System, sel Selection, each func(MissingMessage) error) (Reconciliation, error) {
	sc, err := Open(ctx, s, sel)
	if err != nil {
		return Reconciliation{}, err
	}

	var unseen []string
	whole := sel.Newest == 0 // a sample promises nothing about other messages
	if whole {
		unseen = sc.KeepingNothing(ctx)
	}

	var r Reconciliation
	var stopped error // by each
	for _, c := range sc.Comparisons {
		err := c.Compare(ctx, func(m *Kept) error {
			if each != nil && m.State == Missing && !m.repeated {
				stopped = each(MissingMessage{c.Database, c.Consumer, m.from.name, m.Topic, m.EventID(), m.Key, m.At})
			}
			return stopped
		})
		if err == nil && whole && c.NotCompared == nil {
			err = c.noteUnkept(ctx, unseen)
		}
		if stopped != nil || ctx.Err() != nil {
			return r, errors.Join(stopped, context.Cause(ctx))
		}
		if err != nil {
			sc.Fail(c, err)
		}
		r.Consumers = append(r.Consumers, c.Compared)
	}
	r.Producers = sc.Producers(ctx)
	r.Unknown = sc.AllUnknown()
	r.AllRetired = sc.AllRetired()

	return r, nil
}

// Compare compares in two passes. The first finds out how far the consumer has come. The second begins at the first message
// that was not accounted for, looks again, and gives each such message to visit.
func (c *Comparison) Compare(ctx context.Context, visit func(*Kept) error) error {
	if c.NotCompared != nil {
		return nil
	}

	if c.Selection.Newest > 0 {
		if done, err := c.allAccounted(ctx); done || err != nil {
			return err
		}
	}

	latest, err := c.surveyProven(ctx)
	if err != nil {
		return err
	}
	q := c.state
	c.noteTopics()
	c.noteUnproven()
	if c.rest == nil {
		return nil
	}

	if err := q.decide(ctx); err != nil {
		return err
	}
	err = c.walk(ctx, c.rest, c.needsBodies(), func(page []*Kept) error {
		for _, m := range page {
			if !m.State.Accounted() {
				last, known := latest[c.hash(m)]
				m.repeated = known && last != m.row()
				q.classify(m, !m.repeated)
				if err := visit(m); err != nil {
					return err
				}
			}
			c.count(m)
		}
		return nil
	})
	c.conclude(q)

	return err
}

// allAccounted tries the first pass without the broker's counts, which take most of a sample's time. It changes c only
// if every message is accounted for.
func (c *Comparison) allAccounted(ctx context.Context) (bool, error) {
	trial := *c
	if _, err := trial.survey(ctx, &queueState{Comparison: &trial, postponed: make(map[place]bool)}); err != nil {
		return false, err
	}
	if trial.rest != nil || trial.Earlier > 0 { // the clocks are not compared yet, so earlier may be wrong
		return false, nil
	}

	*c = trial
	c.noteTopics()

	return true, nil
}

// surveyProven reads the queue and makes the first pass. If that finds unproven sources, it begins again without them.
func (c *Comparison) surveyProven(ctx context.Context) (latest map[uint64]row, err error) {
	before := *c
	if c.state, err = c.readQueue(ctx); err != nil {
		return nil, err
	}
	latest, err = c.survey(ctx, c.state)
	if err != nil || c.rest == nil || len(c.Unproven) > 0 {
		return latest, err
	}

	unproven, err := c.findUnproven(ctx)
	if err != nil || len(unproven) == 0 {
		return latest, err
	}
	*c = before
	c.Unproven = unproven

	return c.surveyProven(ctx)
}

// survey is the first pass. It counts the messages before c.rest, and returns the last copy of each of the others.
func (c *Comparison) survey(ctx context.Context, q *queueState) (latest map[uint64]row, err error) {
	latest = make(map[uint64]row)
	c.evidence = newEvidence()
	defer func() { c.evidence.events = nil }() // only the counts are needed afterwards

	at := c.start()
	err = c.walk(ctx, at.clone(), c.needsBodies(), func(page []*Kept) error {
		for _, m := range page {
			c.seen[m.Topic] = true
			if c.predates(m) {
				at[m.from] = m.ID
				continue
			}

			c.evidence.add(c, m)
			q.observe(m)
			switch hash := c.hash(m); {
			case m.State.Accounted() && c.rest == nil:
				at[m.from] = m.ID
				c.count(m)
			case !m.State.Accounted():
				c.rest = at
				if len(latest) < maxRemembered || latest[hash] != (row{}) {
					latest[hash] = m.row()
				}
			}
		}
		return nil
	})

	return latest, err
}

// predates reports whether a message lies before the default period of a consumer that has purged nothing. That begins
// with its first registration, or earlier if it found messages in its queue then.
func (c *Comparison) predates(m *Kept) bool {
	switch {
	case c.begun:
	case !m.LocalAt.Before(c.Registered):
		c.begun = true
	case m.State == Processed && m.claimed.Before(c.Registered.Add(DefaultGrace)):
		c.begun = true
		c.Since = m.LocalAt
	case !m.State.Accounted():
		c.Earlier++
	}

	return !c.begun
}

func (c *Comparison) hash(m *Kept) uint64 {
	return maphash.Comparable(c.seed, [2]string{m.Topic, m.EventID()})
}

func (c *Comparison) count(m *Kept) {
	if m.repeated {
		return
	}

	t := &c.Tally
	t.Sent++
	counters := [...]*int64{
		Processed: &t.Processed, Dead: &t.Dead, Held: &t.Held, Skipped: &t.Skipped, Expired: &t.Expired, Split: &t.Split,
		Purged: &t.Purged, Retrying: &t.Retrying, Queued: &t.Queued, Missing: &t.Missing,
	}
	*counters[m.State]++

	if m.State == Missing {
		c.LastMissing = m.At
		if c.FirstMissing.IsZero() {
			c.FirstMissing = m.At
		}
	}
}

// conclude explains the numbers.
func (c *Comparison) conclude(q *queueState) {
	c.Unnamed = q.unnamed()
	if c.Queued > 0 {
		c.WhyQueued = q.reason()
	}
	if c.Missing+c.Unnamed > 0 {
		c.Fix = c.ReplayCommand(c.Selection.Since).Why().Advice()
	}
	switch {
	case c.Missing == 0 || !q.unattended() || q.unseen() == 0 || c.Traits.Log:
	case !q.canPeek():
		c.Notef("the count is exact, but after a crash the list may not be, and --peek would reorder the queue's lanes: " +
			"start the consumer, and compare again")
	case q.peeked == 0:
		c.Notef("the count is exact, but after a crash the list may not be: check with %s",
			advice.Reconcile.With(c.Consumer).Flag("--peek", "1000"))
	default:
		c.Notef("%d of %s were read: the list is exact unless more were prefetched", q.peeked, advice.Plural(q.depth.Waiting, "queued message"))
	}
	if c.Purged > 0 {
		c.Notef("%s may have been processed, because %s", advice.Plural(c.Purged, "message"), c.WhyCutoff())
	}
}

// noteTopics says what the first pass has not found, or has left out.
func (c *Comparison) noteTopics() {
	for _, topic := range c.Topics {
		matches := func(sent string) bool { return wire.MayRead(topic, sent) }
		elsewhere := slices.Sorted(maps.Keys(c.elsewhere))
		if i := slices.IndexFunc(elsewhere, matches); i >= 0 {
			producer := c.elsewhere[elsewhere[i]].name
			c.Notef("%s has sent %q to another broker than %q, which is left out: if the consumer has moved, see %s",
				producer, elsewhere[i], c.Broker, advice.Reconcile.With(c.Consumer).Flag("--from=", producer))
			continue
		}

		if c.Selection.Newest == 0 && !slices.ContainsFunc(slices.Collect(maps.Keys(c.seen)), matches) {
			c.Notef("no given database has sent %q in this period: if it had messages, give its producer's database, "+
				"and set KeepSent there", topic)
		}
	}

	if c.Earlier > 0 {
		oldest := slices.MinFunc(c.producers, func(a, b *producer) int { return a.oldest().Compare(b.oldest()) })
		c.Notef("%s sent before its first registration, and left out: if it needs them, %s",
			advice.Plural(c.Earlier, "message"), c.ReplayCommand(oldest.Oldest.Truncate(time.Second)).Why())
	}
}

// Notef adds to Notes.
func (c *Comparison) Notef(format string, args ...any) {
	c.Notes = append(c.Notes, advice.Textf(format, args...))
}
