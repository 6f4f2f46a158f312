package formats

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// checkPause wants the paused consumer to run nothing, and to have its claims when it is resumed.
func checkPause(t *testing.T, s *shop.Shop) {
	deliver := func(name string) (inbox.Outcome, error) {
		box, err := s.OpenInbox(t.Context())
		shop.Must(t, err)
		shop.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "billing", Queue: "invoices", KeyRule: "json:/order"}))
		return box.Do(t.Context(), shop.Claim("billing", name), func(context.Context) error { return nil })
	}
	if outcome, err := deliver("forgotten"); !errors.Is(err, inbox.ErrPaused) {
		t.Errorf("a message for the paused consumer is %s: %v", outcome, err)
	}

	_, err := s.Inbox.Change(t.Context(), "billing", inbox.Change{Paused: new(false)}, shop.Note)
	shop.Must(t, err)
	for name, outcome := range map[string]inbox.Outcome{"plain": inbox.Duplicate, "forgotten": inbox.Processed} {
		got, err := deliver(name)
		shop.Must(t, err)
		want(t, name, got, outcome)
	}
}

// checkQueued wants each queued message to run with its attempts counted on, and no copy to run.
func checkQueued(t *testing.T, s *shop.Shop) {
	s.Send(shop.Processed...)
	s.Send("retry", "run-sent", "healed")

	before := deaths(t, s)
	attempts := map[string][]int{}
	s.Consume(func(name string, msg *message.Message) error {
		attempts[name] = append(attempts[name], inbox.Attempt(msg.Context()))
		want(t, "body of "+name, string(msg.Payload), string(shop.Order(name).Body))
		if name == "sent" {
			return shop.Fail(name, msg)
		}
		return nil
	})

	want(t, "attempts", attempts, map[string][]int{
		"retry": {2}, "sent": {1}, "as-new": {1}, "keyless-sent": {1}, "run-sent": {1}, "run-sending": {1},
	})
	want(t, "new dead letters", deaths(t, s)-before, 1)
}

// deaths counts how often messages have become dead letters.
func deaths(t *testing.T, s *shop.Shop) (n int) {
	t.Helper()
	for l, err := range s.Letters.Each(t.Context(), dlq.Filter{States: dlq.States()}, dlq.OldestFirst) {
		shop.Must(t, err)
		n += l.Seen
	}

	return n + s.Depth(shop.Dead)
}

// checkDeaths wants a message that dies again to find its old letter, and other content to be a conflict.
func checkDeaths(t *testing.T, s *shop.Shop, unmerged []string) {
	changed := shop.Order("number")
	changed.Body = []byte("other content")
	s.Publish(shop.Orders, changed)
	s.Send("twice", "ce-dead", "fresh")
	s.Consume(shop.Fail)

	type count struct{ letters, seen, redrives int }
	for name, wanted := range map[string]count{
		"twice": {1, 3, 0}, "ce-dead": {1, 2, 0}, "keyless": {3, 1, 0}, "uncollected": {1, 1, 0}, "number": {1, 1, 0},
		"coming-back": {1, 2, 1}, "sent": {1, 2, 1},
	} {
		if slices.Contains(unmerged, name) {
			wanted = count{2, 1, 0}
		}
		l := newest(t, s, name)
		want(t, "state of "+name, l.State, dlq.Waiting)
		want(t, "letters, deaths and redrives of "+name, count{len(s.Named(name).IDs), l.Seen, l.Redrives}, wanted)
	}
	want(t, "original of the letter without a key", newest(t, s, "keyless").CopyOf, s.Named("keyless").IDs[0])

	old, queued := newest(t, s, "typed"), newest(t, s, "uncollected")
	want(t, "shape of an old letter", old.Shape, queued.Shape)
	if old.VirtualHost != "" || queued.VirtualHost == "/" { // other virtual hosts are part of the kind
		want(t, "kind of an old letter", old.Kind, queued.Kind)
	}
}

func newest(t *testing.T, s *shop.Shop, name string) *dlq.Letter {
	t.Helper()
	l, err := s.Letters.Get(t.Context(), slices.Max(s.Named(name).IDs))
	shop.Must(t, err)
	return l
}

// checkRedrives wants each old letter to be sent once, as its producer wrote it, and to take effect once.
func checkRedrives(t *testing.T, s *shop.Shop, unmerged []string) {
	before := deaths(t, s)
	run, err := s.Letters.Resume(t.Context(), s.Publisher.ToQueues(), newest(t, s, "run-sending").Run, dlq.ResumeConfig{Note: shop.Note})
	shop.Must(t, err)
	want(t, "state of the resumed run", run.State, dlq.Done)
	wantSent(t, s, "run-waiting")

	_, err = s.Letters.Reopen(t.Context(), s.Named("parked"), shop.Note)
	shop.Must(t, err)
	all := dlq.RedriveConfig{Filter: dlq.Filter{Queue: shop.Orders}}
	s.Redrive(all)
	proven := []string{"typed", "twice", "ce-dead", "parked", "came-back", "coming-back", "sent", "uncollected", "fresh"}
	wantSent(t, s, slices.Concat(proven, unmerged)...)

	all.AcceptUnknown = true
	s.Redrive(all)
	wantSent(t, s, "rejected", "keyless")
	s.Redrive(all)
	s.Send(proven...)
	want(t, "copies, and nothing from another redrive", s.Depth(shop.Orders), len(proven))
	s.Consume(shop.Succeed)

	want(t, "new dead letters", deaths(t, s)-before, 0)
	want(t, "effects", sorted(s.Column(t, "SELECT name FROM effects")), sorted(shop.Processed, proven, []string{
		"healed", "resolved", "retry", "as-new", "keyless-sent", "run-sent", "run-sending", "run-waiting", "rejected", "keyless",
	}))
	for _, name := range []string{"as-new", "keyless-sent"} {
		fates, err := s.Letters.Fates(t.Context(), newest(t, s, name).Run)
		shop.Must(t, err)
		want(t, "fate of "+name+" under the key that the release gave it", fates, dlq.Fates{Processed: 1})
	}
}

// wantSent compares the queue with these orders, and then delivers each message twice.
func wantSent(t *testing.T, s *shop.Shop, names ...string) {
	t.Helper()
	var got []string
	for _, p := range s.Take(shop.Orders) {
		s.Publish(shop.Orders, p)
		s.Publish(shop.Orders, p)
		name := p.Headers["name"].(string)
		got = append(got, name)

		if name == "typed" {
			maps.DeleteFunc(p.Headers, func(header string, _ any) bool { return strings.HasPrefix(header, "sekali-") })
			want(t, "redriven message", shop.FieldsOf(p), shop.FieldsOf(shop.Order(name)))
		}
		want(t, "body of "+name, p.Body, shop.Order(name).Body)
	}

	want(t, "redriven", sorted(got), sorted(names))
	s.Consume(shop.Succeed)
}

func sorted(lists ...[]string) []string { return slices.Sorted(slices.Values(slices.Concat(lists...))) }
