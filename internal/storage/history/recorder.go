package history

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// sweepEvery is how often old rows are deleted, after the first write.
const sweepEvery = time.Hour

// Recorder writes the history of one inbox of this process. It runs while it has something to Watch. It has its own
// timer and transactions, so that its failures cannot hide the process's row in sekali_processes.
type Recorder struct {
	store    Store // nil if the inbox has none
	log      *slog.Logger
	instance InstanceRow
	tallies  sync.Map    // *Tally by consumer
	jobs     sync.Map    // *Job by jobID
	asleep   atomic.Bool // the timer is stopped
	timer    *time.Timer
	release  atomic.Pointer[Release]

	mu      sync.Mutex
	watches map[any]func() []Stall
	tracked map[*Recurrence]Part
	stalls  map[stallID]*stalled
	exit    Stall // zero unless a run has failed
	notices []Notice
	// sampled has the latest Sample of each consumer, and samples those that are not written yet.
	sampled, samples map[string]Sample
	due              time.Time // of the next write
	// unacked has the funcs of WatchUnacked, and reportedNone the consumers whose rows have a report of zero.
	unacked      map[string]func() (Unacked, bool)
	reportedNone map[string]bool

	writing chan struct{}       // has a value during a Flush, and guards the rest
	unsaved map[string]Consumer // by the clock of this process
	swept   time.Time
}

// New returns the recorder of an inbox. Without a store, stalls are only logged.
func New(store Store, service, process string, log *slog.Logger) *Recorder {
	r := &Recorder{
		store: store, log: log, instance: InstanceRow{ID: rand.Text(), Service: service, Process: process},
		writing: make(chan struct{}, 1), sampled: make(map[string]Sample), samples: make(map[string]Sample),
		watches: make(map[any]func() []Stall), stalls: make(map[stallID]*stalled), unsaved: make(map[string]Consumer),
		tracked: make(map[*Recurrence]Part),
		unacked: make(map[string]func() (Unacked, bool)), reportedNone: make(map[string]bool),
	}
	r.timer = time.AfterFunc(time.Hour, r.tick)
	r.timer.Stop()
	r.asleep.Store(true)

	return r
}

// Tally returns that of a consumer.
func (r *Recorder) Tally(consumer string) *Tally {
	t, ok := r.tallies.Load(consumer)
	if !ok {
		t, _ = r.tallies.LoadOrStore(consumer, &Tally{recorder: r})
	}
	return t.(*Tally) //nolint:forcetypeassert // nothing else is stored
}

func (r *Recorder) wake(after time.Duration) {
	if r.asleep.Swap(false) {
		r.timer.Reset(after)
	}
}

// tick looks for stalls, and starts a write if one has begun or ended, or a heartbeat is due.
func (r *Recorder) tick() {
	r.mu.Lock()
	defer r.mu.Unlock()

	changed, idle := r.check(), len(r.watches) == 0
	if r.asleep.Store(idle); !idle {
		r.timer.Reset(checkEvery)
	}
	if changed || idle || !time.Now().Before(r.due) {
		r.due = time.Now().Add(Every - checkEvery/2)
		go r.Flush(context.Background())
	}
}

// Flush writes now. What it cannot write is kept for the next time.
func (r *Recorder) Flush(ctx context.Context) {
	if r.store == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, Every)
	defer cancel()
	select {
	case r.writing <- struct{}{}:
		defer func() { <-r.writing }()
	case <-ctx.Done():
		return
	}

	now := time.Now()
	for consumer, tally := range r.tallies.Range {
		name := consumer.(string) //nolint:forcetypeassert // see Tally
		c := r.unsaved[name]
		if tally.(*Tally).moveTo(&c, now); len(c.Buckets) > 0 || len(c.Errors) > 0 { //nolint:forcetypeassert // likewise
			r.unsaved[name] = c
		}
	}

	err := r.Write(ctx, r.unsaved)
	for _, job := range r.allJobs {
		job.noteHeartbeat(now, err == nil)
	}
	if err == nil {
		clear(r.unsaved)
		err = r.sweepIfDue(ctx)
	}

	if err != nil {
		r.log.DebugContext(ctx, "the history was not written", "err", err)
	}
}

// sweepIfDue deletes old rows. The caller holds r.writing.
func (r *Recorder) sweepIfDue(ctx context.Context) error {
	if time.Since(r.swept) <= sweepEvery {
		return nil
	}

	err := r.store.SweepHistory(ctx, r.instance.Service)
	if err == nil {
		r.swept = time.Now()
	}
	r.Job(HistoryPurge, "").Report(ctx, err, Soon)

	return err
}

// Write adds counts and errors, whose times are those of this process, and writes the row of this instance.
func (r *Recorder) Write(ctx context.Context, consumers map[string]Consumer) error {
	if r.store == nil {
		return ErrNoStore
	}

	samples := r.takeSamples()
	unacked, names := r.readUnacked()
	names = slices.AppendSeq(names, maps.Keys(consumers))
	names = slices.AppendSeq(names, maps.Keys(samples))
	slices.Sort(names)

	err := r.store.UpdateHistory(ctx, slices.Compact(names), func(now time.Time, rows []Row) InstanceRow {
		skew := now.Sub(time.Now().Round(0))
		for i, row := range rows {
			rec, _ := decode(row) // a damaged row starts anew
			rec.add(consumers[row.Consumer], skew, now)
			u, reports := unacked[row.Consumer]
			if reports {
				rec.backlog.addUnacked(r.instance.ID, u, now)
			}
			if s, ok := samples[row.Consumer]; ok {
				s.At = s.At.Add(skew).UTC()
				rec.backlog.add(s)
			} else if u.Uncounted && u.Count > 0 {
				rec.backlog.addPeak(now)
			}
			rows[i] = rec.encode(row.Consumer)
		}

		return r.instanceRow(skew)
	})
	if err == nil {
		r.noteReported(unacked)
	}

	return err
}

// instanceRow returns the row of this instance, by a clock that is ahead by skew.
func (r *Recorder) instanceRow(skew time.Duration) InstanceRow {
	instance := r.instance
	stalls, running := r.state(skew)
	instance.Ended = !running
	instance.Stalls, _ = json.Marshal(stalls) //nolint:errchkjson // it has only texts and times of today
	instance.Notices = r.encodeNotices()
	instance.Release = r.release.Load()

	return instance
}
