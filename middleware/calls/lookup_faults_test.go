package calls_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestAFailedLastSearchDoesNotAllowASecondRequest(t *testing.T) {
	t.Parallel()
	r := newRestoreRig(t, "sqlite")
	r.story(t, acquirer{search: "key", next: []fate{unheard}})
	config := r.acquirer.config()
	config.Find = func(context.Context, string) (*message.Message, error) { return nil, errUnheard }
	r.caller = r.process(config)

	_, _ = r.pay("1") // its response is lost
	r.passTimeout()
	_, failure := r.pay("1")
	if reason := txn.CallOf(failure).Conclude(failure); !errors.Is(reason, calls.ErrUncertain) {
		t.Errorf("the dead letter says %q, want an uncertain call", reason)
	}

	r.passTimeout()
	_, err := r.pay("1") // a redrive
	if n := r.acquirer.charges["1"]; n != 1 {
		t.Errorf("%d charges (%v), want 1", n, err)
	}
}

// A process without KeepSent looks for restores by itself.
func TestNoCallIsRepeatedWhileTheRestoresCannotBeRead(t *testing.T) {
	t.Parallel()
	faulty, pool := newFaultyRig(t, "sqlite")
	testkit.Must(t, recovery.Tables.Migrate(t.Context(), faulty.db))
	keeping, err := outbox.Open(t.Context(), faulty.db, outbox.Config{KeepSent: time.Hour, Service: "shop"})
	testkit.Must(t, err)
	store, err := outboxlink.Of(keeping).Recovery.Store(t.Context())
	testkit.Must(t, err)

	r := &restoreRig{rig: faulty, store: store}
	r.story(t, acquirer{})
	backup := r.backUp()
	r.ends(false, 1)
	r.restore(backup)
	r.headers[wire.HeaderReplay] = "1"

	pool.Fail("sekali_restores", faultdb.ErrLost)
	if out, err := r.pay("1"); !errors.Is(err, faultdb.ErrLost) {
		t.Errorf("the replay is %s (%v), want the lost connection", out, err)
	}

	pool.Set(faultdb.Faults{})
	r.ends(true, 1)
}
