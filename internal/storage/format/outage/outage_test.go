package outage_test

import (
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/outage"
)

const day = 24 * time.Hour

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// consumer plays the life of a consumer that has last worked at start.
type consumer struct {
	log outage.Log
	now time.Time
}

func newConsumer() *consumer { return &consumer{log: outage.Log{Worked: start}, now: start} }

func (c *consumer) down(d time.Duration) *consumer {
	c.now = c.now.Add(d)
	return c
}

func (c *consumer) runs(state outage.State, d time.Duration) *consumer {
	c.log = c.log.With(state, c.now)
	for range d / outage.RecordEvery {
		c.now = c.now.Add(outage.RecordEvery)
		c.log = c.log.With(state, c.now)
	}

	return c
}

func TestAnOutageCountsUntilItsBacklogHasDrained(t *testing.T) {
	t.Parallel()
	returns := func() *consumer { return newConsumer().down(62 * time.Hour) }

	for name, c := range map[string]struct {
		consumer *consumer
		want     time.Time
	}{
		"a deploy":                    {consumer: newConsumer().down(time.Minute).runs(outage.Working, time.Hour)},
		"still down":                  {returns(), start},
		"started, but cannot work":    {returns().runs(outage.Unproven, 2*day), start},
		"busy for less than Keep":     {returns().runs(outage.Working, 23*time.Hour), start},
		"busy for Keep":               {consumer: returns().runs(outage.Working, day)},
		"empty while it has prefetch": {returns().runs(outage.Drained, 0), start},
		"empty later":                 {consumer: returns().runs(outage.Drained, time.Hour)},
		"down again before it drains": {returns().runs(outage.Working, time.Hour).down(3*day).runs(outage.Working, 0), start},
		"down again after it drained": {returns().runs(outage.Working, day).down(day), start.Add(62*time.Hour + day)},
	} {
		if got := c.consumer.log.WaitingSince(c.consumer.now, day); !got.Equal(c.want) {
			t.Errorf("%s: messages wait since %v, want %v", name, got, c.want)
		}
	}
}

func TestTheClaimsOfADailyJobExpire(t *testing.T) {
	t.Parallel()
	const keep = 30 * day
	c := newConsumer()
	for range 365 {
		c.down(day).runs(outage.Working, 0)
		c.log.Horizon = c.log.WaitingSince(c.now, keep).Add(-keep)
	}

	if age := c.now.Sub(c.log.Horizon); age > 3*keep {
		t.Errorf("the purge retains %v", age)
	}
}

func TestShortOutagesDoNotDisplaceALongOne(t *testing.T) {
	t.Parallel()
	c := newConsumer().down(10*day).runs(outage.Working, 0)
	for range 15 {
		c.down(2*time.Hour).runs(outage.Working, 0)
	}

	if got := c.log.WaitingSince(c.now, day); !got.Equal(start) {
		t.Errorf("messages wait since %v, want %v", got, start)
	}
}

func TestTheStoredFormStays(t *testing.T) {
	t.Parallel()
	const stored = `[{"began":"2026-01-01T00:00:00Z","ended":"2026-01-02T00:00:00Z"}]`
	past := []outage.Outage{{Began: start, Ended: start.Add(day)}}

	if got := outage.Encode(past); got != stored {
		t.Errorf("Encode: %s", got)
	}
	if got, err := outage.Decode(stored); err != nil || !slices.Equal(got, past) {
		t.Errorf("Decode: %v, %v", got, err)
	}
}
