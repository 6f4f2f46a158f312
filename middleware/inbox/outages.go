package inbox

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/outage"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// uptime follows one consumer of this process from heartbeat to heartbeat. A running process proves little, because
// it may be about to crash or to open its circuit breaker. So the consumer counts as working only when it has handled
// a message, or has been ready for a whole outage.RecordEvery.
type uptime struct {
	readySince time.Time // zero while the consumer cannot handle messages
	introduced bool      // the store has got a state of this process
	recorded   time.Time // when the store last got another state than outage.Unproven
}

// observe takes one heartbeat, and returns the consumer's state.
func (u *uptime) observe(p Process, paused bool, seen history.Activity, now time.Time) outage.State {
	stopped := paused || p.Stopped != ""
	if stopped || p.Ended || seen.Stalled {
		u.readySince = time.Time{}
	} else if u.readySince.IsZero() {
		u.readySince = now
	}
	longReady := !u.readySince.IsZero() && now.Sub(u.readySince) >= outage.RecordEvery

	switch {
	case stopped, !seen.Handled && !longReady:
		return outage.Unproven
	case seen.Empty:
		return outage.Drained
	default:
		return outage.Working
	}
}

func (u *uptime) isDue(state outage.State, now time.Time) bool {
	return !u.introduced || state != outage.Unproven && now.Sub(u.recorded) >= outage.RecordEvery
}

// recordUptime tells later purges which consumers work. It must precede the heartbeat: after an upgrade, only the rows
// that the heartbeat replaces show since when the service was down. The caller holds the reporter's lock.
func (b *Inbox) recordUptime(all []Process) {
	store, ok := b.store.(sqldb.InboxStore)
	if !ok {
		return
	}

	r := &b.reporter
	if r.uptimes == nil {
		r.uptimes = make(map[string]*uptime)
	}
	now := time.Now()
	due := make(map[string]outage.State)
	for _, p := range all {
		u := r.uptimes[p.Consumer]
		if u == nil {
			u = new(uptime)
			r.uptimes[p.Consumer] = u
		}
		state := u.observe(p, b.registry.isPaused(p.Consumer), b.recorder.TakeActivity(p.Consumer), now)
		if u.isDue(state, now) {
			due[p.Consumer] = state
		}
	}

	ctx, cancel := context.WithTimeout(context.Background(), ReportEvery/2)
	defer cancel()
	if err := store.RecordStates(ctx, due); err != nil { // the next heartbeat tries again; meanwhile purges retain more
		b.config.Logger.Debug("purges cannot see that the consumers of this process work", "err", err)
		return
	}

	for consumer, state := range due {
		r.uptimes[consumer].introduced = true
		if state != outage.Unproven {
			r.uptimes[consumer].recorded = now
		}
	}
}

func (g *registry) isPaused(consumer string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	return errors.Is(g.m[consumer].err, ErrPaused)
}

// outageSince returns the beginning of the oldest pause or outage whose duplicates may still be queued, or zero.
func (b *Inbox) outageSince(ctx context.Context, row Consumer, now time.Time, keep time.Duration) (time.Time, error) {
	var since time.Time
	if store, ok := b.store.(sqldb.InboxStore); ok {
		log, err := store.Outages(ctx, row.Name)
		if err != nil {
			return time.Time{}, err
		}
		since = log.WaitingSince(now, keep)
	}

	if row.Paused() && (since.IsZero() || row.PausedSince.Before(since)) {
		since = row.PausedSince
	}

	return since, nil
}
