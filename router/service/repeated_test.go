package service_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestEqualEventsWithOneIDAreNotDroppedSilently(t *testing.T) {
	t.Parallel()
	for name, keepSent := range map[string]time.Duration{"KeepSent": time.Hour, "without": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var log testkit.Log
			e := openEffects(t, service.InProcess, service.Config{KeepSent: keepSent, Logger: log.Logger()})
			lines := ofOrder("lines")

			service.Handle(e.App, ofOrder("paid"), func(ctx context.Context, o Order) error {
				for item := range strings.FieldsSeq("lamp lamp desk") {
					if err := lines.Publish(ctx, e.App, Order{ID: o.ID + "/" + item}); err != nil {
						return err
					}
				}
				return nil
			}, service.Options{})
			service.Handle(e.App, lines, e.writes("picked"), service.Options{})
			start(t, e.App)
			publish(t, e.App, ofOrder("paid"), Order{ID: "7"})

			if keepSent > 0 {
				testkit.Says(t, e.ends(1), "7/lamp", "give each event its own")
			} else {
				e.ends(0, "picked 7/lamp", "picked 7/desk")
				log.Line(t, "WARN", "event_id twice", "7/lamp")
			}
		})
	}
}

func TestAnOwnerIsToldThatItSharesItsCounters(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		owner, stream string
		warnings      int
	}{{"billing", "", 1}, {"billing", "changes", 0}, {"", "", 0}} {
		var log testkit.Log
		config := service.Config{Logger: log.Logger()}
		config.Outbox.Owner = c.owner
		e := openEffects(t, service.InProcess, config)

		changes := service.Topic[Order]{Name: "changes", Stream: c.stream, Group: func(o Order) string { return o.ID }}
		publish(t, e.App, changes, Order{ID: "7"})
		publish(t, e.App, changes, Order{ID: "7"})
		if n := log.Count("set Topic.Stream"); n != c.warnings {
			t.Errorf("%+v: %d warnings", c, n)
		}
	}
}
