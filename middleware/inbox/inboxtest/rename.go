package inboxtest

import (
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// renaming checks that a rename moves the row and all claims, and that the old name is remembered.
// It is refused if a claim could stay behind, or if the new name is in use.
func renaming(h *test) {
	from, to, taken, left := h.consumer, h.consumer+"-new", h.consumer+"-taken", h.consumer+"-left"
	keys := []string{"a", "b", "c"}
	for _, k := range keys {
		h.want(inbox.Processed, h.claim(k), h.write("k"))
	}
	h.register(h.box, taken)
	h.register(h.box, left)
	h.want(inbox.Processed, inbox.Claim{Consumer: left, Key: "k", Fingerprint: []byte("ours")}, h.write("k"))
	if err := h.db.Outside(h.ctx, "DELETE FROM sekali_consumers WHERE name = '"+left+"'"); err != nil {
		h.Fatal(err)
	}
	before := h.row(from)

	rename := func(from, to string, stopped bool) (int64, error) {
		n := note
		n.Stopped = stopped
		return h.box.Rename(h.ctx, from, to, n)
	}
	for what, r := range map[string]struct {
		from, to string
		stopped  bool
	}{
		"a name that is taken": {from, taken, true}, "a name that has claims": {from, left, true}, "the same name": {from, from, true},
		"a name that is too long": {from, strings.Repeat("n", driver.MaxConsumerBytes+1), true},
		"no such consumer":        {from + "-nobody", to, true}, "a consumer that is not paused": {from, to, false},
	} {
		_, err := rename(r.from, r.to, r.stopped)
		h.refused(what, err)
	}
	paused := true
	if _, err := h.box.Change(h.ctx, from, inbox.Change{Paused: &paused}, note); err != nil {
		h.Fatal(err)
	}
	_, err := rename(from, to, false)
	h.refused("a consumer that was paused just now", err)
	if got := h.row(from); len(got.FormerNames) > 0 {
		h.Errorf("refused renames left %+v", got)
	}

	if h.s.c.Earlier != nil {
		if err := h.db.Outside(h.ctx, "UPDATE sekali_consumers SET paused_since = "+h.s.c.Earlier("paused_since", 300)+" WHERE name = '"+from+"'"); err != nil {
			h.Fatal(err)
		}
	}
	moved, err := rename(from, to, h.s.c.Earlier == nil)
	if err != nil || moved != int64(len(keys)) {
		h.Fatalf("moved %d claims, %v", moved, err)
	}
	after := h.row(to)
	if !slices.Equal(after.FormerNames, []string{from}) || !after.Horizon.Equal(before.Horizon) || after.Service != before.Service || !after.Paused() {
		h.Errorf("row %+v", after)
	}
	if s, err := h.box.Stats(h.ctx, from); err != nil || s.Claims != 0 {
		h.Errorf("%d claims under the old name, %v", s.Claims, err)
	}
	err = h.box.Register(h.ctx, inbox.Consumer{Name: from})
	h.refused("an old deployment", err)
	if err == nil || !strings.Contains(err.Error(), to) {
		h.Errorf("the error of an old deployment does not name the new name: %v", err)
	}
	_, err = rename(taken, from, true)
	h.refused("a former name of another consumer", err)

	paused = false
	if _, err := h.box.Change(h.ctx, to, inbox.Change{Paused: &paused}, note); err != nil {
		h.Fatal(err)
	}
	h.register(h.box, to)
	for _, k := range keys {
		h.want(inbox.Duplicate, inbox.Claim{Consumer: to, Key: k}, h.never)
	}
	if moved, err := rename(to, from, true); err != nil || moved != int64(len(keys)) {
		h.Errorf("back: %d, %v", moved, err)
	}
	if got := h.row(from); !slices.Equal(got.FormerNames, []string{to}) {
		h.Errorf("back: %+v", got)
	}
	h.wantActions("pause", "rename", "resume", "rename")
}
