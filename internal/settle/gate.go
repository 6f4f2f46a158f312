package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/backoff"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// The waits between two probes of a paused consumer.
	probeFirst = 200 * time.Millisecond
	probeLimit = 5 * time.Second

	// deathLimit: if so many messages in a row become dead letters, the fault is
	// probably not theirs.
	deathLimit = 20

	// patience limits how long a delivery waits: half of RabbitMQ's consumer timeout of
	// 30 min, at which it would close the channel.
	patience = 15 * time.Minute
)

// gate pauses a consumer: its database is away, its configuration is wrong, or all of
// its messages fail. While it is closed, one delivery at a time runs as a probe. The
// others wait until a probe succeeds.
type gate struct {
	log    *slog.Logger
	report func(why error) // tells operators that the consumer is paused; nil if it resumed
	probes chan struct{}   // capacity 1: who has sent may probe

	mu     sync.Mutex
	opened chan struct{} // nil while the gate is open; closed when it opens
	why    error         // it closed
	since  time.Time
	waits  *backoff.Backoff
	claim  bool // a claim proves that the cause is gone; otherwise a message has to be settled
	deaths int  // dead letters in a row
	good   int  // messages whose handlers succeeded, and 1
	tried  int  // good at the last probe
	outage outage
}

func newGate(log *slog.Logger, report func(why error)) *gate {
	return &gate{log: log, report: report, probes: make(chan struct{}, 1), waits: backoff.New(probeFirst, probeLimit), good: 1}
}

var errPatience = errors.New("the consumer was paused for as long as a delivery may wait")

// enter waits until the gate opens, or until the caller may probe. A caller that
// probes must call claimed or probed afterwards, until one has ended the probe.
func (g *gate) enter(ctx context.Context, until *time.Time) (probe bool, err error) {
	for {
		if err := context.Cause(ctx); err != nil {
			return false, err
		}
		opened := g.closed()
		if opened == nil {
			return false, nil
		}
		if until.IsZero() {
			*until = time.Now().Add(patience)
		}
		over := time.NewTimer(time.Until(*until))
		defer over.Stop()
		select {
		case <-opened:
			continue
		case <-ctx.Done():
			return false, context.Cause(ctx)
		case <-over.C:
			g.mu.Lock()
			defer g.mu.Unlock()
			return false, fmt.Errorf("%w: %w", errPatience, g.why)
		case g.probes <- struct{}{}:
		}
		g.mu.Lock()
		wait := g.probeWait()
		g.mu.Unlock()
		if err := backoff.Sleep(ctx, wait); err != nil {
			<-g.probes
			return false, err
		}
		return true, nil
	}
}

func (g *gate) closed() chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.opened
}

// claimed is called when a probe has its claim. If that proves that the database works, the probe
// has ended, no matter how long its handler takes.
func (g *gate) claimed() (ended bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.claim {
		g.open()
		<-g.probes
	}
	return g.claim
}

// probed ends a probe. If the gate closed because messages became dead letters, one has to succeed.
func (g *gate) probed(settled bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if settled && g.deaths < deathLimit && !g.outage.active() {
		g.open()
	}
	<-g.probes
}

// open lets all deliveries continue. The caller holds mu.
func (g *gate) open() {
	if g.opened == nil {
		return
	}
	close(g.opened)
	g.opened = nil
	g.report(nil)
	g.log.Info("consumer resumed", "paused_for", time.Since(g.since).Round(time.Millisecond))
}

// close pauses the consumer, and tells operators why if it was not paused. The caller holds mu.
func (g *gate) close(claim bool, text string, reason error, args ...any) {
	if g.opened != nil {
		g.claim = g.claim && claim
		if cause(reason) != cause(g.why) {
			g.why = reason
			g.report(reason)
		}
		return
	}
	g.opened, g.why, g.since, g.claim = make(chan struct{}), reason, time.Now(), claim
	g.log.Error(text, args...)
	g.report(reason)
}

func cause(why error) string { return inbox.Event{Err: why}.Cause() }

// pause closes the gate after an error that concerns all messages.
func (g *gate) pause(err error) {
	cause := "the database accepts no work; it resumes by itself"
	if inbox.ClassOf(err) == driver.Config {
		cause = "configuration error; nothing is lost, and it resumes when the error is fixed"
	}
	text := "consumer paused: " + cause
	if errors.Is(err, inbox.ErrPaused) {
		text = "consumer paused by an operator: its messages wait until it is resumed"
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.outage.active() && time.Now().After(g.outage.nextProbe) {
		g.outage.nextProbe = time.Now().Add(g.waits.Next())
	}
	e, ok := errors.AsType[*inbox.Error](err)
	g.close(!ok || !e.Claimed, text, fmt.Errorf("%s: %w", cause, err), "err", err)
}

// died counts messages in a row whose handler gave them up. err is why the last one failed. It reports whether
// there were too many already, so that this one is not at fault.
func (g *gate) died(err error) (spare bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	spare = g.deaths >= deathLimit
	g.deaths++
	if g.deaths >= deathLimit {
		const cause = "its last messages all became dead letters; it tries one every few seconds, and resumes when one succeeds"
		why := fmt.Errorf("%s; the last error: %v", cause, err) //nolint:errorlint // the cause is that all of them fail
		g.close(false, "consumer paused: "+cause, why, "dead_letters", deathLimit, "err", err)
	}
	return spare
}

// succeeded ends the row. ran is false for a duplicate: its handler did not run, so it says nothing
// about the others.
func (g *gate) succeeded(ran bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.deaths = 0
	if ran {
		g.good++
	}
}

// successes grows with every message whose handler succeeds.
func (g *gate) successes() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.good
}
