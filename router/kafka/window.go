package kafka

import (
	"context"
	"sync"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// A subscription holds so many unfinished records, unless its Prefetch or Concurrency needs more.
	windowRecords = 2048
	windowBytes   = 32 << 20
	// shares divides the window. A lane that has filled one share gets a detour, and one share is always left for others.
	shares = 4
)

// load is an amount of unfinished records.
type load struct{ records, bytes int }

func (l load) plus(records, bytes int) load { return load{l.records + records, l.bytes + bytes} }
func (l load) below(limit load) bool        { return l.records < limit.records && l.bytes < limit.bytes }

// window limits the unfinished records of a subscription, and knows how far each partition is done. It does no I/O.
//
// A hot or stuck key would fill the window. So the partition's reader passes over the further records of that lane, and a
// detour fetches them again at the lane's own pace, until the detour has caught up with the reader.
type window struct {
	limit, share load

	mu          sync.Mutex
	changed     sync.Cond
	held        load
	freeDetours int
	redrives    map[int32]int // by the partition that they hold
}

func newWindow(c broker.SubscriberConfig) *window {
	w := &window{limit: load{max(windowRecords, c.Prefetch, shares*c.Concurrency), windowBytes}}
	w.share, w.changed.L = load{w.limit.records / shares, w.limit.bytes / shares}, &w.mu
	if c.OrderBy == nil && c.Concurrency > 1 { // otherwise the order between keys matters
		w.freeDetours = shares - 1
	}

	return w
}

// partition is one period of reading a partition.
type partition struct {
	number   int32
	topicID  string
	stopping context.Context
	stop     context.CancelFunc

	// subscription.stepping guards these fields.
	row        offsets.Position // as it is stored
	committed  int64
	handBackAt int64 // the position that completes a hand-back, or noLimit

	// window.mu guards these fields.
	earlier   int64            // no earlier owner has started a record from here on
	fetched   int64            // follows the reader's last record
	limit     int64            // no record from here on is admitted
	open      map[int64]bool   // the offsets that were admitted, and not acked
	lanes     map[string]load  // what the feed has; "" is for records without a lane
	detours   map[string]int64 // the next offset of each lane that the reader passes over
	truncated int64            // the offset from which Kafka has lost fetched records, or -1
	marks     marks
	epoch     int32 // no later leader has written a record below fetched or finished; may be noEpoch
	finished  int64 // follows the highest record that any owner has finished
}

func newPartition(assigned context.Context, row offsets.Position) *partition {
	p := &partition{
		number: row.Partition, topicID: row.TopicID, row: row, fetched: row.Next, truncated: -1,
		open: make(map[int64]bool), lanes: make(map[string]load), detours: make(map[string]int64),
		marks: inheritMarks(row.Settled), epoch: noEpoch, finished: row.Reached.Until,
		earlier: noLimit, handBackAt: noLimit, limit: noLimit,
	}
	p.stopping, p.stop = context.WithCancel(assigned)

	return p
}

// boundEarlierOwners notes an end of the log that was read after the partition came to this process. It returns the
// lowest such end.
func (w *window) boundEarlierOwners(p *partition, end int64) int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	p.earlier = min(p.earlier, end)

	return p.earlier
}

// isFirstDelivery reports whether a record is known to be newer than all that the partition's earlier owners have read.
func (w *window) isFirstDelivery(p *partition, offset int64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return offset >= p.earlier
}

// entry is what the window knows about a record.
type entry struct {
	offset int64
	key    string
	lane   string // the key, or "" without lanes
	stamp  offsets.Stamp
	bytes  int
	marker bool // the end of a transaction
}

// verdict says what a reader or detour does with a record.
type verdict int

const (
	passOver verdict = iota
	deliver
	beginDetour
	quit
)

// await waits for a condition, and reports false if ctx has ended. The caller holds mu.
func (w *window) await(ctx context.Context, ready func() bool) bool {
	if !ready() {
		defer context.AfterFunc(ctx, func() {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.changed.Broadcast()
		})()
		for ctx.Err() == nil && !ready() {
			w.changed.Wait()
		}
	}

	return ctx.Err() == nil
}

// admit takes the reader's next record, when there is room.
func (w *window) admit(ctx context.Context, p *partition, e entry) verdict {
	w.mu.Lock()
	defer w.mu.Unlock()

	if !w.await(ctx, func() bool { return w.held.below(w.limit) }) || p.stopping.Err() != nil {
		return quit
	}
	if e.offset >= p.limit {
		p.fetched = p.limit // the log can have a gap below the limit
		return passOver
	}
	p.fetched = e.offset + 1
	p.marks.noteRead(e)
	if p.epoch != noEpoch {
		p.epoch = max(p.epoch, e.stamp.Epoch)
	}

	if _, diverted := p.detours[e.lane]; diverted || e.marker || p.marks.finishedEarlier(e) {
		return passOver
	}
	if e.lane != "" && w.freeDetours > 0 && !p.lanes[e.lane].below(w.share) {
		w.freeDetours--
		p.detours[e.lane] = e.offset

		return beginDetour
	}

	return w.hold(p, e)
}

// admitDetour takes the next record of a lane's detour, when the lane has room.
func (w *window) admitDetour(p *partition, lane string, e entry) verdict {
	w.mu.Lock()
	defer w.mu.Unlock()

	if e.lane != lane || e.marker || p.marks.finishedEarlier(e) {
		return passOver
	}
	if !w.await(p.stopping, func() bool { return p.lanes[lane].below(w.share) }) {
		return quit
	}

	return w.hold(p, e)
}

// advanceDetour notes that the feed has all records of a lane below next. If that is as far as the reader has come, the
// reader takes the lane back.
func (w *window) advanceDetour(p *partition, lane string, next int64) (caughtUp bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if p.detours[lane] = next; next < p.fetched {
		return false
	}
	delete(p.detours, lane)
	w.changed.Broadcast()

	return true
}

func (w *window) endDetour() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.freeDetours++
}

func (w *window) hold(p *partition, e entry) verdict {
	w.held, p.lanes[e.lane], p.open[e.offset] = w.held.plus(1, e.bytes), p.lanes[e.lane].plus(1, e.bytes), true
	return deliver
}

// finish frees the room of a record. The position never passes a record that was not acked. claimed says that a claim
// would skip another delivery.
func (w *window) finish(p *partition, e entry, acked, claimed bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if acked {
		delete(p.open, e.offset)
		p.finished = max(p.finished, e.offset+1)
	}
	if acked && !claimed {
		p.marks.noteUnclaimed(e)
	}
	w.held, p.lanes[e.lane] = w.held.plus(-1, -e.bytes), p.lanes[e.lane].plus(-1, -e.bytes)
	if p.lanes[e.lane].records == 0 {
		delete(p.lanes, e.lane)
	}
	w.changed.Broadcast()
}

// truncate stops a partition whose log has lost the records from an offset on.
func (w *window) truncate(p *partition, from int64) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if p.truncated < 0 || from < p.truncated {
		p.truncated = from
	}
	p.stop()
}

// confirm stops the partition at next if a record has replaced one that was read before. franz-go only checks the log below
// its own offset, and a detour or a new owner is behind other records.
func (w *window) confirm(p *partition, next, offset int64, epoch int32) bool {
	w.mu.Lock()
	read := offsets.Reached{}.With(p.epoch, max(p.fetched, p.finished))
	w.mu.Unlock()

	if read.DisprovedBy(offset, epoch) {
		w.truncate(p, next)
		return false
	}

	return true
}

// progress is the state of a partition at one moment.
type progress struct {
	next      int64 // the first record that is not done
	unfetched int64 // the first record that is still needed from Kafka
	fetched   int64
	truncated int64
	idle      bool // the feed has none of its records
	settled   *offsets.Settled
	epoch     int32
	reached   offsets.Reached
}

func (w *window) progress(p *partition) progress {
	w.mu.Lock()
	defer w.mu.Unlock()

	at := progress{unfetched: p.fetched, fetched: p.fetched, truncated: p.truncated}
	for _, offset := range p.detours {
		at.unfetched = min(at.unfetched, offset)
	}
	at.next, at.idle = at.unfetched, len(p.lanes) == 0
	for offset := range p.open {
		at.next = min(at.next, offset)
	}
	at.settled = p.settledAbove(at.next)
	at.epoch = p.epoch
	at.reached = offsets.Reached{}.With(p.epoch, max(at.next, p.finished))

	return at
}

// awaitIdle returns when the feed has no record of a partition, or ctx ends.
func (w *window) awaitIdle(ctx context.Context, p *partition) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.await(ctx, func() bool { return len(p.lanes) == 0 })
}

// awaitEmpty returns when the feed has no record.
func (w *window) awaitEmpty() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.await(context.Background(), func() bool { return w.held.records == 0 })
}
