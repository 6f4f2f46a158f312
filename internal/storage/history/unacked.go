package history

import (
	"maps"
	"slices"
	"time"
)

const (
	// passingAge is how long an instance must have had a message to report any. Younger ones are in transit: a report
	// would still show them as a backlog long after they were done.
	passingAge = time.Second
	// unackedStaleAfter is how long a report counts. An instance that has missed a heartbeat may have died, and the broker
	// then counts its messages again.
	unackedStaleAfter = Every * 3 / 2
	// unackedKept is how long a report stays in its row. An idle instance renews it with its samples.
	unackedKept = 5 * emptyEvery
	// shortID is how much of an instance's ID names its report. The reports of all instances share one column.
	shortID = 10
)

// Unacked describes the messages of one consumer that an instance has received from the broker, and has not settled.
type Unacked struct {
	Count int64 `json:"count,omitempty"`
	// Waiting is the part of Count that no handler runs yet, and Age is how long ago the oldest of these arrived.
	Waiting int64         `json:"waiting,omitempty"`
	Age     time.Duration `json:"age,omitempty"`
	// Uncounted says that the broker's depth is known to leave them out.
	Uncounted bool `json:"uncounted,omitempty"`
}

// UnackedOf sums up the arrival times of messages, which it sorts. It takes the oldest ones to be those that run, so
// that a long run never looks like a long wait.
func UnackedOf(arrivals []time.Time, running int, now time.Time) Unacked {
	slices.SortFunc(arrivals, time.Time.Compare)
	if len(arrivals) == 0 || now.Sub(arrivals[0]) < passingAge {
		return Unacked{}
	}

	u := Unacked{Count: int64(len(arrivals))}
	if running < len(arrivals) {
		u.Waiting = int64(len(arrivals) - running)
		u.Age = now.Sub(arrivals[running])
	}

	return u
}

// UnackedReport is what a running instance has written with its latest heartbeat.
type UnackedReport struct {
	Unacked

	Process string
}

// storedUnacked is the report of one instance in the row of a consumer. A report of zero is not repeated with each
// heartbeat, so the instance's own row says how recent a report is.
type storedUnacked struct {
	Unacked

	// Written is in seconds since 1970.
	Written int64 `json:"written"`
}

// WatchUnacked makes each heartbeat report the unacknowledged messages of a consumer. read returns false if it cannot
// tell, and must not wait.
func (r *Recorder) WatchUnacked(consumer string, read func() (Unacked, bool)) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.unacked[consumer] = read
	delete(r.reportedNone, consumer)
}

// readUnacked returns the reports of all consumers, and names the consumers whose rows must be written for them.
func (r *Recorder) readUnacked() (reports map[string]Unacked, due []string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	reports = make(map[string]Unacked, len(r.unacked))
	for consumer, read := range r.unacked {
		u, known := read()
		if !known {
			continue
		}

		reports[consumer] = u
		if u.Count > 0 {
			delete(r.reportedNone, consumer) // a write that fails may still commit
		}
		if !r.reportedNone[consumer] {
			due = append(due, consumer)
		}
	}

	return reports, due
}

// noteReported takes the reports of a write that has succeeded.
func (r *Recorder) noteReported(reports map[string]Unacked) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for consumer, u := range reports {
		r.reportedNone[consumer] = u.Count == 0
	}
}

func unackedKey(instanceID string) string { return instanceID[:min(shortID, len(instanceID))] }

func (b *storedBacklog) addUnacked(instanceID string, u Unacked, now time.Time) {
	maps.DeleteFunc(b.Unacked, func(_ string, s storedUnacked) bool { return now.Sub(time.Unix(s.Written, 0)) > unackedKept })
	if b.Unacked == nil {
		b.Unacked = make(map[string]storedUnacked)
	}
	b.Unacked[unackedKey(instanceID)] = storedUnacked{u, now.Unix()}
}

// uncounted adds up the recent reports of messages that the samples leave out.
func (b *storedBacklog) uncounted(now time.Time) (n int64) {
	for _, s := range b.Unacked {
		if s.Uncounted && now.Sub(time.Unix(s.Written, 0)) <= unackedStaleAfter {
			n += s.Count
		}
	}

	return n
}

// unackedReports returns the reports of the instances that run, and have missed no heartbeat.
func (b *storedBacklog) unackedReports(instances []InstanceRow, now time.Time) (all []UnackedReport) {
	for _, in := range instances {
		s, reported := b.Unacked[unackedKey(in.ID)]
		if reported && !in.Ended && now.Sub(in.Seen) <= unackedStaleAfter {
			all = append(all, UnackedReport{s.Unacked, in.Process})
		}
	}

	return all
}
