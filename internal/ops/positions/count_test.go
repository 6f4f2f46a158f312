package positions

import (
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

// logOf has one word for each offset from start on: the record's content and its second, then "+" for a claim, and "@"
// for a key made of the offset. "-" is an offset without a record.
func logOf(start int64, words string) partition {
	p := partition{Found: offsets.Found{Group: -1, Start: start, End: start}}
	var all []record
	for word := range strings.FieldsSeq(words) {
		if word != "-" {
			r := record{claimed: strings.Contains(word, "+"), byOffset: strings.Contains(word, "@")}
			r.Offset = p.End
			r.Message = message.NewMessage("", []byte(word[:1]))
			r.Time = time.Unix(int64(word[1]-'0'), 0)
			all = append(all, r)
		}
		p.End++
	}

	p.records = func(from, to int64) iter.Seq[record] {
		outside := func(r record) bool { return r.Offset < from || r.Offset >= to }
		return slices.Values(slices.DeleteFunc(slices.Clone(all), outside))
	}
	p.seek = func(at time.Time) int64 {
		if i := slices.IndexFunc(all, func(r record) bool { return !r.Time.Before(at) }); i >= 0 {
			return all[i].Offset
		}
		return p.End
	}

	return p
}

func TestAMirrorDeliversExactlyTheUnfinishedRecords(t *testing.T) {
	for _, c := range []struct {
		name, original string // the original begins at offset 10
		next           int64
		settled        *offsets.Settled
		mirror, want   string
		counts         Counts
	}{
		{"within a batch", "a1 b2 c2 d2", 12, nil, "a1 b2 c2 d2 e3", "cde", Counts{}},
		{"equal records", "a1 a1 a1", 12, nil, "a1 a1 a1", "a", Counts{}},
		{"clocks differ", "a5 b2 c1 d3", 12, nil, "a5 b2 c1 d3", "cd", Counts{}},
		{"markers", "a1 - - - - b1", 15, nil, "a1 b1", "b", Counts{}},
		{"the mirror repeats", "a1 b1 c1 d1", 13, nil, "a1 b1 a1 b1 c1 d1", "d", Counts{}},
		{"the mirror repeats later", "a1 b1 c1", 12, nil, "a1+ b1 a1+ b1 c1", "abc", Counts{Duplicates: 1, Repeated: 1}},
		{"settled", "a1 b1 c1 d1", 11, &offsets.Settled{Until: 13, Open: []int64{11}}, "a1 b1 c1 d1", "bd", Counts{}},
		{"a finished tombstone", "a1 b1 c1+@ d1@", 11, nil, "a1 b1 c1@ d1@", "bd", Counts{}},
		{"a key collides", "a1+@ b1@", 11, nil, "a1@ b1+@", "b", Counts{Passed: 1}},
		{"a foreign record", "a1 b1", 12, nil, "a1 x1 b1", "x", Counts{Repeated: 1}},
		{"only unread records are left", "c3", 10, nil, "a1 b2 c3", "c", Counts{}},
		{"no record is left", "", 10, nil, "a1 b2 c9", "c", Counts{}},
	} {
		row := offsets.Position{Next: c.next, Settled: c.settled, Updated: time.Unix(5, 0)}
		mirror := logOf(0, c.mirror)
		got := translate(row, logOf(10, c.original), mirror)

		var delivered []byte
		for r := range mirror.records(0, mirror.End) {
			if !r.finishedAt(offsets.Position{Next: got.next, Settled: got.settled}) {
				delivered = append(delivered, r.Message.Payload...)
			}
		}
		if string(delivered) != c.want || got.Counts != c.counts || got.missing != 0 {
			t.Errorf("%s: %q is delivered with %+v, want %q with %+v", c.name, delivered, got, c.want, c.counts)
		}
	}
}

func TestAMirrorThatTrailsHasNoPosition(t *testing.T) {
	if got := translate(offsets.Position{Next: 2}, logOf(0, "a1 b2 c3"), logOf(0, "a1")); got.missing != 1 {
		t.Errorf("got %+v", got)
	}
}

func TestCounts(t *testing.T) {
	row := offsets.Position{Next: 2, Settled: &offsets.Settled{Until: 4, Open: []int64{2}}, Updated: time.Unix(5, 0)}
	own := logOf(0, "a1+ b1 c1 d1 e1+ f1")
	atGroup := func(group int64, words string) Counts {
		log := logOf(0, words)
		log.Group = group
		return countInCopy(row, log, group)
	}

	for name, c := range map[string]struct{ got, want Counts }{
		"back":               {countWithin(row, own, 0), Counts{Duplicates: 1, Repeated: 2}},
		"in place":           {countWithin(row, own, 2), Counts{}},
		"forward":            {countWithin(row, own, 6), Counts{Passed: 2}},
		"over deleted":       {countWithin(row, logOf(7, "a1"), 7), Counts{Passed: 5}},
		"rebuild":            {countRebuild(logOf(7, "a1+ - b1"), 7), Counts{Repeated: 2, Passed: 7}},
		"a trailing group":   {atGroup(2, "a1 b1+ c1+ d1 e9"), Counts{Duplicates: 1, Repeated: 1}},
		"a clock is ahead":   {atGroup(0, "a9 b9+"), Counts{Duplicates: 1, Repeated: 1}},
		"a restored service": {atGroup(3, "a1+ b9 c9 d9"), Counts{Passed: 2}},
		"keys of offsets":    {atGroup(0, "a1@ b1+@"), Counts{Repeated: 1, Passed: 1}},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, c.got, c.want)
		}
	}
}
