package history

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// maxText is the longest cause of a stall or a setback, in bytes.
	maxText = 1000
	// maxRead is how much of an error is read for its shape, in bytes.
	maxRead = 4096
)

// Tally counts for one consumer until the next heartbeat. It is safe for concurrent use.
type Tally struct {
	// Settled says that a retry policy or an endpoint settles the consumer's messages. It then counts failures and
	// skipped messages in place of the inbox, because only it knows a failure from a wait.
	Settled atomic.Bool

	recorder *Recorder
	mu       sync.Mutex
	counts   Counts
	errors   []Failure
	handled  bool // see Activity
}

// Count adds counts.
func (t *Tally) Count(c Counts) {
	t.mu.Lock()
	t.counts.Add(c)
	t.handled = t.handled || c.Processed > 0 || c.Duplicate > 0
	t.mu.Unlock()

	if t.recorder.asleep.Load() { // a handler has outlasted the shutdown
		t.recorder.wake(0)
	}
}

// Fail counts a failed attempt of the message with this key, which may be its first. Only the shape and the codes of its
// error are kept. They can still have a name without quotes, see EraseErrors.
func (t *Tally) Fail(key string, first bool, cause string, err error) {
	if e, ok := err.(*driver.Error); ok && e.Err != nil { //nolint:errorlint // only the outermost repeats the claim
		err = e.Err
	}
	text := secret.Mask(fmt.Sprint(err)) // which survives an Error method that panics
	if len(text) > maxRead {
		text = text[:maxRead] + `"` // a quoted value stays one
	}
	now := time.Now()
	f := Failure{Cause: cause, Count: 1, First: now, Last: now}
	f.Text, f.Example = errorkind.Error(text, key), errorkind.WithCodes(text, key)

	t.mu.Lock()
	t.errors = addFailure(t.errors, f)
	t.mu.Unlock()

	c := Counts{Failed: 1}
	if first {
		c.FirstFailed = 1
	}
	t.Count(c)
}

// moveTo adds what was counted to c, and starts from zero. If c has too many buckets, the oldest two become one.
func (t *Tally) moveTo(c *Consumer, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.counts != (Counts{}) {
		c.Buckets = append(c.Buckets, Bucket{now, t.counts})
	}
	if len(c.Buckets) > int(time.Hour/Every) {
		c.Buckets[1].Add(c.Buckets[0].Counts)
		c.Buckets = c.Buckets[1:]
	}
	for _, f := range t.errors {
		c.Errors = addFailure(c.Errors, f)
	}
	t.counts, t.errors = Counts{}, nil
}

// Text returns an error as it may be stored: masked, valid in every database, and short.
func Text(err error) string { return errorkind.Shorten(secret.Mask(err.Error()), maxText) }
