package positions

import (
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

// A mirror keeps the partition, order, timestamp and content of records, but not their offsets. MirrorMaker's
// translated offsets trail, so finished records without a claim would run again. This file compares the records instead.

// maxOpen limits the unfinished records that a translated offsets.Settled lists.
const maxOpen = 10_000

// translation is a position in a mirror.
type translation struct {
	Counts

	next    int64
	settled *offsets.Settled
	// missing counts the finished records that the mirror lacks. Unless it is 0, the other fields are void.
	missing int
}

// translate finds the place in the mirror that a row has in the original log.
func translate(row offsets.Position, original, mirror partition) translation {
	since := anchorTime(row, original)
	known := readOriginals(row, original, original.seek(since))

	t := translation{next: mirror.seek(since)}
	var settled offsets.Settled
	var above Counts // finished records above t.next
	for r := range mirror.records(t.next, mirror.End) {
		amongFinished := known.finished > 0
		finished, found := known.take(r.digest())

		switch {
		case !found && !known.exhausted(): // a repeat of an older record, or a record that the original has lost
			t.reread(r)
		case finished && !amongFinished: // a repeat of the mirror
			t.reread(r)
		case !finished && r.claimed && r.byOffset: // it has the key of a finished record
			t.Passed++
		}
		if !amongFinished {
			continue
		}

		settled.Until = r.Offset + 1
		settled.Newest = settled.Newest.Max(r.Stamp)
		switch {
		case !finished:
			settled.Open = append(settled.Open, r.Offset)
		case len(settled.Open) == 0:
			t.next = r.Offset + 1
		default:
			above.reread(r)
		}
	}
	t.missing = known.finished
	if len(known.states) == 0 && row.Stopped != "" { // the only anchor was row.Updated, which the stop has changed
		t.Passed += countInCopy(row, mirror, t.next).Passed
	}

	if n := len(settled.Open); n > 0 && n <= maxOpen {
		t.settled = &settled
	} else {
		t.add(above)
	}

	return t
}

// anchorTime returns a timestamp from which both logs are compared. No unfinished record precedes the first record with
// such a timestamp.
func anchorTime(row offsets.Position, log partition) time.Time {
	var at time.Time
	if row.Next == 0 {
		return at
	}

	// Transactions and compaction leave offsets without records.
	for to, width := row.Next, int64(2); to > log.Start; to, width = to-width, 2*width {
		for r := range log.records(to-width, to) {
			at = r.Time
		}
		if !at.IsZero() {
			return at
		}
	}

	// Retention has deleted all finished records. The mirror may still have some.
	for r := range log.records(row.Next, log.End) {
		return r.Time
	}

	return row.Updated
}

// originals are records of the original log that are yet to be found in the mirror.
type originals struct {
	// states says of each record whether it is finished. Equal records are in the order of the log.
	states map[digest][]bool
	taken  map[digest]int
	// finished and unfinished count the records that were not taken.
	finished, unfinished int
}

func readOriginals(row offsets.Position, log partition, from int64) *originals {
	o := &originals{states: make(map[digest][]bool), taken: make(map[digest]int)}
	for r := range log.records(from, log.End) {
		finished := r.finishedAt(row) || r.claimed && r.byOffset // other claims also work in the mirror
		id := r.digest()
		o.states[id] = append(o.states[id], finished)
		if finished {
			o.finished++
		} else {
			o.unfinished++
		}
	}

	return o
}

func (o *originals) exhausted() bool { return o.finished+o.unfinished == 0 }

// take returns the state of a mirrored record's original. A mirror may repeat records after its restart.
func (o *originals) take(id digest) (finished, found bool) {
	states := o.states[id]
	n := o.taken[id]
	if n == len(states) {
		return n > 0 && states[n-1], n > 0
	}

	o.taken[id]++
	if states[n] {
		o.finished--
	} else {
		o.unfinished--
	}

	return states[n], true
}
