package kafka

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

// marks is what a partition knows about finished records above its position. No claim would skip some of these records,
// such as a dead letter, so the next owner must not deliver them.
//
// Below partition.fetched, the partition's open offsets and detours say what is unfinished. From there on, inherited
// says it. So until exceeds partition.fetched only while inherited reaches as far.
type marks struct {
	inherited *offsets.Settled // from the previous owner; may be nil
	read      offsets.Stamp    // covers all records that were read or inherited

	until  int64         // follows the last record that finished without a claim
	newest offsets.Stamp // the value of read when until was set
}

func inheritMarks(s *offsets.Settled) marks {
	if s == nil {
		return marks{}
	}

	return marks{inherited: s, read: s.Newest, until: s.Until, newest: s.Newest}
}

func stampOf(r *kgo.Record) offsets.Stamp {
	return offsets.Stamp{Epoch: r.LeaderEpoch, Millis: r.Timestamp.UnixMilli()}
}

// noteRead takes the next record of the partition's reader. After one replaced record, all later records are new, too.
func (m *marks) noteRead(e entry) {
	if m.inherited.DisprovedBy(e.offset, e.stamp) {
		m.inherited = nil
		m.until = e.offset
	}
	m.read = m.read.Max(e.stamp)
}

func (m *marks) noteUnclaimed(e entry) {
	if e.offset >= m.until {
		m.until = e.offset + 1
		m.newest = m.read
	}
}

// finishedEarlier reports whether a previous owner has finished a record.
func (m *marks) finishedEarlier(e entry) bool { return m.inherited.Has(e.offset, e.key, e.stamp) }

// settledAbove returns nil if all finished records above the position have claims. The caller holds window.mu.
func (p *partition) settledAbove(next int64) *offsets.Settled {
	until := p.marks.until
	if until <= next {
		return nil
	}

	open := slices.Collect(maps.Keys(p.open))
	keys := make(map[offsets.KeyHash]int64)
	addKey := func(key offsets.KeyHash, from int64) {
		if earlier, listed := keys[key]; from < until && (!listed || from < earlier) {
			keys[key] = from
		}
	}
	for lane, from := range p.detours {
		addKey(offsets.HashKey(lane), from)
	}

	if inherited := p.marks.inherited; inherited != nil && p.fetched < inherited.Until {
		unread, _ := slices.BinarySearch(inherited.Open, p.fetched)
		open = append(open, inherited.Open[unread:]...)
		for key, from := range inherited.Keys {
			addKey(key, max(from, p.fetched))
		}
	}

	open = slices.DeleteFunc(open, func(offset int64) bool { return offset >= until })
	slices.Sort(open)

	return &offsets.Settled{Until: until, Open: open, Keys: keys, Newest: p.marks.newest}
}
