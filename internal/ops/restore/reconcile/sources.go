package reconcile

// A Watermill application does not say which brokers its publishers and subscribers use. So one topic name can mean
// several topics, as when a handler forwards "orders" from RabbitMQ to Kafka. A consumer is known to read a source once
// it has received a message that no other source has sent.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Source is what a database has sent to a topic through one publisher. Only a Watermill application names its publishers.
type Source struct{ Producer, Publisher, Topic string }

func sourceOf(producer string, m recovery.Sent) Source {
	return Source{Producer: producer, Publisher: m.Message.Metadata[wire.HeaderSendPublisher], Topic: m.Topic}
}

// From returns the entry of Selection.From that selects the source.
func (s Source) From() string { return s.Producer + "/" + s.Publisher }

func (s Source) String() string {
	if s.Publisher == "" {
		return fmt.Sprintf("%q from %s", s.Topic, s.Producer)
	}

	return fmt.Sprintf("%q from publisher %q of %s", s.Topic, s.Publisher, s.Producer)
}

// namesDatabase reports whether an entry of Selection.From is a database, or one of its publishers.
func namesDatabase(from, database string) bool {
	return from == database || strings.HasPrefix(from, database+"/")
}

func (sel Selection) takesDatabase(name string) bool {
	return len(sel.From) == 0 || slices.ContainsFunc(sel.From, func(from string) bool { return namesDatabase(from, name) })
}

func (sel Selection) takesSource(s Source) bool {
	return len(sel.From) == 0 || slices.Contains(sel.From, s.Producer) || slices.Contains(sel.From, s.From())
}

// hidesRoute reports whether the name of a producer's broker leaves open if its messages reach the consumer.
func (c *Comparison) hidesRoute(broker string) bool {
	return c.Traits.OpaquePubSubs || traits.Presume(broker).OpaquePubSubs
}

// evidence counts, for each source, the events that it alone has sent.
type evidence struct {
	sources []Source // in the order of their first messages
	counts  map[outcome]int
	events  map[uint64]outcome // the zero outcome marks an event of several sources
}

// outcome says whether the consumer has got an event of a source.
type outcome struct {
	source   Source
	received bool
}

func newEvidence() *evidence {
	return &evidence{counts: make(map[outcome]int), events: make(map[uint64]outcome)}
}

func (e *evidence) add(c *Comparison, m *Kept) {
	source := sourceOf(m.from.name, m.Sent)
	if !slices.Contains(e.sources, source) {
		e.sources = append(e.sources, source)
	}
	if !c.needsProof(m.Sent) {
		if m.Message.Metadata[wire.HeaderSendExchange] != "" { // it vouches for the source's events that lack the header
			e.counts[outcome{source: source, received: true}]++
		}
		return
	}
	if m.State == Expired {
		return
	}

	hash := c.hash(m)
	first, seen := e.events[hash]
	switch {
	case !seen:
		found := outcome{source: source, received: m.State.Accounted() || m.State == Retrying}
		e.counts[found]++
		if len(e.events) < maxRemembered {
			e.events[hash] = found
		}
	case first.source != source:
		e.counts[first]--
		e.events[hash] = outcome{}
	}
}

func (e *evidence) proves(s Source) bool { return e.counts[outcome{source: s, received: true}] > 0 }
func (e *evidence) lacks(s Source) bool  { return e.counts[outcome{source: s}] > 0 }

// hasRival reports whether another source has sent to the same topic.
func (e *evidence) hasRival(s Source) bool {
	return slices.ContainsFunc(e.sources, func(other Source) bool { return other != s && other.Topic == s.Topic })
}

// findUnproven returns the sources of the first pass that the consumer may not read.
func (c *Comparison) findUnproven(ctx context.Context) ([]Source, error) {
	e := c.evidence
	doubted := slices.DeleteFunc(slices.Clone(e.sources), func(s Source) bool {
		return !e.lacks(s) || e.proves(s) || c.Selection.AllSources || slices.Contains(c.Selection.From, s.From())
	})
	if len(doubted) == 0 {
		return nil, nil
	}

	if c.Selection.Newest > 0 || !c.Selection.Since.IsZero() || !c.Selection.Until.IsZero() {
		var err error
		e, err = c.searchEvidence(ctx, doubted)
		if err != nil {
			return nil, err
		}
		doubted = slices.DeleteFunc(doubted, e.proves)
	}

	// The only source of a topic counts, unless the consumer gets its messages from somewhere else.
	// A source that matches only a pattern or a binding's key may well use another exchange.
	sole := func(s Source) bool {
		return slices.Contains(c.Topics, s.Topic) && !e.hasRival(s) && !c.evidence.hasRival(s)
	}
	if len(c.Selection.From) == 0 && slices.ContainsFunc(doubted, sole) {
		stats, err := c.Site.Inbox.Stats(ctx, c.Consumer)
		if err != nil || stats.Claims > 0 {
			return doubted, err
		}
	}

	return slices.DeleteFunc(doubted, sole), nil
}

var errSearched = errors.New("the search has ended")

// searchEvidence also looks outside the selected period, until all sources are proven. For a sample, it reads only as
// many of the oldest messages as the sample has.
func (c *Comparison) searchEvidence(ctx context.Context, doubted []Source) (*evidence, error) {
	whole := *c
	whole.Selection.Since = time.Time{}
	whole.Selection.Until = time.Time{}
	whole.Since = c.Cutoff

	e := newEvidence()
	read := 0
	err := whole.walk(ctx, cursor{}, c.needsBodies(), func(page []*Kept) error {
		for _, m := range page {
			e.add(c, m)
		}
		read += len(page)

		open := slices.ContainsFunc(doubted, func(s Source) bool { return !e.proves(s) })
		if !open || c.Selection.Newest > 0 && read >= c.Selection.Newest {
			return errSearched
		}
		return nil
	})
	if errors.Is(err, errSearched) {
		return e, nil
	}

	return e, err
}

// leavesOut reports whether a sent message is one that the consumer lacks, and may not be meant to get.
func (c *Comparison) leavesOut(m *Kept) bool {
	sent := m.from.rows == m.from.site.Store

	return sent && !m.State.Accounted() && slices.Contains(c.Unproven, sourceOf(m.from.name, m.Sent))
}

// Doubts reports whether the consumer may not be meant to get an event that a database has published after Compare.
func (c *Comparison) Doubts(producer string, m *Kept) bool {
	source := sourceOf(producer, m.Sent)
	hidden := c.needsProof(m.Sent) || source.Publisher != ""

	switch {
	case !hidden || c.Selection.AllSources || c.evidence == nil:
		return false
	case slices.Contains(c.Unproven, source):
		return true
	default:
		return !slices.Contains(c.evidence.sources, source) && c.evidence.hasRival(source)
	}
}

func (c *Comparison) noteUnproven() {
	for _, s := range c.Unproven {
		c.Notef("it has never received %s, which may go to another broker or exchange, and is left out: if it reads that, see %s",
			s.String(), advice.Reconcile.With(c.Consumer).Flag("--from=", s.From()))
	}
}
