package procedure

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
)

// resume is the step resume. It ends the hold, so that live messages, deferred messages and timers run. Each database is
// resumed on its own: after an error, the earlier ones work, and the others stay on hold.
func resume(ctx context.Context, s step, in incident) error {
	for _, d := range in.restored.onHold() {
		if err := putReplayFirst(ctx, in, d); err != nil {
			return err
		}
		if err := d.enter(ctx, recovery.Done, "recover-done", in.config.Note); err != nil {
			return err
		}

		if d.hasConsumers() {
			s.printf(Result, "%s handles all messages and timers again.", d.Name)
		} else { // it needed no replay, so the step start has not asked for it
			s.printf(Result, "Start the service of %s now.", d.Name)
		}
	}

	return nil
}

// abandon is the only step of --abandon. It ends the hold without the rest of the recovery. If a write fails, it also
// returns the restored databases, so that the error can name the ones that stay on hold.
func abandon(ctx context.Context, s step, in incident) (databases, error) {
	restored, err := openRestored(ctx, in)
	if err != nil {
		return nil, err
	}
	onHold := restored.onHold()
	if len(onHold) == 0 {
		s.printf(Result, "No recovery of %s is under way.", restored.names())
		return nil, nil
	}

	for _, d := range restored.inPhase(recovery.Hold) {
		adviseSequences(ctx, s, d, d.store.DB)
	}

	const effect = "work without the rest of the recovery: lost messages stay lost, cancelled timers may fire, and numbers may repeat"
	if in.config.DryRun {
		s.printf(Result, "%s would %s.", onHold.names(), effect)
		return nil, nil
	}
	if err := in.config.confirm("Let " + onHold.names() + " " + effect); err != nil {
		return nil, err
	}

	for _, d := range onHold {
		if err := stopWithholding(ctx, s, d); err != nil {
			return restored, d.failed(err)
		}
		if err := d.enter(ctx, recovery.Done, "recover-abandon", in.config.Note); err != nil {
			return restored, err
		}
	}
	s.printf(Result, "%s may %s. Next: %s", onHold.names(), effect, advice.Reconcile)

	return nil, nil
}

// stopWithholding lets further repeated events pass. The withheld events stay, because sending them cannot be undone.
func stopWithholding(ctx context.Context, s step, d *database) error {
	guarded, err := d.store.Marked(ctx, recovery.Guarded)
	withheld, countErr := recovery.CountWithheld(ctx, d.store.DB)
	if err := errors.Join(err, countErr); err != nil {
		return err
	}
	if withheld > 0 {
		s.printf(Warning, "%s withholds %s. Retry or discard them: %s",
			d.Name, advice.Plural(withheld, "repeated event"), advice.OutboxList.In(d.Name))
	}

	return d.store.ClearMark(ctx, d.restore.ID, recovery.Guarded, guarded...)
}
