package outbox

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
)

const (
	// A step deletes at most so many expired messages, and fewer if it would take longer than expireTime.
	expireRows = 1000
	expireTime = 200 * time.Millisecond
	// expireRest is how many times its own duration a step rests, so that sending keeps the database.
	expireRest = 2
)

// expiry deletes sent messages when their time is over. It runs beside a relay, while that leads. Each row has its own
// deadline, so this does not depend on the setting.
type expiry struct {
	work *jobs.Runner // nil unless it runs
}

// follow starts or stops it.
func (e *expiry) follow(ctx context.Context, o *Outbox, runs bool) {
	switch {
	case !runs && e.work != nil:
		_ = e.work.Stop(nil) // a job has no error
		e.work = nil
	case runs && e.work == nil:
		scan := &expiryScan{outbox: o, limit: expireRows}
		e.work = jobs.NewRunner(ctx)
		e.work.Repeat(jobs.Job{Kind: jobs.SentPurge, Step: scan.step, Heartbeats: []jobs.Heartbeat{o.link}})
	}
}

// expiryScan is what one step of the expiry tells the next.
type expiryScan struct {
	outbox *Outbox
	last   recovery.Expiry
	limit  int // of the next step's rows
}

func (s *expiryScan) step(ctx context.Context) jobs.Result {
	config := s.outbox.config
	began := time.Now()
	err := s.deleteExpired(ctx)
	took := time.Since(began)

	s.limit = min(2*s.limit, expireRows)
	if took > expireTime {
		s.limit = max(expireRows/50, s.limit/4)
	}

	result := jobs.Result{Err: err, Inconclusive: errors.Is(err, recovery.ErrNoTable), Wait: jobs.SentPurge.Every}
	if err != nil && ctx.Err() == nil && !result.Inconclusive {
		config.Logger.WarnContext(ctx, "outbox: expired messages stay in sekali_sent for now: "+
			"the relay needs SELECT and DELETE on it", "err", err)
	}

	if err == nil && s.last.Wait == 0 { // more rows have expired
		result.Wait = max(expireRest*took, jobs.AtOnce)
		return result
	}

	if config.KeepSent > 0 {
		result.Wait = min(result.Wait, config.KeepSent)
	}
	if err == nil && s.last.Wait > 0 {
		result.Wait = min(result.Wait, max(s.last.Wait, time.Second))
	}
	s.last = recovery.Expiry{}

	return result
}

func (s *expiryScan) deleteExpired(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()

	store, err := s.outbox.link.Store(ctx)
	if err == nil {
		s.last, err = store.Expire(ctx, s.last.From, s.limit)
	}

	return err
}
