package history

import "time"

// Activity is what this instance has seen of one consumer.
type Activity struct {
	// Handled says that a message was processed or skipped as a duplicate since the last TakeActivity.
	Handled bool
	// Stalled says that the broker, the subscription or the handlers keep messages from running.
	Stalled bool
	// Empty says that the latest count of the queue is recent, and has found no message.
	Empty bool
}

// TakeActivity returns the activity of a consumer, and resets Handled.
func (r *Recorder) TakeActivity(consumer string) (a Activity) {
	tally := r.Tally(consumer)
	tally.mu.Lock()
	a.Handled = tally.handled
	tally.handled = false
	tally.mu.Unlock()

	r.mu.Lock()
	defer r.mu.Unlock()

	for _, s := range r.stalls {
		holdsMessages := !s.Recurs && (s.Part == Broker || s.Part == Database || s.Part == Subscription || s.Part == Handlers)
		if holdsMessages && (s.Consumer == "" || s.Consumer == consumer) {
			a.Stalled = true
		}
	}
	count := r.sampled[consumer]
	a.Empty = count.Waiting == 0 && count.Behind == 0 && time.Since(count.At) < sampleAge

	return a
}
