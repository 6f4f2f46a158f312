package inbox_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// TestEvents checks what hooks see of each outcome.
func TestEvents(t *testing.T) {
	var last inbox.Event
	box := openWith(t, sqliteDSN(t), inbox.Config{Hooks: inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { last = e }}})
	if err := box.Register(t.Context(), inbox.Consumer{Name: "observer", Mode: inbox.Observe}); err != nil {
		t.Fatal(err)
	}
	no := errors.New("no")
	returns := func(err error) func(context.Context) error { return func(context.Context) error { return err } }
	for _, c := range []struct {
		name          string
		claim         inbox.Claim
		fn            func(context.Context) error
		want, wouldBe inbox.Outcome
		err           error
	}{
		{"new", inbox.Claim{Consumer: "stock", Key: "a\x00"}, returns(nil), inbox.Processed, inbox.Processed, nil},
		{"duplicate", inbox.Claim{Consumer: "stock", Key: "a\x00"}, returns(nil), inbox.Duplicate, inbox.Duplicate, nil},
		{"failed", inbox.Claim{Consumer: "stock", Key: "b"}, returns(no), inbox.Failed, inbox.Failed, no},
		{"observed", inbox.Claim{Consumer: "observer", Key: "a"}, returns(nil), inbox.Processed, inbox.Processed, nil},
		{"observed again", inbox.Claim{Consumer: "observer", Key: "a"}, returns(nil), inbox.Processed, inbox.Duplicate, nil},
	} {
		_, _ = box.Do(inbox.WithAttempt(t.Context(), 3), c.claim, c.fn)
		if last.Outcome != c.want || last.WouldBe != c.wouldBe || !errors.Is(last.Err, c.err) || last.Claim.Key != inbox.StoredKey(c.claim.Key) || last.Attempt != 3 || last.Wait <= 0 || last.Handler < 0 || last.Duration < last.Wait+last.Handler {
			t.Errorf("%s: %+v", c.name, last)
		}
	}
	func() {
		defer func() { _ = recover() }()
		_, _ = box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "c"}, func(context.Context) error { panic("boom") })
	}()
	if last.Outcome != inbox.Failed || last.Err == nil || last.Handler <= 0 {
		t.Errorf("panic: %+v", last)
	}
}

// The time of a slow handler must not look like a wait for the claim, and the other way round.
func TestTheWaitForACopyIsNoTimeOfTheHandler(t *testing.T) { synctest.Test(t, waitForACopy) }

func waitForACopy(t *testing.T) {
	events := make(chan inbox.Event, 2)
	box := openWith(t, sqliteDSN(t), inbox.Config{Hooks: inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { events <- e }}})
	const slow = time.Second // of the fake clock
	running := make(chan struct{})
	go func() {
		_, _ = box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "a"}, func(context.Context) error {
			close(running)
			time.Sleep(slow)
			return nil
		})
	}()
	<-running
	redelivered := inbound.WithArrival(t.Context(), inbound.Delivery{}, inbound.Arrival{Redelivered: true})
	if out, err := box.Do(redelivered, inbox.Claim{Consumer: "stock", Key: "a"}, nil); out != inbox.Duplicate || err != nil {
		t.Fatal(out, err)
	}
	first, copied := <-events, <-events
	if first.Outcome == inbox.Duplicate { // both end at the same time
		first, copied = copied, first
	}
	if first.Handler != slow || first.Wait != 0 || first.Cause() != "" {
		t.Errorf("first: %+v", first)
	}
	if copied.Handler != 0 || copied.Wait != slow || copied.Cause() != "redelivered" {
		t.Errorf("copy: %+v", copied)
	}
}

// Metrics make a series for each cause at start, so there must be no other ones.
func TestCausesAreListed(t *testing.T) {
	for _, c := range []struct {
		e     inbox.Event
		cause string
	}{
		{inbox.Event{Outcome: inbox.Processed}, ""},
		{inbox.Event{Outcome: inbox.Processed, WouldBe: inbox.Duplicate}, "would_be_duplicate"},
		{inbox.Event{Outcome: inbox.Unclaimed}, ""},
		{inbox.Event{Outcome: inbox.Duplicate}, "copy"},
		{inbox.Event{Outcome: inbox.Duplicate, Redelivered: true}, "redelivered"},
		{inbox.Event{Outcome: inbox.Later, Err: &inbox.Error{Class: driver.Transient, Err: driver.ErrBusy}}, "busy"},
		{inbox.Event{Outcome: inbox.Later, Err: &inbox.Error{Class: driver.Transient, Err: errors.New("x")}}, "undone"},
		{inbox.Event{Outcome: inbox.Conflict, Err: inbox.ErrConflict}, "conflict"},
		{inbox.Event{Outcome: inbox.Conflict, Err: &inbox.Error{Class: driver.Permanent, Err: errortext.ErrUncertain}}, "uncertain_call"},
		{inbox.Event{Err: inbox.Permanent(errors.New("x"))}, "rejected"},
		{inbox.Event{Err: inbox.Permanent(inbox.ErrNoKey)}, "no_key"},
		{inbox.Event{Err: &inbox.Error{Class: driver.Down, Err: inbox.ErrPaused}}, "operator"},
		{inbox.Event{Err: inbox.ErrSplit}, "split"},
		{inbox.Event{Err: errors.New("x")}, "handler"},
		{inbox.Event{Err: &inbox.Error{Class: driver.Transient, Err: errors.New("x")}}, "undone"},
		{inbox.Event{Err: &inbox.Error{Class: driver.Unknown, Err: errors.New("x")}}, "lost_commit"},
		{inbox.Event{Err: &inbox.Error{Class: driver.Down, Err: errors.New("x")}}, "database"},
		{inbox.Event{Err: &inbox.Error{Class: driver.Cancelled, Err: errors.New("x")}}, "shutdown"},
		{inbox.Event{Err: driver.ConfigErrorf("x", "x")}, "configuration"},
	} {
		if got := c.e.Cause(); got != c.cause || !slices.Contains(c.e.Outcome.Causes(), got) {
			t.Errorf("%s %v: %q, want %q, one of %q", c.e.Outcome, c.e.Err, got, c.cause, c.e.Outcome.Causes())
		}
	}
}

func TestHooksSeeTheStateOfAConsumerAndItsPurge(t *testing.T) {
	var seen []string
	note := func(name string) inbox.Hook {
		return func(_ context.Context, e inbox.Event) {
			seen = append(seen, fmt.Sprintf("%s %s %q %d", name, e.Claim.Consumer, e.Cause(), e.Purged.Deleted))
		}
	}
	box := openWith(t, sqliteDSN(t), inbox.Config{Hooks: inbox.Hooks{State: note("state")}.And(inbox.Hooks{State: note("again"), Purged: note("purged")})})
	if err := box.Register(t.Context(), inbox.Consumer{Name: "mail"}); err != nil {
		t.Fatal(err)
	}
	private.Of(box).Stopped("mail", driver.ConfigErrorf("x", "no such table"))
	private.Of(box).Stopped("unknown", errors.New("x"))
	if _, err := box.Purge(t.Context(), "mail", inbox.PurgeOptions{Keep: time.Hour}); err != nil {
		t.Fatal(err)
	}
	want := []string{`state mail "" 0`, `again mail "" 0`, `state mail "configuration" 0`, `again mail "configuration" 0`, `purged mail "" 0`}
	if got := seen[len(seen)-len(want):]; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestASkippedDuplicateIsInTheDebugLog(t *testing.T) {
	var log bytes.Buffer
	box := openWith(t, sqliteDSN(t), inbox.Config{Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))})
	for _, want := range []int{0, 1} {
		if _, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "order-1"}, func(context.Context) error { return nil }); err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(log.String(), "processed before"); n != want {
			t.Errorf("%d lines, want %d: %s", n, want, &log)
		}
	}
}
