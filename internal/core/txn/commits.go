package txn

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// The sample has the last perPeriod commits of each samplePeriod. A failover takes longer than a period, so commits
	// on the new server cannot displace the last commits on the old server.
	samplePeriod, perPeriod = 50 * time.Millisecond, 16
	// maxSample stops new periods while nothing checks the sample.
	maxSample = 1000
	// maxCommitAge keeps claims out of the sample that a user's own cleanup job may delete.
	maxCommitAge = time.Hour
)

// Commit is one claim of a transaction whose commit the database has confirmed.
type Commit struct {
	Consumer, Key string
	// ProcessedAt is by the database's clock, and confirmed by the clock of this process.
	ProcessedAt, confirmed time.Time
}

// Commits is a sample of the latest commits of an inbox, with which a service notices that its database has lost some.
type Commits struct {
	// Store has the claims.
	Store driver.Store
	// On makes Add record commits.
	On atomic.Bool

	mu     sync.Mutex
	closed []Commit // of earlier periods, oldest first
	open   []Commit // of the current period
	opened time.Time
}

// Add records that a new claim was committed.
func (c *Commits) Add(r *driver.Record) {
	if !c.On.Load() {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	now := time.Now()
	if now.Sub(c.opened) >= samplePeriod {
		c.closePeriod()
		c.opened = now
	}
	if len(c.open) == perPeriod {
		c.open = slices.Delete(c.open, 0, 1)
	}
	c.open = append(c.open, Commit{r.Claim.Consumer, r.Claim.Key, r.ProcessedAt, now})
}

func (c *Commits) closePeriod() {
	if len(c.closed) < maxSample {
		c.closed, c.open = append(c.closed, c.open...), c.open[:0]
	}
}

// Check passes the sample to check, oldest first, unless it is empty. After an error, the whole sample stays. Otherwise
// only the newest intact commits stay, because a standby may still lack them. Calls must not overlap.
func (c *Commits) Check(check func(sample []Commit) (intact []Commit, err error)) error {
	c.mu.Lock()
	c.closePeriod()
	sample := slices.Clone(c.closed)
	c.mu.Unlock()
	if len(sample) == 0 {
		return nil
	}

	intact, err := check(sample)
	if err != nil {
		return err
	}
	old := func(commit Commit) bool { return time.Since(commit.confirmed) > maxCommitAge }
	intact = slices.DeleteFunc(intact[max(0, len(intact)-perPeriod):], old)

	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = slices.Replace(c.closed, 0, len(sample), intact...)

	return nil
}
