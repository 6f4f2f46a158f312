package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
)

// throttle is the backpressure on a topic that has a full queue. Each attempt leaves a copy in the topic's other queues.
// So only the oldest messages are retried, and the window doubles while the broker confirms.
type throttle struct {
	window  int   // rows in a page
	after   int64 // the rows that wait have larger ids
	retryAt time.Time
	waits   *backoff.Backoff
}

// pass notes that a row has left the outbox.
func (t *throttle) pass(r *row) { t.window, t.after = min(t.window+1, pageRows), r.id }

// throttles by topic.
type throttles map[string]*throttle

// update notes the results of a page. Both lists are in the order of ids.
func (ts throttles) update(sent, nacked []*row, now time.Time) {
	for _, r := range sent {
		if t := ts[r.topic]; t != nil {
			t.pass(r)
			t.waits.Reset()
		}
	}

	seen := make(map[string]bool)
	for _, r := range nacked {
		if !seen[r.topic] {
			seen[r.topic] = true
			ts.pause(r, now)
		}
	}
}

// pause lets a topic wait, and then go on with its row first. The more topics wait, the longer the
// pause, so that their retries leave time for the others.
func (ts throttles) pause(first *row, now time.Time) {
	t := ts[first.topic]
	if t == nil {
		t = &throttle{waits: backoff.New(failFirst, failLimit)}
		ts[first.topic] = t
	}

	t.window = 1
	t.after = first.id - 1
	t.retryAt = now.Add(t.waits.Next() + time.Duration(len(ts)-1)*20*time.Millisecond)
}

// paused returns the topics that a query can leave out.
func (ts throttles) paused(now time.Time) (topics []string) {
	for topic, t := range ts {
		if now.Before(t.retryAt) && encoded(topic) {
			topics = append(topics, topic)
		}
	}
	return topics
}

// rewind moves the start of a page before the rows that are retried, however long they have waited.
func (ts throttles) rewind(from int64, now time.Time) int64 {
	for _, t := range ts {
		if !now.Before(t.retryAt) {
			from = min(from, t.after)
		}
	}
	return from
}

// trim removes the rows beyond the window of their topic. If the page reaches the end of the table, topics
// that have caught up are throttled no longer.
func (ts throttles) trim(page []*row, complete bool, now time.Time) []*row {
	if len(ts) == 0 {
		return page
	}

	rows := make(map[string]int)
	page = slices.DeleteFunc(page, func(r *row) bool {
		rows[r.topic]++
		t := ts[r.topic]
		return t != nil && (now.Before(t.retryAt) || rows[r.topic] > t.window)
	})

	if complete {
		maps.DeleteFunc(ts, func(topic string, t *throttle) bool { return rows[topic] == 0 && !now.Before(t.retryAt) })
	}
	return page
}
