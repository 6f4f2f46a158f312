package settle

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The events of a traced delivery that meets a recovery.
const (
	stored    = "stored" // the database has its deferred copy
	committed = "committed"
)

// recovering is the gate of a recovery that stays in one phase until a time.
type recovering struct {
	recovery.Gate // the other methods are not called

	phase recovery.Phase
	until time.Time
	err   error // of each read of the phase
}

func (recovering) On() bool                        { return true }
func (recovering) Known() (recovery.Restore, bool) { return recovery.Restore{}, false }

func (g recovering) Restore(context.Context) (recovery.Restore, error) {
	if !time.Now().Before(g.until) {
		return recovery.Restore{Phase: recovery.Done}, nil
	}
	return recovery.Restore{Phase: g.phase}, g.err
}

func (g recovering) RestoreSince(ctx context.Context, _ time.Time) (recovery.Restore, error) {
	return g.Restore(ctx)
}

// deferrable is a traced delivery whose deferred copies get the results of write.
type deferrable struct {
	*traced

	write func() error
}

func (m deferrable) Defer(context.Context, wire.Facts) error {
	err := m.write()
	if err == nil {
		m.events = append(m.events, stored)
	}
	return err
}

// settleBehind settles a live message whose handler succeeds as soon as the gate admits it.
func settleBehind(ctx context.Context, gate recovery.Gate, write func() error) *traced {
	m := deferrable{newTraced(wire.Facts{}, func() error { return nil }), write}
	s := newSettler(delays(), nil, nil)
	s.gate = gate
	s.once = func(ctx context.Context, _ *inbox.Claim, _ Message, _ Handler) (inbox.Outcome, error) {
		if err := s.checkPhase(ctx, m); err != nil {
			return inbox.Failed, err
		}
		m.events = append(m.events, committed)
		return inbox.Processed, nil
	}
	s.Delivery(ctx, "c", inbound.From(ctx), m, nil).Settle()

	return m.traced
}

// A replay defers a live message at once. A hold defers it when it has waited for as long as a delivery may.
func TestADeferredMessageIsAcknowledgedOnlyIfItsCopyIsStored(t *testing.T) {
	for _, phase := range []recovery.Phase{recovery.Replay, recovery.Hold} {
		synctest.Test(t, func(t *testing.T) {
			gate := func() recovering { return recovering{phase: phase, until: time.Now().Add(2 * letter.MaxWait)} }

			for _, failure := range []error{errDown, errUnknown} {
				for n := 1; n <= 3; n++ {
					when := fmt.Sprintf("in phase %s, after %d times %q", phase, n, failure)

					recovered := settleBehind(t.Context(), gate(), failFirst(n, failure))
					recovered.expect(t, when+" and a write", stored, acked)

					ctx, shutDown := context.WithCancel(t.Context())
					stopped := settleBehind(ctx, gate(), failAndStopAt(n, failure, shutDown))
					stopped.expect(t, when+" and a shutdown", returned)
				}

				waited := settleBehind(t.Context(), gate(), func() error { return failure })
				waited.expect(t, fmt.Sprintf("after phase %s without a successful write", phase), committed, acked)
			}
		})
	}
}

func TestAMessageWaitsWhileThePhaseOfARecoveryCannotBeRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate := recovering{err: errDown, until: time.Now().Add(time.Minute)}
		m := settleBehind(t.Context(), gate, func() error { return nil })

		m.expect(t, "after the outage", committed, acked)
		if time.Now().Before(gate.until) {
			t.Error("the message ran before the phase was known")
		}
	})
}

func TestABatchDoesNotRunUnlessThePhaseIsKnownToAdmitIt(t *testing.T) {
	until := time.Now().Add(time.Hour)
	for name, gate := range map[string]recovering{
		"hold":        {phase: recovery.Hold, until: until},
		"replay":      {phase: recovery.Replay, until: until},
		"failed read": {phase: recovery.Done, until: until, err: errDown},
	} {
		s := newSettler(delays(), nil, nil)
		s.gate = gate
		live := &member[*delivered]{ctx: t.Context(), message: new(delivered), done: make(chan bool, 1)}

		if batch := NewBatcher[*delivered](s, nil).admitted([]*member[*delivered]{live}); len(batch) > 0 {
			t.Errorf("%s: the message runs in its batch", name)
		} else if len(live.done) == 0 || <-live.done {
			t.Errorf("%s: the message was not told to run alone", name)
		}
	}
}

// staleReplay is the gate of a replay whose phase is known only from its cache, because each new read fails.
type staleReplay struct {
	recovering

	reads int
	stop  func() // ends a delivery that reads without a pause
}

func (g *staleReplay) RestoreSince(context.Context, time.Time) (recovery.Restore, error) {
	const tooMany = 100
	g.reads++
	if g.reads == tooMany {
		g.stop()
	}

	return recovery.Restore{}, errDown
}

func TestAMessagePausesBetweenFailedReadsOfAReplaysPhase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		cached := recovering{phase: recovery.Replay, until: time.Now().Add(time.Second)}

		m := settleBehind(ctx, &staleReplay{recovering: cached, stop: stop}, func() error { return nil })
		m.expect(t, "after the replay", committed, acked)
	})
}

// noting is the gate of a service without a recovery. It keeps the receipts by event ID.
type noting struct {
	recovering

	receipts map[string]recovery.Receipt
}

func (g noting) Note(_, eventID string, r recovery.Receipt) { g.receipts[eventID] = r }

// identified is a delivery with the event ID "e1".
type identified struct{ *delivered }

func (m identified) Header(name string) (any, bool) {
	if name == "event_id" {
		return "e1", true
	}
	return m.delivered.Header(name)
}

// Without a claim and a receipt, a recovery would take the message for a lost one.
func TestASkippedMessageLeavesAReceipt(t *testing.T) {
	gate := noting{receipts: map[string]recovery.Receipt{}}
	s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Unclaimed, nil })
	s.gate = gate

	m := identified{new(delivered)}
	s.Delivery(t.Context(), "c", inbound.From(t.Context()), m, func(context.Context) error { return nil }).Settle()
	if !m.acked || !gate.receipts["e1"].Skipped {
		t.Errorf("acknowledged: %t, with the receipts %+v", m.acked, gate.receipts)
	}
}
