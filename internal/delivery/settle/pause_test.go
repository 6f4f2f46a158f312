package settle

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestADeliveryWithoutAckDeadlineKeepsItsPlaceWhileNoMessageCanRun(t *testing.T) {
	for name, concernsAll := range map[string]bool{"all messages wait": true, "others might run": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				end := time.Now().Add(5*time.Hour + 7*time.Minute)
				s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
					if time.Now().Before(end) {
						return inbox.Failed, errDown
					}
					return inbox.Processed, nil
				})
				s.probeInbox = func(context.Context, string, bool) error {
					if concernsAll && time.Now().Before(end) {
						return errDown
					}
					return nil
				}

				d := s.one(inbound.With(t.Context(), inbound.Delivery{NoAckDeadline: true}), &delivered{})
				if keptPlace := d.wait == 0; !d.acked || keptPlace != concernsAll {
					t.Errorf("%+v", d)
				}
			})
		})
	}
}

// keeper is an inbound.Keeper whose broker may refuse the copies.
type keeper struct{ confirms bool }

func (keeper) WaitsFor(inbound.Consumer) {}
func (keeper) Collected()                {}
func (k keeper) Renew(bool) bool         { return k.confirms }

func TestAWaitingDeliveryIsAcknowledgedOnlyForAConfirmedCopy(t *testing.T) {
	for name, c := range map[string]struct {
		returns                      int64
		redelivered, confirms, acked bool
	}{
		"near its limit":          {10, true, true, true},
		"the copy is refused":     {10, true, false, false},
		"far from its limit":      {9, true, true, false},
		"a producer's own header": {10, false, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				running, stop := context.WithTimeout(t.Context(), time.Minute)
				defer stop()
				ctx := inbound.WithAMQP(running, &inbound.AMQP{
					Redelivered: c.redelivered, Headers: map[string]any{"x-delivery-count": c.returns}, Keeper: keeper{c.confirms},
				})

				paused := func(int) (inbox.Outcome, error) { return inbox.Failed, errPaused }
				d := newSettler(delays(), nil, paused).one(ctx, &delivered{})
				beforeShutdown := running.Err() == nil
				if !d.settled || d.acked != c.acked || beforeShutdown != c.acked {
					t.Errorf("%+v, before the shutdown: %t", d, beforeShutdown)
				}
			})
		})
	}
}

func TestAPauseStaysReportedWhileProbesWithoutADeliveryFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reported, found error = nil, errDown
		s := newSettler(delays(), nil, nil)
		s.stopped = func(_ string, why error) { reported = why }
		s.probeInbox = func(context.Context, string, bool) error { return found }

		probe := s.Probe("c")
		for range 10 {
			err := probe(t.Context())
			time.Sleep(probeTimeout)
			if err == nil || reported == nil {
				t.Fatalf("the probe returned %v, and operators see %v", err, reported)
			}
		}

		found = nil
		if err := probe(t.Context()); err != nil || reported != nil {
			t.Errorf("after the outage, the probe returned %v, and operators see %v", err, reported)
		}
	})
}
