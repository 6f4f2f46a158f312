package history

import (
	"maps"
	"slices"
	"time"
)

const (
	// SampleEvery is how often an instance counts the messages in its queues.
	SampleEvery = 2 * Every
	// emptyEvery is how often it writes that a queue is still empty, and sampleAge how long a count says something.
	emptyEvery, sampleAge = time.Minute, 2 * time.Minute
)

// Backlog is what the instances of a consumer have counted in its queue.
type Backlog struct {
	// Current says that an instance still counts. Otherwise only MaxDelay and Points say something.
	Current bool
	Waiting int64
	// Unsubscribed and Consumers come from the latest Sample, which was taken at CountedAt.
	Unsubscribed bool
	Consumers    int
	CountedAt    time.Time
	// Since is when the queue was first found with messages after it was last found empty, or zero.
	Since time.Time
	// MaxDelay is router.HandlerConfig.MaxDelay.
	MaxDelay time.Duration
	// Points are the steps of the span in which messages waited, the oldest first.
	Points []Point
	// Unacked lacks the instances that have an older release, or have missed a heartbeat. It does not depend on Current.
	Unacked []UnackedReport
}

// Point is the highest count of one step, with the messages that instances had not acknowledged.
type Point struct {
	Start   time.Time
	Waiting int64
}

// Sample is one count of a queue.
type Sample struct {
	// Waiting is negative if the broker has not counted.
	Waiting  int64         `json:"waiting"`
	MaxDelay time.Duration `json:"max_delay,omitempty"`
	At       time.Time     `json:"at"`
	// Unsubscribed says that the broker has counted no consumer, so Waiting leaves out no prefetched message.
	Unsubscribed bool `json:"unsubscribed,omitempty"`
	// Consumers is how many the broker has counted. Older releases leave it 0.
	Consumers int `json:"consumers,omitempty"`
	// Behind counts the messages that are stored behind the fronts of lanes. Only the Points include them: readers find
	// the present number in the table.
	Behind int64 `json:"-"`
}

// storedBacklog follows the buckets of a row, as JSON. Older releases drop it when they write.
type storedBacklog struct {
	Sample

	Since time.Time `json:"since,omitzero"`
	// Peaks has the Points of each of spans, by minutes since 1970.
	Peaks [len(spans)]map[int64]int64 `json:"peaks"`
	// ErasedAt is when the row's errors were last erased. It is here because only this part of a row can take a new field.
	ErasedAt time.Time `json:"erased_at,omitzero"`
	// Unacked has a report for each instance, see unackedKey. An older release drops only this field when it writes.
	Unacked map[string]storedUnacked `json:"unacked,omitempty"`
}

func (b *storedBacklog) hasCounts() bool { return !b.At.IsZero() || len(b.Unacked) > 0 }

// Sample adds a count to the next heartbeat.
func (r *Recorder) Sample(consumer string, s Sample) {
	r.mu.Lock()
	defer r.mu.Unlock()

	last := r.sampled[consumer]
	changed := s.Waiting != last.Waiting || s.Unsubscribed != last.Unsubscribed || s.Consumers != last.Consumers
	if s.Waiting > 0 || s.Behind > 0 || changed || s.At.Sub(last.At) >= emptyEvery {
		r.sampled[consumer], r.samples[consumer] = s, s
	}
}

// takeSamples loses them if the write fails. The next ones replace them.
func (r *Recorder) takeSamples() (taken map[string]Sample) {
	r.mu.Lock()
	defer r.mu.Unlock()
	taken, r.samples = r.samples, make(map[string]Sample)

	return taken
}

func (b *storedBacklog) add(s Sample) {
	switch age := s.At.Sub(b.At); {
	case age < 0 && age > -sampleAge: // another instance has counted since
		return
	case s.Waiting <= 0:
		b.Since = time.Time{}
	case b.Since.IsZero(), age.Abs() > 3*SampleEvery: // no instance has worked on it meanwhile
		b.Since = s.At
	}
	b.Sample = s
	b.addPeak(s.At)
}

// addPeak raises the steps that contain a time to the latest counts.
func (b *storedBacklog) addPeak(at time.Time) {
	waiting := b.uncounted(at)
	if at.Sub(b.At) < sampleAge {
		if b.Unsubscribed { // the reported messages were delivered after the sample, or have returned before it
			waiting = 0
		}
		waiting += max(0, b.Waiting) + b.Behind
	}

	for i, span := range spans {
		if b.Peaks[i] == nil {
			b.Peaks[i] = make(map[int64]int64)
		}
		step := at.Truncate(span.Step()).Unix() / 60
		b.Peaks[i][step] = max(b.Peaks[i][step], waiting)
		maps.DeleteFunc(b.Peaks[i], func(minute, n int64) bool { return n == 0 || !span.has(time.Unix(minute*60, 0), at) })
	}
}

func (b *storedBacklog) over(span Span, now time.Time) Backlog {
	found := Backlog{MaxDelay: b.MaxDelay}
	if found.Current = b.Waiting >= 0 && now.Sub(b.At) < sampleAge; found.Current {
		found.Waiting, found.Since = b.Waiting, b.Since
		found.Unsubscribed = b.Unsubscribed
		found.Consumers = b.Consumers
		found.CountedAt = b.At
	}

	peaks := b.Peaks[slices.Index(spans[:], span)]
	for _, minute := range slices.Sorted(maps.Keys(peaks)) {
		if start := time.Unix(minute*60, 0); span.has(start, now) {
			found.Points = append(found.Points, Point{start, peaks[minute]})
		}
	}

	return found
}
