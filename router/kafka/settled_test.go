package kafka

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestARestartRepeatsNoRecordAboveThePosition(t *testing.T) {
	const hot = windowRecords/shares + 10 // so the key has a detour
	r := newConsumerRig(t, 1)
	r.send(0, "hot", hot)
	r.send(0, "other", 3)
	r.send(0, "", 1)
	r.refusedBelow.Store(1)
	in := r.start("?start=oldest")
	r.take(4)
	in.stop()

	r.send(0, "other", 1)
	r.consumer.FormerNames = []string{r.queue()}
	r.service = "warehouse"
	in = r.start("")
	r.expect(hot+4, hot+5)
	in.stop()

	r.refusedBelow.Store(0)
	in = r.start("")
	r.expect(0, hot)
	in.stop()
	r.expect(0, 0)
}

func TestARebalanceRepeatsNoRecordAboveThePosition(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 2)
	r.send(0, "stuck 0", 1)
	r.send(1, "stuck 1", 1)
	r.send(0, "a", 3)
	r.send(1, "b", 3)
	r.refusedBelow.Store(2)
	first := r.start("?start=oldest")
	r.take(6)

	r.start("")
	r.awaitCount(broker.Count{Waiting: 8, Consumers: 2})
	first.stop()
	r.send(0, "a", 1)
	r.expect(8, 9)
	r.send(1, "b", 1)
	r.expect(9, 10)
}

func TestNoRecordIsMarkedWhileCommitsMayBeLost(t *testing.T) {
	testkit.FullOnly(t)
	r := newConsumerRig(t, 1)
	r.send(0, "stuck", 1)
	r.send(0, "a", 1)
	r.refusedBelow.Store(1)
	r.consumer.CheckCommits = func(context.Context) error { return errors.New("commits are lost") }

	for range 2 {
		in := r.start("?start=oldest")
		r.expect(1, 2)
		in.stop()
	}
}

// Each owner reads and finishes a random part of the log. Some owners have no lanes, and some stop before they have read
// as far as their predecessor.
func TestOwnersInTurnLoseNoRecordAndRepeatOnlyClaims(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		keys := make([]string, 300)
		for i := range keys {
			keys[i] = []string{"a", "a", "a", "b", "b", "c", "d", "e", ""}[random.IntN(9)]
		}

		claims := make(map[int64]bool) // of the finished records
		var row offsets.Position
		for row.Next < int64(len(keys)) {
			o := newModelOwner(t, row, keys, row.Next < 150 || seed%2 == 0)
			for range random.IntN(400) {
				e, ok := o.step(random)
				if !ok {
					continue
				}
				if claimed, finished := claims[e.offset]; finished && !claimed {
					t.Fatalf("seed %d: record %d ran again", seed, e.offset)
				}
				claims[e.offset] = claims[e.offset] || random.IntN(4) > 0
				o.window.finish(o.partition, e, true, claims[e.offset])
			}

			at := o.window.progress(o.partition)
			row = offsets.Position{Next: at.next, Settled: at.settled}
			if at.settled != nil && len(at.settled.Open) > 3*o.window.limit.records {
				t.Fatalf("seed %d: %d offsets are stored", seed, len(at.settled.Open))
			}
		}

		if len(claims) != len(keys) {
			t.Fatalf("seed %d: %d of %d records ran", seed, len(claims), len(keys))
		}
	}
}

// modelOwner plays the reader, the detours and the feed of a small window.
type modelOwner struct {
	t         *testing.T
	window    *window
	partition *partition
	log       []entry
	feed      []entry
}

func newModelOwner(t *testing.T, row offsets.Position, keys []string, lanes bool) *modelOwner {
	o := &modelOwner{t: t, window: newWindow(broker.SubscriberConfig{Concurrency: 2}), partition: newPartition(t.Context(), row)}
	o.window.limit.records = 16
	o.window.share.records = 4
	for i, key := range keys {
		e := entry{offset: int64(i), key: key, stamp: offsets.Stamp{Epoch: int32(i / 50), Millis: int64(i + i%7*5)}}
		if lanes {
			e.lane = key
		}
		o.log = append(o.log, e)
	}

	return o
}

// step makes one move that does not block. It may return a record to finish.
func (o *modelOwner) step(random *rand.Rand) (_ entry, ok bool) {
	w := o.window
	p := o.partition

	switch move := random.IntN(4); {
	case move == 0 && len(o.feed) > 0:
		i := random.IntN(len(o.feed))
		if lane := o.feed[i].lane; lane != "" {
			i = slices.IndexFunc(o.feed, func(e entry) bool { return e.lane == lane })
		}
		e := o.feed[i]
		o.feed = slices.Delete(o.feed, i, i+1)

		return e, true
	case move == 1 && len(p.detours) > 0:
		lane := slices.Sorted(maps.Keys(p.detours))[random.IntN(len(p.detours))]
		if !p.lanes[lane].below(w.share) {
			break
		}
		e := o.log[p.detours[lane]]
		if w.admitDetour(p, lane, e) == deliver {
			o.feed = append(o.feed, e)
		}
		if w.advanceDetour(p, lane, e.offset+1) {
			w.endDetour()
		}
	case w.held.below(w.limit) && p.fetched < int64(len(o.log)):
		if e := o.log[p.fetched]; w.admit(o.t.Context(), p, e) == deliver {
			o.feed = append(o.feed, e)
		}
	}

	return entry{}, false
}

func TestRecordsThatReplaceSettledOnesRun(t *testing.T) {
	old := offsets.Stamp{Epoch: 2, Millis: 100}
	for _, newer := range []offsets.Stamp{{Epoch: 3, Millis: 90}, {Epoch: 2, Millis: 101}} {
		w := newWindow(broker.SubscriberConfig{})
		p := newPartition(t.Context(), offsets.Position{Settled: &offsets.Settled{Until: 9, Open: []int64{0}, Newest: old}})

		var got []verdict
		for offset, stamp := range []offsets.Stamp{old, old, newer, old} {
			got = append(got, w.admit(t.Context(), p, entry{offset: int64(offset), stamp: stamp}))
		}

		left := w.progress(p).settled
		if !slices.Equal(got, []verdict{deliver, passOver, deliver, deliver}) || left.Until != 2 {
			t.Errorf("with %+v, the verdicts are %v, and the next owner gets %+v", newer, got, left)
		}
	}
}

func TestRecordsWithClaimsNeedNoMarks(t *testing.T) {
	w := newWindow(broker.SubscriberConfig{})
	p := newPartition(t.Context(), offsets.Position{})
	w.admit(t.Context(), p, entry{offset: 0})
	w.admit(t.Context(), p, entry{offset: 1})
	w.finish(p, entry{offset: 1}, true, true)

	if got := w.progress(p).settled; got != nil {
		t.Errorf("the row gets %+v", got)
	}
}
