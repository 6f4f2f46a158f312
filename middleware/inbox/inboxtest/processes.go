package inboxtest

import (
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// processes checks that operators see from another process which consumers run here, and why one has
// stopped by itself.
func processes(h *test) {
	// It does not handle the consumer: its reports would be those of the same process.
	watcher := h.db.Open(h.T, inbox.Config{Logger: slog.New(slog.DiscardHandler), Service: service}, 0)
	state := func(stopped bool) (since time.Time) {
		h.Helper()
		for h.ctx.Err() == nil {
			all, err := watcher.Processes(h.ctx)
			if err != nil {
				h.Fatal(err)
			}
			for _, p := range all {
				if p.Consumer == h.consumer && (p.Stopped != "") == stopped && p.Name != "" && p.Silent < time.Minute {
					if stopped && !strings.Contains(p.Stopped, "no such table ☂") {
						h.Errorf("process %+v", p)
					}
					return p.Since
				}
			}
			time.Sleep(10 * time.Millisecond)
		}
		h.Fatalf("stopped is not %v", stopped)
		return since
	}
	private.Of(h.box).Stopped(h.consumer, nil) // which reports at once
	before := state(false)
	private.Of(h.box).Stopped(h.consumer, errors.New("no such table ☂"))
	if at := state(true); at.Before(before) {
		h.Errorf("stopped at %s, before it began at %s", at, before)
	}
	private.Of(h.box).Stopped(h.consumer, nil)
	state(false)
	private.Of(h.box).Stopped(h.consumer+"-nobody", errors.New("x")) // has no effect
	h.box.Ended(h.ctx, h.consumer)
	all, err := watcher.Processes(h.ctx)
	if err != nil {
		h.Fatal(err)
	}
	for _, p := range all {
		if p.Consumer == h.consumer && (!p.Ended || p.Stopped != "" || p.Since.Before(before)) {
			h.Errorf("process %+v has ended, and operators do not see when", p)
		}
	}
}
