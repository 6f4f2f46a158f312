package inbox_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

var (
	_ inbox.PurgeCandidate = driver.PurgeCandidate{}
	_ inbox.PurgeResult    = driver.PurgeResult{}
	_ inbox.PurgeWindow    = driver.PurgeWindow{}
	_ inbox.Pooled         = driver.Store(nil)
)

func TestDeprecatedNamesKeepTheirMeaning(t *testing.T) {
	classes := []inbox.Class{
		inbox.ClassPlain, inbox.ClassTransient, inbox.ClassUnknown, inbox.ClassDown,
		inbox.ClassCancelled, inbox.ClassPermanent, inbox.ClassConfig,
	}
	mode, _ := inbox.ParseMode("observe")
	_, noTx := inbox.Tx(t.Context())
	_, noPgxTx := pgxinbox.Tx(t.Context())

	for name, holds := range map[string]bool{
		"Class":            slices.Equal(classes, []driver.Class{0, 1, 2, 3, 4, 5, 6}),
		"limits":           [2]int{inbox.MaxConsumerBytes, inbox.MaxKeyBytes} == [2]int{100, 200},
		"ErrBusy":          errors.Is(driver.ErrBusy, inbox.ErrBusy),
		"ErrDoubt":         errors.Is(driver.ErrNotKnown, inbox.ErrDoubt),
		"ErrEnded":         errors.Is(driver.ErrEnded, inbox.ErrEnded),
		"ErrUnknownCommit": errors.Is(driver.ErrUnknownCommit, inbox.ErrUnknownCommit),
		"ErrNoTx":          errors.Is(noTx, inbox.ErrNoTx) && errors.Is(noPgxTx, inbox.ErrNoTx),
		"Alone":            errors.Is(inbox.Alone(t.Context()), inbox.ErrNoTx),
		"BlankKey":         inbox.BlankKey(" \t") && !inbox.BlankKey("\n"),
		"ConfigError":      inbox.ClassOf(inbox.ConfigError("open", inbox.ErrNoKey)) == driver.Config,
		"Configf":          errors.Is(inbox.Configf("open", "%w", inbox.ErrNoKey), inbox.ErrNoKey),
		"ParseMode":        mode == inbox.Observe,
		"SplitMark":        driver.IsSplitMark(inbox.SplitMark()),
		"DefaultDelays":    slices.Equal(inbox.DefaultDelays(), settle.DefaultDelays()),
	} {
		if !holds {
			t.Errorf("%s has another meaning", name)
		}
	}
}

func TestDeprecatedHoldPausesTheConsumer(t *testing.T) {
	ctx, dsn, note := t.Context(), sqliteDSN(t), inbox.Note{Who: "ana", Why: "repair"}
	box := openWith(t, dsn, inbox.Config{})

	if _, err := box.Change(ctx, "stock", inbox.Change{Hold: new(true), Paused: new(false)}, note); err == nil {
		t.Error("Hold and Paused were accepted together")
	}

	changed, changeErr := box.Change(ctx, "stock", inbox.Change{Hold: new(true)}, note)
	read, _, readErr := box.Consumer(ctx, "stock")
	all, err := box.Consumers(ctx)
	if err := errors.Join(changeErr, readErr, err); err != nil {
		t.Fatal(err)
	}
	for _, c := range []inbox.Consumer{changed, read, all[0]} {
		if !c.Held() || c.HeldSince.IsZero() || c.HeldBy != "ana" || c.HeldWhy != "repair" { //nolint:staticcheck // under test
			t.Errorf("consumer: %+v", c)
		}
	}

	acts, err := box.Acts(ctx, -1)
	if len(acts) != 1 || acts[0] != (inbox.Act{At: acts[0].At, Who: "ana", Why: "repair", Act: "hold", Consumer: "stock"}) {
		t.Errorf("acts: %+v, %v", acts, err)
	}

	_, err = openWith(t, dsn, inbox.Config{}).Do(ctx, inbox.Claim{Consumer: "stock", Key: "k"}, inbox.Alone)
	if !errors.Is(err, inbox.ErrHeld) {
		t.Errorf("Do: %v", err)
	}
}

func TestDeprecatedHoldKeepsClaimsInAPurge(t *testing.T) {
	ctx, claim := t.Context(), inbox.Claim{Consumer: "stock", Key: "k"}
	db, box := openPool(t, sqliteDSN(t), inbox.Config{})
	if _, err := box.Do(ctx, claim, inbox.Alone); err != nil {
		t.Fatal(err)
	}
	if _, err := db.Exec("UPDATE processed_messages SET processed_at = processed_at - 8640000000"); err != nil {
		t.Fatal(err)
	}

	keep := func(context.Context, []inbox.Claim) ([]bool, error) { return []bool{true}, nil }
	if _, err := box.Purge(ctx, "stock", inbox.PurgeOptions{Keep: time.Hour, Hold: keep, Stay: keep}); err == nil {
		t.Error("Hold and Stay were accepted together")
	}
	if p, err := box.Purge(ctx, "stock", inbox.PurgeOptions{Keep: time.Hour, Hold: keep}); err != nil || p.Kept != 1 {
		t.Errorf("purge: %+v, %v", p, err)
	}
	if records, err := box.LookupStored(ctx, claim); err != nil || !records[0].Found {
		t.Errorf("claim: %+v, %v", records, err)
	}
}

func TestDeprecatedGroupsHaveOneMessage(t *testing.T) {
	var log strings.Builder
	box := openWith(t, sqliteDSN(t), inbox.Config{
		Group: inbox.MaxGroup, GroupLock: "stock", Tenant: func(context.Context) string { return "acme" },
		Logger: slog.New(slog.NewTextHandler(&log, nil)),
	})
	if box.GroupSize() != 1 || !strings.Contains(log.String(), "Config.Group is deprecated") {
		t.Errorf("size %d, log %q", box.GroupSize(), log.String())
	}

	claims := []inbox.Claim{{Consumer: "stock", Key: "a"}, {Consumer: "stock", Key: "b"}}
	if _, err := box.DoBatch(t.Context(), "stock", claims, func(context.Context, []int) error {
		return errors.New("tenants share a transaction")
	}); err != nil {
		t.Error(err)
	}

	var got []string
	ctx, shutdown := context.WithCancel(t.Context())
	defer shutdown()
	set := inbox.NewSet(func(ctx context.Context, items []string) error {
		got = items
		shutdown()
		return ctx.Err()
	})

	out, err := box.Do(inbox.Detach(ctx), claims[0], func(ctx context.Context) error {
		return (*inbox.Set[string]).Handle(set, ctx, "item")
	})
	if out != inbox.Processed || !slices.Equal(got, []string{"item"}) {
		t.Errorf("%s, %v, items %q", out, err, got)
	}
}
