package waiting

import (
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
)

// A stream reads one page at first. Each further step reads stepGrowth times as many rows, up to stepRows.
const (
	stepGrowth = 4
	stepRows   = 2000
)

// stream is one range of an index. All its wanted rows up to reached are on the page, or in found.
type stream struct {
	table table
	// walk reads the rows after a place, in the order of their positions.
	walk func(after outboxrow.Place, limit int) []outboxrow.Entry

	found   []position
	reached position
	step    int // the limit of the last walk
}

// head is the earliest position at which the stream can have another wanted row.
func (s *stream) head() position {
	if len(s.found) > 0 {
		return s.found[0]
	}

	return s.reached
}

// merge finds the first wanted rows of the streams in one database.
type merge struct {
	streams  []*stream
	after    position
	limit    int
	deadline time.Time
	// confirm returns the rows that also meet the conditions which the database cannot check.
	confirm func(table, []position) []position
}

// addDue adds a range of rows that have due times.
func (m *merge) addDue(t table, walk func(after outboxrow.Place, limit int) []outboxrow.Entry) {
	if m.after.due != noDueTime {
		m.streams = append(m.streams, &stream{table: t, walk: walk, reached: m.after})
	}
}

// addBehind adds a range of rows without due times. It is not read until a page gets that far.
func (m *merge) addBehind(t table, walk func(afterID int64, limit int) []outboxrow.Entry) {
	start := m.after
	if start.due != noDueTime {
		start = position{due: noDueTime, source: t.source}
	}

	m.streams = append(m.streams, &stream{
		table: t, reached: start,
		walk: func(after outboxrow.Place, limit int) []outboxrow.Entry { return walk(after.ID, limit) },
	})
}

// addAll adds rows with due times that were read at once, in any order.
func (m *merge) addAll(t table, entries []outboxrow.Entry) {
	slices.SortFunc(entries, func(a, b outboxrow.Entry) int {
		return positionOf(a.Place, "").compare(positionOf(b.Place, ""))
	})
	entries = slices.DeleteFunc(entries, func(e outboxrow.Entry) bool {
		return !m.after.before(positionOf(e.Place, t.source))
	})

	m.addDue(t, func(_ outboxrow.Place, limit int) []outboxrow.Entry {
		next := entries[:min(limit, len(entries))]
		entries = entries[len(next):]

		return next
	})
}

// run returns at most limit rows. No other wanted row is at or before reached, which is always later than m.after.
func (m *merge) run() (page []position, reached position) {
	for len(m.streams) > 0 {
		s := slices.MinFunc(m.streams, func(a, b *stream) int {
			if order := a.head().compare(b.head()); order != 0 {
				return order
			}
			return len(b.found) - len(a.found)
		})

		hasAdvanced := m.after.before(s.reached) && s.step > 0
		switch isFull := len(page) == m.limit; {
		case s.head() == end:
			return page, end
		case isFull && (len(s.found) > 0 || s.step > 0): // a stream without a step is mostly empty: spare an empty page
			return page, page[len(page)-1]
		case len(s.found) > 0:
			page = append(page, s.found[0])
			s.found = s.found[1:]
		case hasAdvanced && time.Now().After(m.deadline):
			return page, s.reached
		default:
			m.read(s)
		}
	}

	return page, end
}

// read takes the next step of a stream.
func (m *merge) read(s *stream) {
	s.step = max(m.limit+1, min(s.step*stepGrowth, stepRows))
	entries := s.walk(s.reached.placeIn(s.table.source), s.step)

	var wanted []position
	for _, e := range entries {
		s.reached = positionOf(e.Place, s.table.source)
		if e.Wanted {
			wanted = append(wanted, s.reached)
		}
	}
	if len(entries) < s.step {
		s.reached = end
	}

	s.found = m.confirm(s.table, wanted)
}
