package outbox_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestAnIdleRelayReportsADatabaseThatDoesNotAnswer(t *testing.T) {
	t.Parallel()
	for role, test := range map[string]struct {
		relays int
		check  string // a part of the statement that times out
	}{
		"leader":   {1, "IS NULL) IS TRUE"},
		"follower": {2, "SELECT (EXISTS (SELECT 1 FROM sekali_outbox_relay"},
	} {
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				r := newFaultyRig(t, outbox.Config{})
				r.pool.Fail(test.check, sqldb.ErrUnresponsive)
				for range test.relays {
					r.relay(middleware.Trust(make(picky)))
					synctest.Wait()
				}
				r.log.Line(t, "the database fails", "did not answer in time")
			})
		})
	}
}

func TestTheWatchForRestoresReportsADatabaseThatDoesNotAnswer(t *testing.T) {
	t.Parallel()
	r := newFaultyRig(t, outbox.Config{KeepSent: time.Hour})
	r.pool.Fail(") IS TRUE", sqldb.ErrUnresponsive)
	if _, err := outboxlink.Of(r.outbox).Recovery.RestoreSince(t.Context(), time.Now()); !errors.Is(err, sqldb.ErrUnresponsive) {
		t.Errorf("got %v, want a timeout", err)
	}
}
