package reconcile

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// PageRows is how many messages are looked up at once.
const PageRows = 1000

// producer is a database that keeps sent messages.
type producer struct {
	recovery.Bounds

	name  string
	index int
	site  *Site
	rows  *recovery.Store // that of the site, or a view
	// behind is how much earlier its clock is than that of the consumer.
	behind time.Duration
}

func (p *producer) refresh(ctx context.Context) (err error) {
	if p.Bounds, err = p.rows.Bounds(ctx); err != nil {
		return p.site.Unreachable(system.PartDatabase, err)
	}

	return nil
}

// oldest is in the future if it keeps nothing.
func (p *producer) oldest() time.Time { return cmp.Or(p.Oldest, p.Now.Add(time.Hour)) }

// Kept is a kept message, and what one consumer knows of it.
type Kept struct {
	recovery.Sent

	// Behind is set by a recovery that must store the message behind a failure of its key lane.
	Behind bool

	from    *producer
	LocalAt time.Time // At, by the consumer's clock
	State   State

	Key     string         // in stored form; "" if it is not known
	keys    *keyalias.Keys // if its rule has several sources
	claimed time.Time
	prints  identity.Prints // of that claim
	rekeyed bool            // key is not the one that its consumer would read today
	// FormerKey is its key in original form, if it was sent under a former rule whose end is declared.
	FormerKey string
	// Due is when it last entered the queue, or will. Failed says that this was after a failure.
	Due    time.Time
	Failed bool
	// FailedAt is when its consumer recorded that failure.
	FailedAt time.Time
	// repeated: the event was kept again later, and that copy stands for both.
	repeated bool
	// inTurn: it is ordered, and waits for no earlier number.
	inTurn bool
}

// row identifies a kept message.
type row struct {
	producer int
	id       int64
}

func (m *Kept) row() row { return row{m.from.index, m.ID} }

// Producer returns the database that keeps the message. It must come from Compare or a walk.
func (m *Kept) Producer() *Site { return m.from.site }

// EventID returns the ID that all copies of the event share.
func (m *Kept) EventID() string { return m.Message.Metadata["event_id"] }

// FirstTime returns a time before which no copy of the message was delivered.
func (m *Kept) FirstTime() time.Time {
	if t, ok := wire.ParseFirstTime(m.Message.Metadata[wire.HeaderFirstTime]); ok && t.Before(m.LocalAt) {
		return t
	}

	return m.LocalAt
}

// cursor has the last id that was read of each producer.
type cursor map[*producer]int64

func (c cursor) clone() cursor { return maps.Clone(c) }

// start is the beginning of the comparison.
func (c *Comparison) start() cursor {
	at := make(cursor)
	for _, p := range c.producers {
		at[p] = 0
		if c.Selection.Newest > 0 {
			at[p] = max(0, p.Last-int64(c.Selection.Newest))
		}
	}

	return at
}

// feed is the unread rest of one producer's page.
type feed struct {
	*producer

	filter recovery.SentFilter
	page   []recovery.Sent
	ended  bool
}

func (f *feed) head() time.Time { return f.page[0].At.Add(f.behind) }

// fill reads the next page. It stops at the producer's Last, so that traffic does not keep a walk going.
func (f *feed) fill(ctx context.Context) (err error) {
	if f.filter.After < f.Last {
		if f.page, err = f.rows.SentPage(ctx, f.filter); err != nil {
			return f.site.Unreachable(system.PartDatabase, err)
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

// walk merges the producers' messages after a cursor by their time, and visits them in pages, each with its state. It
// holds one page of each producer.
func (c *Comparison) walk(ctx context.Context, after cursor, bodies bool, visit func([]*Kept) error) error {
	var feeds []*feed
	for _, p := range c.producers {
		f := recovery.SentFilter{Topics: c.Topics, Since: c.Selection.Since, Until: c.Selection.Until, After: after[p], Bodies: bodies}
		if f.Since.IsZero() && !c.Cutoff.IsZero() && !c.Since.IsZero() {
			f.Since = c.Since.Add(-p.behind)
		}
		feeds = append(feeds, &feed{producer: p, filter: f})
	}

	look := &lookup{Comparison: c}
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
		if err := look.resolve(ctx, page); err != nil {
			return err
		}
		if err := visit(slices.DeleteFunc(page, c.leavesOut)); err != nil {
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

		switch m := next.page[0]; {
		case !c.gets(m):
		case !c.reaches(m.Broker):
			c.elsewhere[m.Topic] = next.producer
		case c.selects(m.Message.Metadata) && c.Selection.takesSource(sourceOf(next.name, m)):
			page = append(page, &Kept{Sent: m, from: next.producer, LocalAt: next.head()})
		}
		next.page = next.page[1:]
		if len(next.page) == 0 {
			break
		}
	}

	return page
}
