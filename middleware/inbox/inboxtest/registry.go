package inboxtest

import (
	"slices"
	"strings"
	"sync"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// registration checks that a consumer's row belongs to one service and one queue, and knows its key
// rule. The first registration sets horizon and mode; a later one changes nothing.
func registration(h *test) {
	c := inbox.Consumer{Name: h.consumer + "-r", Queue: "orders", KeyRule: "header:event_id", Mode: inbox.Observe}
	if err := h.box.Register(h.ctx, c); err != nil {
		h.Fatalf("register: %v", err)
	}
	before := h.row(c.Name)
	again := c
	again.Mode = inbox.Enforce
	if err := h.box.Register(h.ctx, again); err != nil {
		h.Fatalf("register with another mode: %v", err)
	}
	if !private.Of(h.box).Observes(c.Name) {
		h.Error("a later registration changed the mode")
	}
	for what, other := range map[string]inbox.Consumer{
		"queue":    {Name: c.Name, Queue: "payments", KeyRule: c.KeyRule},
		"key rule": {Name: c.Name, Queue: c.Queue, KeyRule: "message-id"},
		"service":  {Name: c.Name, Queue: c.Queue, KeyRule: c.KeyRule, Service: "another"},
	} {
		if err := h.box.Register(h.ctx, other); inbox.ClassOf(err) != driver.Config {
			h.Errorf("register with another %s: %v", what, err)
		} else if what == "key rule" && !strings.Contains(err.Error(), "sekali inbox accept-key-rule '"+c.Name+"' 'message-id' --why") {
			h.Errorf("register with another key rule: %v does not name the command that accepts it", err)
		}
	}
	if after := h.row(c.Name); !after.Horizon.Equal(before.Horizon) {
		h.Errorf("horizon moved from %s to %s", before.Horizon, after.Horizon)
	}
	out, err := h.box.Do(h.ctx, inbox.Claim{Consumer: h.consumer + "-nobody", Key: "k"}, h.never)
	h.checkErr(out, err, driver.Config, inbox.ErrNotRegistered)
}

// registrationAtOnce checks that processes which register one consumer at the same moment agree.
func registrationAtOnce(h *test) {
	boxes := make([]*inbox.Inbox, 8)
	for i := range boxes {
		boxes[i] = h.open(inbox.Config{}, 0)
	}
	var wg sync.WaitGroup
	for _, box := range boxes {
		wg.Go(func() {
			if err := box.Register(h.ctx, inbox.Consumer{Name: h.consumer + "-r", Queue: "orders"}); err != nil {
				h.Errorf("register: %v", err)
			}
		})
	}
	wg.Wait()
}

// row of a consumer.
func (h *test) row(name string) inbox.Consumer {
	h.Helper()
	c, ok, err := h.box.Consumer(h.ctx, name)
	if err != nil || !ok {
		h.Fatalf("consumer %q: %v, %v", name, ok, err)
	}
	return c
}

// registryIsRead checks that the registry is read as it was written, ordered by name, byte by byte.
func registryIsRead(h *test) {
	for _, name := range []string{h.consumer + "-b", h.consumer + "-é", h.consumer + "-B", h.consumer + "-a"} {
		if err := h.box.Register(h.ctx, inbox.Consumer{Name: name, Queue: "q '\\ ☂", KeyRule: "message-id", Mode: inbox.Observe}); err != nil {
			h.Fatal(err)
		}
	}
	cs, err := h.box.Consumers(h.ctx)
	if err != nil {
		h.Fatal(err)
	}
	var names []string
	for _, c := range cs {
		if !strings.HasPrefix(c.Name, h.consumer+"-") {
			continue
		}
		names = append(names, strings.TrimPrefix(c.Name, h.consumer))
		if c.Service != "inboxtest" || c.Queue != "q '\\ ☂" || c.KeyRule != "message-id" || c.Mode != inbox.Observe || c.Horizon.IsZero() || c.FormerNames != nil || c.Paused() {
			h.Errorf("row %+v", c)
		}
		if one := h.row(c.Name); one.Queue != c.Queue || !one.Horizon.Equal(c.Horizon) {
			h.Errorf("row %+v, want %+v", one, c)
		}
	}
	if want := []string{"-B", "-a", "-b", "-é"}; !slices.Equal(names, want) {
		h.Errorf("names %q, want %q", names, want)
	}
	if _, ok, err := h.box.Consumer(h.ctx, h.consumer+"-nobody"); ok || err != nil {
		h.Errorf("a name that no consumer has: %v, %v", ok, err)
	}
}
