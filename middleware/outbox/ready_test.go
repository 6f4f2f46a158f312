package outbox_test

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// forgetful is a target that loses a number of confirms.
type forgetful struct {
	broker.Publisher

	losses atomic.Int32
}

func (f *forgetful) PublishEach(ctx context.Context, _ string, msgs ...*message.Message) []error {
	if f.losses.Add(-1) < 0 {
		return make([]error, len(msgs))
	}

	<-ctx.Done()
	return slices.Repeat([]error{rabbit.ErrUnknown}, len(msgs))
}

func TestLostConfirmsStallTheRelayBrieflyAndVisibly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, err := sql.Open("sqlite", filepath.Join(t.TempDir(), "db")+"?_txlock=immediate&_pragma=busy_timeout(5000)")
		testkit.Must(t, err)
		defer db.Close()
		testkit.Must(t, outbox.Migrate(t.Context(), db))
		out, err := outbox.Open(t.Context(), db, outbox.Config{AllowLossOnCrash: true, Logger: slog.New(slog.DiscardHandler)})
		testkit.Must(t, err)

		tx, err := db.Begin()
		testkit.Must(t, err)
		testkit.Must(t, out.In(tx).Publish("events", message.NewMessage("1", []byte("x"))))
		testkit.Must(t, tx.Commit())

		target := new(forgetful)
		target.losses.Store(2)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- out.Relay(ctx, target) }()

		<-time.After(14 * time.Second)
		if err := out.Ready(); !errors.Is(err, rabbit.ErrUnknown) {
			t.Errorf("Ready during the stall: %v", err)
		}
		why, err := outboxlink.Of(out).Setbacks(ctx)
		if want := (history.Setback{Topic: "events", Text: rabbit.ErrUnknown.Error()}); err != nil || len(why) != 1 || why[0] != want {
			t.Errorf("operators see %+v, %v", why, err)
		}

		<-time.After(8 * time.Second)
		if err := out.Ready(); err != nil || out.Sent() != 1 {
			t.Errorf("2 s after the second timeout: sent %d, Ready: %v", out.Sent(), err)
		}

		<-time.After(2 * time.Second)
		if why, err := outboxlink.Of(out).Setbacks(ctx); err != nil || len(why) > 0 {
			t.Errorf("afterwards, operators see %+v, %v", why, err)
		}

		cancel()
		testkit.Must(t, <-ended)
	})
}
