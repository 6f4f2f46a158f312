package restore

import (
	"context"
	"errors"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
)

// ErrNotKept means that no database has the tables of KeepSent.
var ErrNotKept = errors.New("no given database keeps sent messages")

// maxRemembered limits the memory in which copies of one event are recognised.
const maxRemembered = 500_000

// Reconcile compares what was sent with what the chosen consumers have. each gets the missing messages, and may be nil.
func Reconcile(ctx context.Context, s *system.System, sel Selection, each func(Missing) error) (Reconciliation, error) {
	sc, err := newScope(ctx, s, sel)
	if err != nil {
		return Reconciliation{}, err
	}

	var unseen []string
	whole := sel.Newest == 0 // a sample promises nothing about other messages
	if whole {
		unseen = sc.keepingNothing(ctx)
	}

	var r Reconciliation
	var stopped error // by each
	for _, c := range sc.comparisons {
		err := c.run(ctx, func(m *sent) error {
			if each != nil && m.fate == missing && !m.repeated {
				stopped = each(Missing{c.Database, c.Consumer, m.from.name, m.Topic, m.eventID(), m.key, m.At})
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
			sc.failed(c, err)
		}
		r.Consumers = append(r.Consumers, c.Compared)
	}
	r.Producers = sc.producerReports(ctx)
	r.Unknown = sc.allUnknown()

	return r, nil
}

// run compares in two passes. The first finds out how far the consumer has come. The second begins at the first message
// that was not accounted for, looks again, and gives each such message to visit.
func (c *comparison) run(ctx context.Context, visit func(*sent) error) error {
	if c.NotCompared != nil {
		return nil
	}

	if c.sel.Newest > 0 {
		if done, err := c.allAccounted(ctx); done || err != nil {
			return err
		}
	}

	q, err := c.readQueue(ctx)
	if err != nil {
		return err
	}
	c.state = q
	latest, err := c.survey(ctx, q)
	if err != nil {
		return err
	}
	c.noteTopics()
	if c.rest == nil {
		return nil
	}

	if err := q.decide(ctx); err != nil {
		return err
	}
	err = c.walk(ctx, c.rest, c.needsBodies(), func(page []*sent) error {
		for _, m := range page {
			if !m.fate.accounted() {
				last, known := latest[c.hash(m)]
				m.repeated = known && last != m.row()
				q.judge(m, !m.repeated)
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
func (c *comparison) allAccounted(ctx context.Context) (bool, error) {
	trial := *c
	if _, err := trial.survey(ctx, &queueState{comparison: &trial, postponed: make(map[place]bool)}); err != nil {
		return false, err
	}
	if trial.rest != nil || trial.earlier > 0 { // the clocks are not compared yet, so earlier may be wrong
		return false, nil
	}

	*c = trial
	c.noteTopics()

	return true, nil
}

// survey is the first pass. It counts the messages before c.rest, and returns the last copy of each of the others.
func (c *comparison) survey(ctx context.Context, q *queueState) (latest map[uint64]row, err error) {
	latest, at := make(map[uint64]row), c.start()
	err = c.walk(ctx, at.clone(), c.needsBodies(), func(page []*sent) error {
		for _, m := range page {
			c.seen[m.Topic] = true
			if c.predates(m) {
				at[m.from] = m.ID
				continue
			}

			q.observe(m)
			switch hash := c.hash(m); {
			case m.fate.accounted() && c.rest == nil:
				at[m.from] = m.ID
				c.count(m)
			case !m.fate.accounted():
				if c.rest = at; len(latest) < maxRemembered || latest[hash] != (row{}) {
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
func (c *comparison) predates(m *sent) bool {
	switch {
	case c.begun:
	case !m.at.Before(c.registered):
		c.begun = true
	case m.fate == processed && m.claimed.Before(c.registered.Add(DefaultGrace)):
		c.begun, c.Since = true, m.at
	case !m.fate.accounted():
		c.earlier++
	}

	return !c.begun
}

func (c *comparison) hash(m *sent) uint64 {
	return maphash.Comparable(c.seed, [2]string{m.Topic, m.eventID()})
}

func (c *comparison) count(m *sent) {
	if m.repeated {
		return
	}

	t := &c.Tally
	t.Sent++
	counters := [...]*int64{
		processed: &t.Processed, dead: &t.Dead, held: &t.Held, skipped: &t.Skipped, expired: &t.Expired, split: &t.Split,
		purged: &t.Purged, retrying: &t.Retrying, queued: &t.Queued, missing: &t.Missing,
	}
	*counters[m.fate]++

	if m.fate == missing {
		if c.LastMissing = m.At; c.FirstMissing.IsZero() {
			c.FirstMissing = m.At
		}
	}
}

// conclude explains the numbers.
func (c *comparison) conclude(q *queueState) {
	if c.Unnamed = q.unnamed(); c.Queued > 0 {
		c.WhyQueued = q.reason()
	}
	if c.Missing+c.Unnamed > 0 {
		c.Fix = c.command(c.sel.Since).Why().Advice()
	}
	switch {
	case c.Missing == 0 || !q.unattended() || q.unseen() == 0 || !q.canPeek():
	case q.peeked == 0:
		c.notef("the count is exact, but after a crash the list may not be: check with %s",
			advice.Reconcile.With(c.Consumer).Flag("--peek", "1000"))
	default:
		c.notef("%d of %s were read: the list is exact unless more were prefetched", q.peeked, advice.Plural(q.depth.Waiting, "queued message"))
	}
	if c.Purged > 0 {
		c.notef("%s may have been processed, because %s", advice.Plural(c.Purged, "message"), c.whyCutoff())
	}
}

// noteTopics says what the first pass has not found, or has left out.
func (c *comparison) noteTopics() {
	for _, topic := range c.Topics {
		switch elsewhere := c.elsewhere[topic]; {
		case elsewhere != nil:
			c.notef("%s has sent %q to another broker than %q, which is left out: if the consumer has moved, see %s",
				elsewhere.name, topic, c.broker, advice.Reconcile.With(c.Consumer).Flag("--from=", elsewhere.name))
		case !c.seen[topic] && c.sel.Newest == 0:
			c.notef("no given database has sent %q in this period: if it had messages, give its producer's database, "+
				"and set KeepSent there; for a pattern, name the topics with --topic", topic)
		}
	}

	if c.earlier > 0 {
		oldest := slices.MinFunc(c.producers, func(a, b *producer) int { return a.oldest().Compare(b.oldest()) })
		c.notef("%s sent before its first registration, and left out: if it needs them, %s",
			advice.Plural(c.earlier, "message"), c.command(oldest.Oldest.Truncate(time.Second)).Why())
	}
}

func (c *comparison) notef(format string, args ...any) {
	c.Notes = append(c.Notes, advice.Textf(format, args...))
}
