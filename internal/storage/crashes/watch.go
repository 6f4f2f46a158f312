package crashes

import (
	"context"
	"time"
)

const (
	// waryAfterDeath must exceed the broker's ack deadline. Google Pub/Sub allows 10 minutes.
	waryAfterDeath = 15 * time.Minute
	// waryAfterStart lets the redeliveries arrive after a longer downtime.
	waryAfterStart = time.Minute
	// waryAfterMark covers the copies of a marked message, which no broker flags: a crash makes a relay send again.
	waryAfterMark = time.Minute
	// soleRenewEvery replaces RenewEvery while a service has one instance.
	soleRenewEvery = 30 * time.Second
)

// Wary reports that an instance may have died recently, so every message is a suspect.
func (l *Ledger) Wary() bool { return l.wary.Load() || l.WaryOfCopies() }

// WaryOfCopies replaces Wary for a message that its broker flags as a first delivery. No process has died while it ran
// that delivery, but it may be a copy of a message whose mark was found recently. If that message has died
// alone, it is likely to crash the process again, so a Ledger that watches instances looks for its copies for longer.
func (l *Ledger) WaryOfCopies() bool {
	return isWithin(l.metMark.Load(), waryAfterMark) || l.wary.Load() && isWithin(l.metAlone.Load(), waryAfterDeath)
}

// ExpectCopies makes first deliveries suspects for a while, after a sign that a process has died during a run.
func (l *Ledger) ExpectCopies() {
	l.metMark.Store(new(time.Now()))
}

// LookBack precedes the first delivery, and expects copies if another process may have died during a run. No flagged
// redelivery reports a death during a stored retry, and the retry itself comes again only after its lease. A copy can
// be quicker. The marks of living processes count, too, because they look the same.
func (l *Ledger) LookBack(ctx context.Context, service string) {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()

	found, err := l.store.HasMarks(ctx, waryAfterDeath, Subject(nil, service))
	if err != nil {
		l.log.Debug("the marks that count crashes were not read", "err", err)
	}
	if found {
		l.ExpectCopies()
	}
}

func isWithin(event *time.Time, span time.Duration) bool {
	return event != nil && time.Since(*event) < span
}

// Watch is for a broker that does not flag redeliveries. Until Close, it keeps a mark on the service itself, and reads
// the marks of the other instances. It returns after the first reading.
func (l *Ledger) Watch(ctx context.Context, service string) {
	subject := Subject(nil, service)
	var since time.Time // of the first reading

	look := func(ctx context.Context) (wait time.Duration) {
		began := time.Now()
		others, stored := l.Mark(ctx, subject, false)
		if !stored {
			return RenewEvery
		}
		if since.IsZero() {
			since = time.Now()
		}

		wary, expired := judgeInstances(others, began.Sub(since))
		if l.wary.Store(wary); expired {
			l.Clear(subject) // running instances store their marks again
			l.Mark(ctx, subject, false)
		}
		if len(others) == 0 {
			return soleRenewEvery
		}
		return RenewEvery
	}

	wait := look(ctx)
	l.workers.Go(func() {
		for {
			select {
			case <-time.After(wait):
				wait = look(l.lifetime)
			case <-l.lifetime.Done():
				return
			}
		}
	})
}

// judgeInstances reads the marks of a service's other instances. A restart can be quicker than SilentAfter, so an
// instance counts as alive only if it has renewed its mark while this process watched. expired reports that instances
// have died, but that all their messages must have come again.
func judgeInstances(others []Mark, watched time.Duration) (wary, expired bool) {
	for _, m := range others {
		switch {
		case m.Age < min(watched, SilentAfter):
		case m.Age < waryAfterDeath || watched < waryAfterStart:
			return true, false
		default:
			expired = true
		}
	}
	return false, expired
}
