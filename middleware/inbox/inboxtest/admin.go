package inboxtest

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var note = inbox.Note{Who: "O'Hara", Why: `"it" \ was 😀 wrong`}

// actions of the test's consumers, newest first.
func (h *test) actions() (mine []driver.Action) {
	h.Helper()
	actions, err := private.Of(h.box).Actions(h.ctx, 1000)
	if err != nil {
		h.Fatal(err)
	}
	for _, a := range actions {
		if a.Consumer != h.consumer && !strings.HasPrefix(a.Consumer, h.consumer+"-") {
			continue
		}
		if a.Who != note.Who || a.Why != note.Why || time.Since(a.At).Abs() > time.Hour {
			h.Errorf("action %+v, want one of %+v", a, note)
		}
		mine = append(mine, a)
	}
	return mine
}

// wantActions fails the test unless these are the actions, oldest first.
func (h *test) wantActions(want ...string) {
	h.Helper()
	var got []string
	for _, a := range slices.Backward(h.actions()) {
		got = append(got, a.Action)
	}
	if !slices.Equal(got, want) {
		h.Errorf("actions %q, want %q", got, want)
	}
}

func (h *test) refused(what string, err error) {
	h.Helper()
	if inbox.ClassOf(err) != driver.Config {
		h.Errorf("%s: class %s, %v; want a refusal", what, inbox.ClassOf(err), err)
	}
}

// claimsOfAKey checks that claims are found by the key as the table has it.
func claimsOfAKey(h *test) {
	other := h.consumer + "-2"
	h.register(h.box, other)
	for _, key := range []string{"plain", "a\x00b", "sha256:x"} {
		for _, consumer := range []string{h.consumer, other} {
			h.want(inbox.Processed, inbox.Claim{Consumer: consumer, Key: h.effect(key)}, h.write("k"))
		}
		found, err := private.Of(h.box).Claims(h.ctx, inbox.StoredKey(h.effect(key)))
		if err != nil || len(found) != 2 || found[0].Claim.Consumer != h.consumer || found[1].Claim.Consumer != other || found[1].ProcessedAt.IsZero() || found[1].Horizon.IsZero() {
			h.Errorf("claims of %q: %+v, %v", key, found, err)
		}
	}
	if found, err := private.Of(h.box).Claims(h.ctx, h.effect("absent")); len(found) != 0 || err != nil {
		h.Errorf("claims of an absent key: %+v, %v", found, err)
	}
	_, err := h.box.Lookup(h.ctx, h.claim(strings.Repeat("x", driver.MaxKeyBytes+1)))
	h.refused("a key that no table can have", err)
}

// stats checks the number of claims and their times, by the database's clock.
func stats(h *test) {
	s, err := h.box.Stats(h.ctx, h.consumer)
	if err != nil || s.Claims != 0 || s.Splits != 0 || !s.Oldest.IsZero() || !s.Newest.IsZero() {
		h.Errorf("before the first claim: %+v, %v", s, err)
	}
	for _, k := range []string{"a", "b", "c"} {
		h.want(inbox.Processed, h.claim(k), h.write("k"))
	}
	splits := int64(0)
	if h.db.Raw != nil {
		splits = 1
		h.split("d")
	}
	first, last := h.record(h.claim("a")), h.record(h.claim("c"))
	s, err = h.box.Stats(h.ctx, h.consumer)
	if err != nil || s.Claims != 3+splits || s.Splits != splits || !s.Oldest.Equal(first.ProcessedAt) || s.Newest.Before(last.ProcessedAt) || s.Now.Before(s.Newest) || s.Now.Sub(s.Newest) > patience {
		h.Errorf("%+v, %v; first claim at %s", s, err, first.ProcessedAt)
	}
}

// forgetting checks that an operator can delete one claim, so that the next copy runs. The action
// describes the claim. Without a claim there is no action.
func forgetting(h *test) {
	c := h.claim("a\x00b")
	c.Fingerprint = inbox.Fingerprint([]byte("a"))
	h.want(inbox.Processed, c, h.write("k"))
	h.want(inbox.Processed, h.claim("other"), h.write("k"))
	for what, n := range map[string]inbox.Note{"no name": {Why: "w"}, "no reason": {Who: "w", Why: " \n"}, "NUL": {Who: "w", Why: "a\x00"}} {
		_, err := private.Of(h.box).Forget(h.ctx, stored(c), n)
		h.refused(what, err)
	}
	for _, want := range []bool{true, false} {
		if ok, err := private.Of(h.box).Forget(h.ctx, stored(c), note); ok != want || err != nil {
			h.Errorf("forget: %v, %v, want %v", ok, err, want)
		}
	}
	h.want(inbox.Processed, c, h.write("k"))
	h.want(inbox.Duplicate, h.claim("other"), h.never)
	h.effects("k", 3)
	h.wantActions("forget")
	if a := h.actions()[0]; a.Key != stored(c).Key || !strings.Contains(a.Detail, "fingerprint 01") || strings.Contains(a.Detail, "split") {
		h.Errorf("action %+v", a)
	}
	if h.db.Raw == nil {
		return
	}
	h.split("split")
	if ok, err := private.Of(h.box).Forget(h.ctx, h.claim("split"), note); !ok || err != nil {
		h.Errorf("forget a split claim: %v, %v", ok, err)
	}
	h.want(inbox.Processed, h.claim("split"), h.write("after"))
	if a := h.actions()[0]; !strings.Contains(a.Detail, "split") {
		h.Errorf("action %+v", a)
	}
}

// changes checks that mode, queue, key rule and horizon change with an action each, and that the
// horizon only moves forward. A refused change leaves nothing.
func changes(h *test) {
	name := h.consumer + "-c"
	if err := h.box.Register(h.ctx, inbox.Consumer{Name: name, Queue: "orders", KeyRule: "message-id"}); err != nil {
		h.Fatal(err)
	}
	before := h.row(name)
	mode, queue, rule, custom, bad, empty := inbox.Observe, "eu.orders", " header:event_id ,message-id", "func:mine", "header:", ""
	forward, back, future := before.Horizon.Add(time.Millisecond), before.Horizon.Add(-time.Hour), before.Horizon.Add(24*time.Hour)
	for what, c := range map[string]inbox.Change{
		"nothing": {}, "a broken rule": {KeyRule: &bad}, "an empty rule": {KeyRule: &empty},
		"horizon back": {Horizon: &back, Mode: &mode}, "horizon in the future": {Horizon: &future},
	} {
		_, err := h.box.Change(h.ctx, name, c, note)
		h.refused(what, err)
	}
	_, err := h.box.Change(h.ctx, name, inbox.Change{Mode: &mode}, inbox.Note{Who: "x"})
	h.refused("no reason", err)
	_, err = h.box.Change(h.ctx, name+"-nobody", inbox.Change{Mode: &mode}, note)
	h.refused("a name that no consumer has", err)
	if !errors.Is(err, inbox.ErrNotRegistered) {
		h.Errorf("a name that no consumer has: %v", err)
	}
	if after := h.row(name); after.Mode != inbox.Enforce || !after.Horizon.Equal(before.Horizon) || after.KeyRule != "message-id" {
		h.Errorf("refused changes left %+v", after)
	}
	h.wantActions()

	for time.Since(forward) < time.Millisecond { // or it would be in the future
		runtime.Gosched()
	}
	got, err := h.box.Change(h.ctx, name, inbox.Change{Mode: &mode, Queue: &queue, KeyRule: &rule, Horizon: &forward}, note)
	if err != nil {
		h.Fatal(err)
	}
	after := h.row(name)
	if after.Mode != inbox.Observe || after.Queue != queue || after.KeyRule != "header:event_id, message-id" || !after.Horizon.Equal(forward.Truncate(time.Millisecond)) || after.Service != before.Service {
		h.Errorf("row %+v, want horizon %s", after, forward)
	}
	if got.Mode != after.Mode || !got.Horizon.Equal(after.Horizon) || got.KeyRule != after.KeyRule {
		h.Errorf("returned %+v, row %+v", got, after)
	}
	if _, err := h.box.Change(h.ctx, name, inbox.Change{Mode: &mode}, note); err != nil {
		h.Error(err)
	}
	h.wantActions("mode", "queue", "key-rule", "horizon") // the last call changed nothing
	if a := h.actions()[3]; a.Detail != "enforce -> observe" {
		h.Errorf("action %+v", a)
	}
	h.refused("the old key rule", h.box.Register(h.ctx, inbox.Consumer{Name: name, Queue: queue, KeyRule: "message-id"}))
	if err := h.box.Register(h.ctx, inbox.Consumer{Name: name, Queue: queue, KeyRule: "header:event_id, message-id"}); err != nil {
		h.Errorf("the new key rule: %v", err)
	}
	if _, err := h.box.Change(h.ctx, name, inbox.Change{KeyRule: &custom}, note); err != nil {
		h.Errorf("the rule of a func: %v", err)
	}
	if actions, err := private.Of(h.box).Actions(h.ctx, 2); err != nil || len(actions) != 2 || actions[0].Action != "key-rule" || actions[1].At.After(actions[0].At) {
		h.Errorf("the newest two actions: %+v, %v", actions, err)
	}
}

// pausing checks that a paused consumer claims nothing, with an error of class Down that says who
// paused it and why, and that it works again after it was resumed.
func pausing(h *test) {
	pause := func(paused bool) inbox.Consumer {
		row, err := h.box.Change(h.ctx, h.consumer, inbox.Change{Paused: &paused}, note)
		if err != nil || row.Paused() != paused {
			h.Fatalf("row %+v, %v", row, err)
		}
		return row
	}
	row := pause(true)
	if again := pause(true); !again.PausedSince.Equal(row.PausedSince) || again.PausedBy != note.Who || again.PausedWhy != note.Why {
		h.Errorf("paused twice: %+v, before %+v", again, row)
	}
	box := h.open(inbox.Config{}, 0)
	for _, do := range []func() (inbox.Outcome, error){
		func() (inbox.Outcome, error) { return box.Do(h.ctx, h.claim("k"), h.never) },
		func() (inbox.Outcome, error) { return box.DoUnclaimed(h.ctx, h.consumer, h.never) },
	} {
		out, err := do()
		h.checkErr(out, err, driver.Down, inbox.ErrPaused)
		if e, ok := errors.AsType[*inbox.Error](err); !ok || e.Claimed || !strings.Contains(err.Error(), note.Who) || !strings.Contains(err.Error(), note.Why) {
			h.Errorf("error %v", err)
		}
	}
	h.absent(h.claim("k"))
	if row := pause(false); row.PausedBy != "" || row.PausedWhy != "" {
		h.Errorf("resumed: %+v", row)
	}
	h.wantOn(h.open(inbox.Config{}, 0), inbox.Processed, h.claim("k"), func(context.Context) error { return nil })
	h.wantActions("pause", "pause", "resume")
}

// staleChanges checks that a note with the version of a row changes only that row: a resume ends no later pause, and
// the claim of a later run is not forgotten.
func staleChanges(h *test) {
	change := func(paused bool, n inbox.Note) (inbox.Consumer, error) {
		return h.box.Change(h.ctx, h.consumer, inbox.Change{Paused: &paused}, n)
	}
	c := h.claim("k")
	c.Fingerprint = inbox.Fingerprint([]byte("first"))
	h.want(inbox.Processed, c, h.write("k"))
	records, err := h.box.Lookup(h.ctx, stored(c))
	if err != nil {
		h.Fatal(err)
	}
	stale := note
	stale.Version = inboxlink.ClaimVersion(records[0])

	if ok, err := private.Of(h.box).Forget(h.ctx, stored(c), stale); !ok || err != nil {
		h.Fatalf("forget the claim that was seen: %v, %v", ok, err)
	}
	c.Fingerprint = inbox.Fingerprint([]byte("second"))
	h.want(inbox.Processed, c, h.write("k"))
	if ok, err := private.Of(h.box).Forget(h.ctx, stored(c), stale); ok || !errors.Is(err, shown.ErrChanged) {
		h.Errorf("forget the claim of a later run: %v, %v", ok, err)
	}
	h.want(inbox.Duplicate, c, h.never)

	first, err := change(true, note)
	if err != nil {
		h.Fatal(err)
	}
	stale.Version = inboxlink.ConsumerVersion(first)
	_, err = change(false, stale)
	if err != nil {
		h.Fatal(err)
	}
	_, err = change(true, inbox.Note{Who: "bob", Why: "a repair"})
	if err != nil {
		h.Fatal(err)
	}
	if _, err = change(false, stale); !errors.Is(err, shown.ErrChanged) || !strings.Contains(err.Error(), "by bob") {
		h.Errorf("resume after a later pause: %v", err)
	}
	row, _, err := h.box.Consumer(h.ctx, h.consumer)
	if err != nil {
		h.Fatal(err)
	}
	if row.PausedBy != "bob" {
		h.Errorf("the later pause has ended: %+v", row)
	}
}
