// Package outage remembers the times in which no instance of a consumer worked, and tells a purge what follows from them.
//
// A duplicate that waits in the queue during an outage needs its claim when the consumer returns, however old that claim
// is by then. So a purge counts its retention back from the beginning of the outage, until the backlog has drained.
package outage

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"
)

const (
	// RecordEvery is how often an instance records that its consumer works.
	RecordEvery = 10 * time.Minute
	// shortest is the longest silence that is no outage. The retention itself must cover it.
	shortest = time.Hour
	// mostPast limits a Log. A job that runs once a day has an outage between any two runs, and hardly any working
	// time. Forgotten outages count as working time, so the claims of such a job still expire.
	mostPast = 10
)

// Outage is a time without a working instance. Began can be up to RecordEvery too early.
type Outage struct {
	Began time.Time `json:"began"`
	Ended time.Time `json:"ended"`
}

func (o Outage) length() time.Duration { return o.Ended.Sub(o.Began) }

// State is what an instance knows about its consumer.
type State int

const (
	// Unproven means that the instance has just started, or cannot handle messages.
	Unproven State = iota
	// Working means that the instance handles messages, or is ready for them.
	Working
	// Drained is Working with an empty queue.
	Drained
)

// Log has the outages of one consumer. Its times are by the database's clock.
type Log struct {
	// Worked is when an instance last worked. It is zero if that is unknown.
	Worked time.Time
	// Past has the outages that have ended, the oldest first. None ends after Worked.
	Past []Outage
	// Horizon is the consumer's horizon. It is not stored with the log.
	Horizon time.Time
}

// With returns the log after an instance has reported its state.
func (l Log) With(state State, now time.Time) Log {
	if state == Unproven {
		l.Worked = cmp.Or(l.Worked, now)
		return l
	}

	l.Past = l.all(now)
	l.Worked = now
	if state == Drained {
		// Right after an outage, the count of a queue leaves out the messages that instances have prefetched.
		l.Past = slices.DeleteFunc(l.Past, func(o Outage) bool { return now.Sub(o.Ended) >= RecordEvery })
	}
	if len(l.Past) > mostPast {
		i := l.leastNeeded()
		l.Past = slices.Delete(l.Past, i, i+1)
	}

	return l
}

// all returns a copy of Past, followed by the outage that lasts until now, if there is one.
func (l Log) all(now time.Time) []Outage {
	all := slices.Clone(l.Past)
	if !l.Worked.IsZero() && now.Sub(l.Worked) > shortest {
		all = append(all, Outage{Began: l.Worked, Ended: now})
	}

	return all
}

// leastNeeded returns the index of the outage to forget: the oldest if purges have passed it, and otherwise the shortest.
// The latest outage always stays.
func (l Log) leastNeeded() int {
	if l.Past[0].Ended.Before(l.Horizon) {
		return 0
	}

	earlier := l.Past[:len(l.Past)-1]
	found := slices.MinFunc(earlier, func(a, b Outage) int { return cmp.Compare(a.length(), b.length()) })

	return slices.Index(earlier, found)
}

// WaitingSince returns the beginning of the oldest outage whose backlog may still be queued, or zero. A busy queue is
// never seen empty, so a backlog also counts as drained when the consumer has worked for keep since its outage.
func (l Log) WaitingSince(now time.Time, keep time.Duration) (since time.Time) {
	var worked time.Duration
	workedUntil := now
	for _, o := range slices.Backward(l.all(now)) {
		worked += workedUntil.Sub(o.Ended)
		if worked >= keep {
			break
		}
		since = o.Began
		workedUntil = o.Began
	}

	return since
}

// Encode returns the stored form of Log.Past.
func Encode(past []Outage) string {
	stored := make([]Outage, len(past))
	for i, o := range past {
		stored[i] = Outage{Began: o.Began.UTC(), Ended: o.Ended.UTC()}
	}
	text, _ := json.Marshal(stored) //nolint:errchkjson // it has only times of the database's clock

	return string(text)
}

// Decode is the reverse of Encode. An empty text has no outages.
func Decode(text string) (past []Outage, err error) {
	if text != "" {
		err = json.Unmarshal([]byte(text), &past)
	}

	return past, err
}
