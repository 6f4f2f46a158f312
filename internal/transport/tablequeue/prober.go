package tablequeue

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
)

const (
	// probeEvery is how often each queue with blocked lanes gets a probe.
	probeEvery = 5 * time.Second
	// probeRest is how long a retry waits before it can be a probe.
	probeRest = 30 * time.Second
	// A failed probe is followed by a pause of probePause times its duration, so timeouts cost other messages little.
	probePause      = 4
	probePauseLimit = 2 * time.Minute
)

// prober finds the end of an outage, after which lanes would otherwise wait for up to an hour of backoff. It runs one
// retry early, which costs no attempt. The blocked lanes take turns, and each success allows two more probes.
type prober struct {
	allowed     int
	after       queued.LaneID
	pausedUntil time.Time
}

func (p *prober) allowOne() {
	if time.Now().After(p.pausedUntil) {
		p.allowed = max(p.allowed, 1)
	}
}

// find returns the rows to probe with. It ignores an error, which the reader's next statement meets again.
func (p *prober) find(ctx context.Context, u queued.Queue, room int) (ids []int64) {
	if p.allowed == 0 {
		return nil
	}

	ids, p.after, _ = u.FindProbes(ctx, p.after, probeRest, min(room, p.allowed))
	p.allowed -= len(ids)
	if len(ids) == 0 {
		p.allowed = 0
	}

	return ids
}

func (p *prober) note(run *pageRun) {
	switch {
	case run.page.Due.IsZero():
	case run.claimed:
		p.allowed += 2
	default:
		p.pausedUntil = time.Now().Add(min(probePause*time.Since(run.began), probePauseLimit))
	}
}
