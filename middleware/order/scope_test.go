package order_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestNumbersKeepTheirMeaning(t *testing.T) {
	for database := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(database, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, database)
			p := s.producer(t)
			t.Run("a second counter stops the group", func(t *testing.T) { s.secondCounter(t, p) })
			t.Run("older releases run beside", func(t *testing.T) { s.olderReleases(t, p) })
			t.Run("two counters never interleave", func(t *testing.T) { s.twoCounters(t, p) })
			t.Run("a chosen number stays", func(t *testing.T) { s.chosenNumber(t, p) })
			t.Run("numbers from 0", s.fromZero)
			t.Run("a refused 0 holds its group", s.refusedZero)
			t.Run("a purge cannot double a held message", s.purged)
			t.Run("a dead letter is not skipped", s.letterNotSkipped)
		})
	}
}

// producer is an outbox with its relay.
type producer struct {
	shop

	out  *outbox.Outbox
	sent chan *message.Message
}

func (s shop) producer(t *testing.T) producer { return s.producerWith(t, outbox.Config{}) }

func (s shop) producerWith(t *testing.T, c outbox.Config) producer {
	c.Logger = quiet
	testkit.Must(t, outbox.Migrate(t.Context(), s.db))
	out, err := outbox.Open(t.Context(), s.db, c)
	testkit.Must(t, err)

	broker := &rig{released: make(chan *message.Message, 100)}
	var relay sync.WaitGroup
	relay.Go(func() { _ = out.Relay(t.Context(), broker) })
	t.Cleanup(relay.Wait)
	return producer{s, out, broker.released}
}

// publish returns events as the broker gets them. The outbox numbers them.
func (p producer) publish(t *testing.T, topic, group string, digits ...int) (sent []*message.Message) {
	for _, digit := range digits {
		testkit.Must(t, p.out.In(p.db).Publish(topic, event(group, digit, order.NumberHeader, "")))
		p.out.Wake()
		sent = append(sent, receive(t, p.sent))
	}
	return sent
}

func copies(msgs ...*message.Message) (all []*message.Message) {
	for _, msg := range msgs {
		all = append(all, msg.Copy())
	}
	return all
}

// unnamed returns messages as an outbox of an older release sends them.
func unnamed(msgs ...*message.Message) []*message.Message {
	for _, msg := range msgs {
		delete(msg.Metadata, "sekali_counter")
		delete(msg.Metadata, "sekali_counted")
	}
	return msgs
}

func (r *rig) trail(group string) (trail int) {
	testkit.Must(r.t, r.db.QueryRow("SELECT trail FROM trails WHERE name = '"+group+"'").Scan(&trail))
	return trail
}

func (r *rig) has(group string, trail int) {
	r.t.Helper()
	if got := r.trail(group); got != trail {
		r.t.Fatalf("group %s has the effects %d, want %d", group, got, trail)
	}
}

func (s shop) secondCounter(t *testing.T, p producer) {
	r := s.consumer(t, "moved", order.Config{}, "topic", "database", "ahead")
	other := newShop(t, "sqlite").producer(t)

	for group, later := range map[string][]*message.Message{
		"topic": p.publish(t, "changes.v2", "topic", 3, 4, 5), "database": other.publish(t, "changes", "database", 3, 4, 5),
	} {
		earlier := p.publish(t, "changes", group, 1, 2)
		r.deliver(copies(earlier...)...)
		r.deliver(copies(later[2], later[0], later[1])...)
		r.has(group, 12)
		says(t, r.reason(), "sekali_stream")
		says(t, r.reason(), "sekali order start")
		says(t, r.reason(), "sekali order start")
		says(t, private.Of(s.store).Skip(t.Context(), "moved", group, 3, note), "is stopped")

		testkit.Must(t, private.Of(s.store).Start(t.Context(), "moved", group, 1, note))
		r.deliver(later[1], later[0], earlier[1], later[2])
		r.await(group, 12345, 0)
	}

	// The second counter is there before the first has begun.
	r.deliver(p.publish(t, "b", "ahead", 8, 9)[1], p.publish(t, "a", "ahead", 1)[0])
	r.await("ahead", 1, 0)
	says(t, r.reason(), "sekali_stream")
}

func (s shop) olderReleases(t *testing.T, p producer) {
	r := s.consumer(t, "rolling", order.Config{}, "mixed", "stored", "relayed", "skipped")

	sent := p.publish(t, "changes", "mixed", 1, 2, 3, 4)
	unnamed(sent[0], sent[2])
	r.deliver(sent...)
	r.has("mixed", 1234)

	// An older outbox gives a forwarded copy a number and an ID of its own, and leaves other headers as they are.
	sent = p.publish(t, "changes", "relayed", 1)
	forwarded := p.publish(t, "upstream", "relayed", 7, 2)[1]
	forwarded.Metadata.Set("event_id", "a new one")
	r.deliver(sent[0], forwarded)
	r.has("relayed", 12)

	sent = p.publish(t, "changes", "skipped", 1, 2)
	testkit.Must(t, private.Of(s.store).Skip(t.Context(), "rolling", "skipped", 1, note))
	r.deliver(sent...)
	r.has("skipped", 2)
	says(t, r.reason(), "used or skipped already")

	r.deliver(unnamed(p.publish(t, "changes", "stored", 1, 2)...)...)
	r.deliver(p.publish(t, "changes.v2", "stored", 3, 4, 5)...)
	r.has("stored", 12)
}

// twoCounters delivers the events of two topics in any order. The effects are the first events of one of them.
func (s shop) twoCounters(t *testing.T, p producer) {
	r := s.consumer(t, "shared", order.Config{})
	for seed := range uint64(6) {
		group := fmt.Sprint("seed", seed)
		_, err := s.db.Exec("INSERT INTO trails VALUES ('" + group + "', 0)")
		testkit.Must(t, err)

		sent := append(p.publish(t, "a", group, 1, 2, 3), p.publish(t, "b", group, 4, 5, 6)...)
		for _, i := range rand.New(rand.NewPCG(seed, 8)).Perm(len(sent)) {
			r.deliver(sent[i])
		}
		if got := r.trail(group); !slices.Contains([]int{1, 12, 123, 4, 45, 456}, got) {
			t.Errorf("seed %d: effects %d", seed, got)
		}
	}
}

func (s shop) chosenNumber(t *testing.T, p producer) {
	forward := func(in *message.Message, out func(in *message.Message) *message.Message) string {
		_, err := s.stack(t, "numbering", nil).Middleware(func(msg *message.Message) ([]*message.Message, error) {
			next := out(msg)
			next.SetContext(msg.Context())
			return nil, p.out.Publish("next", next)
		})(in)
		testkit.Must(t, err)
		return receive(t, p.sent).Metadata[order.NumberHeader]
	}
	own := func(in *message.Message) *message.Message {
		msg := message.NewMessage("own "+in.UUID, nil)
		msg.Metadata = message.Metadata{order.GroupHeader: in.Metadata["name"], order.NumberHeader: in.Metadata["digit"]}
		return msg
	}
	renamed := func(in *message.Message) *message.Message {
		msg := in.Copy()
		msg.Metadata.Set("event_id", "own "+in.UUID)
		return msg
	}

	declared := func(in *message.Message) *message.Message {
		msg := in.Copy()
		outbox.Declare(msg, order.NumberHeader)
		return msg
	}

	counted := p.publish(t, "first", "counted", 1, 2, 3)
	says(t, []string{
		forward(event("foreign", 7), own), forward(counted[1], own),
		forward(event("copied", 7), (*message.Message).Copy), forward(counted[2], renamed), forward(event("declared", 9), declared),
	}, "[7 2 1 1 9]")
}

func (s shop) fromZero(t *testing.T) {
	r, ctx := s.consumer(t, "axon", order.Config{FromZero: true}, "zero", "lost", "joined", "wrong"), t.Context()
	r.deliver(event("zero", 2), event("zero", 1), event("lost", 1))
	r.has("zero", 0)
	r.deliver(event("zero", 0, "digit", "9"), event("zero", 0, "digit", "9"))
	r.await("zero", 912, 0)

	gaps, err := private.Of(s.store).Waiting(ctx, orderview.Filter{Consumer: "axon"})
	testkit.Must(t, err)
	says(t, gaps, "[{axon lost 0 1 1 2")
	says(t, private.Of(s.store).Skip(ctx, "axon", "lost", 1, note), "waits for number 0")
	says(t, private.Of(s.store).Skip(ctx, "axon", "joined", 1, note), "waits for number 0")
	testkit.Must(t, private.Of(s.store).Skip(ctx, "axon", "lost", 0, note))
	testkit.Must(t, private.Of(s.store).Start(ctx, "axon", "joined", 1, note))
	r.deliver(event("joined", 1))
	r.await("lost", 1, 0)
	r.await("joined", 1, 0)

	r.deliver(event("wrong", 1))
	s.consumer(t, "axon", order.Config{}).await("wrong", 1, 0)
}

func (s shop) refusedZero(t *testing.T) {
	r, ctx := s.consumer(t, "unaware", order.Config{}, "waits", "given up", "overtaken"), t.Context()
	for _, group := range []string{"waits", "given up"} {
		r.deliver(event(group, 0), event(group, 1), event(group, 2))
		r.has(group, 0)
		says(t, r.reason(), "FromZero")
	}
	testkit.Must(t, private.Of(s.store).Skip(ctx, "unaware", "given up", 0, note))
	r.await("given up", 12, 0)

	r.deliver(event("overtaken", 1), event("overtaken", 0), event("overtaken", 2))
	r.has("overtaken", 1)
	says(t, r.reason(), "have taken effect before it")
	says(t, r.reason(), "is stopped")
	testkit.Must(t, private.Of(s.store).Start(ctx, "unaware", "overtaken", 2, note))
	r.deliver(event("overtaken", 0), event("overtaken", 2))
	r.has("overtaken", 12)

	s.consumer(t, "unaware", order.Config{FromZero: true}).deliver(event("waits", 0, "digit", "9"))
	r.await("waits", 912, 0)
}

func (s shop) purged(t *testing.T) {
	r, ctx := s.consumer(t, "purged", order.Config{}, "resent", "older", "queued"), t.Context()
	again := func(group string) *message.Message { return event(group, 1, order.NumberHeader, "3") }

	// The copy is held before the first one has its claim.
	r.deliver(again("resent"), event("resent", 1), event("resent", 2, "do", "die"))
	for done := (inbox.Purged{}); done.Deleted+done.Kept == 0; {
		var err error
		done, err = s.box.Purge(ctx, "purged", inbox.PurgeOptions{Keep: time.Microsecond, Pause: -1})
		testkit.Must(t, err)
	}
	r.deliver(event("resent", 2))
	r.has("resent", 12)

	// The purge of an older release does not know held messages.
	r.deliver(event("older", 1), again("older"), event("queued", 1), again("queued"))
	_, err := s.db.Exec("DELETE FROM processed_messages")
	testkit.Must(t, err)
	r.deliver(event("older", 2), event("older", 4))
	r.await("older", 124, 0)

	testkit.Must(t, private.Of(s.store).Skip(ctx, "purged", "queued", 2, note)) // leaves it to the sweep
	r.deliver(event("queued", 4))
	r.await("queued", 14, 0)
}

func (s shop) letterNotSkipped(t *testing.T) {
	ctx := t.Context()
	r := s.consumer(t, "killed", order.Config{Group: "json:/order", Number: "json:/version"}, "k")
	numbered := func(n int) *message.Message {
		msg := event("k", n, order.GroupHeader, "", order.NumberHeader, "")
		msg.Payload = fmt.Appendf(nil, `{"order": "k", "version": %d}`, n)
		return msg
	}
	r.deliver(numbered(1), numbered(3))

	testkit.Must(t, dlq.Migrate(ctx, s.db))
	letters, err := dlq.Open(ctx, s.db, dlq.Config{Logger: quiet, AllowLossOnCrash: true}) // it knows no consumer
	testkit.Must(t, err)
	testkit.Must(t, letters.Collector(dlq.CollectorConfig{Queue: "killed"})(numbered(2))) // as the broker leaves it: without a reason

	says(t, groups.Skip(ctx, s.store, "killed", "k", 2, note), "is dead letter 1")
	says(t, groups.Start(ctx, s.store, "killed", "k", 3, note), "is dead letter 1")

	// Neither a number that is done, nor a consumer without an Order, leaves a gap.
	testkit.Must(t, s.stack(t, "unordered", nil).Register(ctx, "unordered"))
	testkit.Must(t, letters.Collector(dlq.CollectorConfig{Queue: "unordered"})(event("k", 2)))
	testkit.Must(t, letters.Collector(dlq.CollectorConfig{Queue: "killed"})(numbered(1)))
	missing, err := groups.MissingLetters(ctx, s.store, letters, "", dlq.Filter{})
	testkit.Must(t, err)
	says(t, missing, "[{1 waiting killed k 2}]")

	_, err = letters.Discard(ctx, dlq.Filter{IDs: []int64{1}}, note)
	testkit.Must(t, err)
	testkit.Must(t, groups.Skip(ctx, s.store, "killed", "k", 2, note))
	r.await("k", 13, 0)
}
