package procedure

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
)

// handlerTime is the default of inbox.Config.Deadline.
const handlerTime = time.Minute

// hold is the step hold. It records each new restore in the phase hold, and waits until the services obey that: then no
// handler runs, and no timer fires. It also records the operator's declarations.
//
// It returns the databases whose services were running before the hold, in this run of the command or an earlier one.
// Each database is recorded on its own, so after an error some may be on hold, and others not.
func hold(ctx context.Context, s step, in incident) (startedEarly databases, err error) {
	if err := recordKeyRuleTimes(ctx, in); err != nil {
		return nil, err
	}

	held := in.restored.inPhase(recovery.Hold)
	for _, d := range held {
		if d.restore.ID != 0 { // an earlier run has recorded it
			continue
		}
		if err := d.enter(ctx, recovery.Hold, "recover-hold", in.config.Note); err != nil {
			return nil, err
		}
	}

	running := make(map[*database]bool)
	for _, d := range held {
		relaying, err := d.store.Relaying(ctx) // the service may have started while the operator read the question
		if err != nil {
			return nil, d.failed(err)
		}
		running[d] = d.ranAtCheck || relaying

		if err := awaitHold(ctx, s, d, running[d]); err != nil {
			return nil, err
		}
	}

	for _, d := range in.restored {
		early, err := markEarlyStart(ctx, d, running[d])
		if err != nil {
			return nil, d.failed(err)
		}
		if early {
			startedEarly = append(startedEarly, d)
		}
	}

	return startedEarly, recordStableReferences(ctx, in)
}

// timeUntilHeld decides how long a hold needs to take effect, from the moment at which its record was read. An instance
// notices the phase only after a while, and then its handlers must end. The hold also lasts until the time of the
// restore, because work before that time would count as lost work.
func timeUntilHeld(restore recovery.Restore, handlersMayRun bool) time.Duration {
	obeyedAt := restore.Changed.Add(2 * recovery.Notice)
	if handlersMayRun {
		obeyedAt = obeyedAt.Add(handlerTime)
	}

	return times.Later(obeyedAt, restore.At).Sub(restore.Now)
}

// awaitHold waits by the clock alone: nothing shows whether a handler still runs.
func awaitHold(ctx context.Context, s step, d *database, running bool) error {
	handlersMayRun := running && d.hasConsumers()
	end := time.Now().Add(timeUntilHeld(d.restore, handlersMayRun))
	restoredAt := times.Stamp(d.restore.At)

	err := s.await(ctx, "handlers that still run may repeat numbers", func(ctx context.Context) (advice.Text, error) {
		switch left := time.Until(end); {
		case left <= 2*recovery.Notice: // so short a wait is neither printed nor skipped
			return nil, backoff.Sleep(ctx, left)
		case handlersMayRun:
			return advice.Textf("The service of %s runs: its handlers get %s more to end.", d.Name, left.Round(time.Second)), nil
		default:
			return advice.Textf("The time of the restore, %s, has not come yet.", restoredAt), nil
		}
	})
	if err != nil {
		return err
	}

	s.reachedf("%s is held, after the restore of %s: no handler runs, and no timer fires.", d.Name, restoredAt)
	if running {
		s.printf(Warning, "Its service is running. If it started before the hold, it may have fired cancelled timers, "+
			"repeated calls, handled messages before older ones, and reused numbers, which become dead letters.")
	}

	return nil
}

// markEarlyStart reports whether a service has started before its hold, and stores that for later runs of the command.
func markEarlyStart(ctx context.Context, d *database, seemedToRun bool) (bool, error) {
	marks, err := d.store.Marked(ctx, recovery.StartedEarly)
	switch {
	case err != nil:
		return false, err
	case len(marks) > 0:
		return true, nil
	case !seemedToRun:
		return false, nil
	}

	// A young backup has a relay's lease that has not ended. After the wait, only a running service still has one.
	relaying, err := d.store.Relaying(ctx)
	if !relaying {
		return false, err
	}

	return true, d.store.SetMark(ctx, d.restore.ID, recovery.StartedEarly, "")
}
