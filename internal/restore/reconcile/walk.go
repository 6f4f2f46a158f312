package reconcile

import (
	"cmp"
	"context"
	"maps"
	"time"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// PageRows is how many messages are looked up at once.
const PageRows = 1000

// Source is a database that keeps sent messages.
type Source struct {
	recovery.Bounds

	ProducerName string
	index        int
	Site         *Site
	Rows         *recovery.Store // that of the site, or a view
	// Behind is how much earlier its clock is than that of the consumer.
	Behind time.Duration
}

func (p *Source) Refresh(ctx context.Context) (err error) {
	if p.Bounds, err = p.Rows.Bounds(ctx); err != nil {
		return p.Site.Unreachable(system.PartDatabase, err)
	}

	return nil
}

// oldest is in the future if it keeps nothing.
func (p *Source) oldest() time.Time { return cmp.Or(p.Oldest, p.Now.Add(time.Hour)) }

// Kept is a kept message, and what one consumer knows of it.
type Kept struct {
	recovery.Sent

	From    *Source
	LocalAt time.Time // At, by the consumer's clock
	State   State

	Key     string         // in stored form; "" if it is not known
	Keys    *keyalias.Keys // if its rule has several sources
	Claimed time.Time
	Prints  identity.Prints // of that claim
	Rekeyed bool            // key is not the one that its consumer would read today
	// FormerKey is its key in original form, if it was sent under a former rule whose end is declared.
	FormerKey string
	// Due is when it last entered the queue, or will. failed says that this was after a failure.
	Due    time.Time
	Failed bool
	// FailedAt is when its consumer recorded that failure.
	FailedAt time.Time
	// repeated: the event was kept again later, and that copy stands for both.
	repeated bool
	// InTurn: it is ordered, and waits for no earlier number.
	InTurn bool
}

// row identifies a kept message.
type row struct {
	producer int
	id       int64
}

func (m *Kept) row() row        { return row{m.From.index, m.ID} }
func (m *Kept) EventID() string { return m.Message.Metadata["event_id"] }

// FirstTime returns a time before which no copy of the message was delivered.
func (m *Kept) FirstTime() time.Time {
	if t, ok := wire.ParseFirstTime(m.Message.Metadata[wire.HeaderFirstTime]); ok && t.Before(m.LocalAt) {
		return t
	}

	return m.LocalAt
}

// cursor has the last id that was read of each producer.
type cursor map[*Source]int64

func (c cursor) Clone() cursor { return maps.Clone(c) }

// Start is the beginning of the comparison.
func (c *Comparison) Start() cursor {
	at := make(cursor)
	for _, p := range c.Producers {
		if at[p] = 0; c.Selection.Newest > 0 {
			at[p] = max(0, p.Last-int64(c.Selection.Newest))
		}
	}

	return at
}

// feed is the unread rest of one producer's page.
type feed struct {
	*Source

	filter recovery.SentFilter
	page   []recovery.Sent
	ended  bool
}

func (f *feed) head() time.Time { return f.page[0].At.Add(f.Behind) }

// fill reads the next page. It stops at the producer's Last, so that traffic does not keep a walk going.
func (f *feed) fill(ctx context.Context) (err error) {
	if f.filter.After < f.Last {
		if f.page, err = f.Rows.SentPage(ctx, f.filter); err != nil {
			return f.Site.Unreachable(system.PartDatabase, err)
		}
	}
	if len(f.page) > 0 {
		f.filter.After = f.page[len(f.page)-1].ID
	}
	for len(f.page) > 0 && f.page[len(f.page)-1].ID > f.Last {
		f.page = f.page[:len(f.page)-1]
	}
	f.ended = len(f.page) == 0

	return nil
}

// Walk merges the producers' messages after a cursor by their time, and visits them in pages, each with its fate. It
// holds one page of each producer.
func (c *Comparison) Walk(ctx context.Context, after cursor, bodies bool, visit func([]*Kept) error) error {
	var feeds []*feed
	for _, p := range c.Producers {
		f := recovery.SentFilter{Topics: c.Topics, Since: c.Selection.Since, Until: c.Selection.Until, After: after[p], Bodies: bodies}
		if f.Since.IsZero() && !c.Cutoff.IsZero() && !c.Since.IsZero() {
			f.Since = c.Since.Add(-p.Behind)
		}
		feeds = append(feeds, &feed{Source: p, filter: f})
	}

	look := &Lookup{Comparison: c}
	for {
		more := false
		for _, f := range feeds {
			if len(f.page) == 0 && !f.ended {
				if err := f.fill(ctx); err != nil {
					return err
				}
			}
			more = more || !f.ended
		}
		if !more {
			return nil
		}

		page := c.merge(feeds)
		if err := look.Resolve(ctx, page); err != nil {
			return err
		}
		if err := visit(page); err != nil {
			return err
		}
	}
}

// merge takes the earliest messages, until a feed needs its next page.
func (c *Comparison) merge(feeds []*feed) (page []*Kept) {
	for len(page) < PageRows {
		var next *feed
		for _, f := range feeds {
			if !f.ended && (next == nil || f.head().Before(next.head())) {
				next = f
			}
		}

		if m := next.page[0]; !c.reaches(m.Broker) {
			c.elsewhere[m.Topic] = next.Source
		} else if c.selects(m.Message.Metadata) {
			page = append(page, &Kept{Sent: m, From: next.Source, LocalAt: next.head()})
		}
		if next.page = next.page[1:]; len(next.page) == 0 {
			break
		}
	}

	return page
}
