package order_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/gaps"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

func TestARestoredProducer(t *testing.T) {
	t.Parallel()
	onEach(t, "pgx", func(t *testing.T, database string) {
		w := newWorld(t, database, 0)
		t.Run("continues above every number that a consumer has", w.advanced)
		t.Run("has reruns that take no effect", w.reruns)
		t.Run("stops a group if it was not advanced", w.notAdvanced)
		t.Run("is not suspected of late messages", w.lateMessages)
		t.Run("is told which groups were left out", w.unmapped)
	})
}

func (w world) advanced(t *testing.T) {
	p, long := w.from, strings.Repeat("ü", 150)
	fast, slow := w.consumer(t, "fast.orders", order.Config{}), w.consumer(t, "slow.orders", order.Config{})
	other := newShop(t, "sqlite").producer(t)
	fast.deliver(other.publish(t, "orders", "theirs", 1, 2)...)
	w.system.AddDatabase(system.Stores{Name: "other", Outbox: other.out})
	defer func() { w.system.Databases = w.system.Databases[:2] }()

	fast.deliver(p.send(t, "orders", "applied", 1), p.send(t, "orders", long+"old", 1))
	p.publish(t, "orders", "ahead", 1, 2, 3)
	restore := p.backup(t)

	applied := p.publish(t, "orders", "applied", 2, 3)
	fast.deliver(copies(applied...)...)
	slow.deliver(applied[0])
	slow.deliver(p.publish(t, "orders", "held", 1, 2, 3)[2], p.send(t, "orders", "dead", 1, "do", "die"))
	slow.deliver(p.send(t, "orders", "skipped", 1), event("ahead", 1))
	testkit.Must(t, private.Of(w.store).Start(t.Context(), slow.name, "skipped", 5, note))
	w.collect(slow, 1)
	fast.deliver(p.send(t, "orders", long+"old", 2), p.send(t, "orders", long+"new", 1))
	fast.deliver(p.send(t, "orders", "retried", 1), p.send(t, "orders", "retried", 2, "do", "die"))
	receive(t, fast.dead) // as if it were in a retry queue
	restore()

	planned, err := groups.AdvanceCounters(t.Context(), w.system, "shop", true, inbox.Note{})
	testkit.Must(t, err)
	done := w.advance(t)
	equal(t, fmt.Sprint(planned.Raised, done.Raised, w.advance(t).Raised, done.Streams, done.Unmapped), "7 7 0 [orders] []")
	says(t, done.Readers, "[{stock fast.orders false } {stock slow.orders false }]")

	for group, want := range map[string]string{
		"applied": "4", "held": "4", "dead": "2", "skipped": "5", "retried": "3", "ahead": "4", "theirs": "1",
		long + "old": "3", long + "new": "2",
	} {
		equal(t, p.next(t, "orders", group)+" of "+group, want+" of "+group)
	}
	equal(t, p.next(t, "orders", long+"new"), "3")
	equal(t, other.next(t, "orders", "applied"), "1")

	actions, err := private.Of(p.box).Actions(t.Context(), 10)
	testkit.Must(t, err)
	equal(t, strings.Count(fmt.Sprint(actions), note.Why+" order-advance"), 1)
}

func (w world) reruns(t *testing.T) {
	p, r := w.from, w.consumer(t, "reruns", order.Config{}, "again", "other", "first held", "first dead", "conflict")
	resent := p.send(t, "reruns", "again", 1)
	loadBackup := p.backup(t)

	r.deliver(resent.Copy(), p.send(t, "reruns", "again", 2), p.send(t, "reruns", "other", 1), p.send(t, "reruns", "conflict", 1))
	delayed := p.send(t, "reruns", "first held", 1)
	r.deliver(p.send(t, "reruns", "first held", 2), p.send(t, "reruns", "first dead", 1, "do", "die"))
	w.collect(r, 1)
	loadBackup()
	w.advance(t)

	r.deliver(resent) // its row is back in the outbox
	r.deliver(p.publish(t, "reruns", "again", 2, 3)...)
	r.has("again", 123)
	r.deliver(p.publish(t, "reruns", "other", 2, 1, 3)...)
	r.has("other", 123)

	r.deliver(append(p.publish(t, "reruns", "first held", 1, 2, 3), delayed)...)
	r.await("first held", 123, 0)

	r.deliver(p.publish(t, "reruns", "first dead", 1, 2)...)
	r.await("first dead", 0, 2)
	letter, err := groups.MissingLetters(t.Context(), w.store, w.letters, r.name, dlq.Filter{})
	testkit.Must(t, err)
	_, err = w.letters.Edit(t.Context(), dlq.Filter{IDs: []int64{letter[0].Letter}}, dlq.Edit{Remove: []string{"do"}}, note)
	testkit.Must(t, err)
	w.redrive(r)
	r.await("first dead", 12, 0)

	// Nothing is held behind the conflict yet, so its gap would show only with the next event.
	r.deliver(p.send(t, "reruns", "conflict", 1, "body", `{"at": "later"}`))
	says(t, w.collect(r, 1), `(number 2 of group "conflict")`)
	w.discard(r)
	equal(t, counts(w.release(r, gaps.Selection{}, false)), "1 groups, 1 gaps, 1 numbers, 0 resumed, left []")
	r.deliver(p.send(t, "reruns", "conflict", 2))
	r.has("conflict", 12)
	equal(t, len(r.dead), 0)
}

func (w world) notAdvanced(t *testing.T) {
	p, r := w.from, w.consumer(t, "hasty", order.Config{}, "twice", "once", "untouched")
	r.deliver(p.send(t, "hasty", "twice", 1))
	loadBackup := p.backup(t)
	r.deliver(p.publish(t, "hasty", "twice", 2, 3)...)
	r.deliver(p.publish(t, "hasty", "once", 1, 2, 3)...)
	r.deliver(p.send(t, "hasty", "untouched", 1))
	loadBackup()

	r.deliver(append(p.publish(t, "hasty", "twice", 4, 5, 6), p.send(t, "hasty", "once", 4))...)
	r.has("twice", 123)
	says(t, w.collect(r, 4)[0], "restored: run sekali order release hasty --stopped, redrive the letters, and run sekali order advance")

	redrive := dlq.RedriveConfig{Filter: dlq.Filter{Consumer: r.name}}
	checked, err := letters.Check(t.Context(), w.system, redrive)
	testkit.Must(t, err)
	equal(t, checked.Helps(), 0)
	says(t, checked.Warnings, "4 letters would fail again, because the ordered group is stopped: first")
	says(t, w.advance(t).Unmapped, `2 groups of hasty, such as "once": they are stopped`)
	says(t, counts(w.release(r, gaps.Selection{}, false)), "0 resumed, left [2 groups")

	says(t, counts(w.release(r, gaps.Selection{Stopped: true}, false)), "2 resumed, left []")
	checked, err = letters.Check(t.Context(), w.system, redrive)
	testkit.Must(t, err)
	equal(t, checked.Helps(), 4)
	w.redrive(r)
	r.await("twice", 123456, 0)
	r.await("once", 1234, 0)

	equal(t, strings.Contains(fmt.Sprint(w.advance(t).Unmapped), r.name), false)
	r.deliver(p.send(t, "hasty", "twice", 7), p.send(t, "hasty", "once", 5), p.send(t, "hasty", "untouched", 2))
	equal(t, fmt.Sprint(r.trail("twice"), r.trail("once"), r.trail("untouched"), len(r.dead)), "1234567 12345 12 0")
}

// lateMessages have a used number and no claim, too.
func (w world) lateMessages(t *testing.T) {
	p, r := w.from, w.consumer(t, "late", order.Config{}, "given up", "older", "purged", "replayed")
	const old = "0189f7c1-6e00-7000-8000-000000000001" // made in 2023

	sent := p.publish(t, "late", "given up", 1, 2, 3, 4)
	r.deliver(sent[0])
	testkit.Must(t, private.Of(w.store).Skip(t.Context(), r.name, "given up", 2, note))
	r.deliver(sent[2], sent[1], sent[3])
	r.has("given up", 134)

	sent = p.publish(t, "late", "older", 1, 2, 3) // an older release skips its 2
	r.deliver(sent[0])
	testkit.Exec(t, w.db, "UPDATE sekali_order_groups SET done = 2 WHERE group_key = 'older'")
	testkit.Exec(t, w.db, "INSERT INTO sekali_actions (at, who, why, action, consumer, message_key, detail) "+
		"SELECT at, who, why, action, consumer, 'older', 'next number 2 -> 3' FROM sekali_actions WHERE message_key = 'given up'")
	r.deliver(sent[1], sent[2])
	r.has("older", 13)

	purged, replayed := p.send(t, "late", "purged", 1, "event_id", old), p.send(t, "late", "replayed", 1)
	r.deliver(copies(purged, replayed)...)
	testkit.Exec(t, w.db, "DELETE FROM processed_messages")
	replayed.Metadata.Set("sekali-replay", "1")
	r.deliver(purged, replayed, p.send(t, "late", "purged", 2), p.send(t, "late", "replayed", 2))
	r.has("purged", 12)
	r.has("replayed", 12)

	for _, reason := range w.collect(r, 4) {
		says(t, reason, "If the producer's database was restored, run sekali order advance")
	}
	checked, err := letters.Check(t.Context(), w.system, dlq.RedriveConfig{Filter: dlq.Filter{Consumer: r.name}})
	testkit.Must(t, err)
	says(t, checked.Warnings, "4 letters would fail again, because the ordered group has used or skipped the number")
}

func (w world) unmapped(t *testing.T) {
	p, restore := w.from, w.from.backup(t)
	w.consumer(t, "hidden", order.Config{}).deliver(p.send(t, "t", "a", 1, order.StreamHeader, "no one knows"))
	w.consumer(t, "nameless", order.Config{}).deliver(unnamed(p.publish(t, "older", "b", 1, 2)...)...)
	w.consumer(t, "ruled", order.Config{Group: "header:name"}).deliver(p.send(t, "ruled", "c", 1, order.GroupHeader, "order-c"))
	w.consumer(t, "versions", order.Config{Number: "header:digit"}).deliver(p.send(t, "versions", "d", 1))
	restore()

	left := w.advance(t).Unmapped
	says(t, left, `1 group of hidden, such as "a": their counter is none of a known stream. If it is this producer's: `+
		"sekali order advance shop --stream NAME")
	says(t, left, "their messages name no counter. If this producer's outbox numbers them: sekali order advance shop --stream NAME --consumer nameless")
	says(t, left, "the rule header:name gives other groups")
	equal(t, strings.Contains(fmt.Sprint(left), "versions"), false)

	left = w.advance(t, groups.Stream{Name: "no one knows"}, groups.Stream{Name: "older", Consumer: "nameless"}).Unmapped
	equal(t, strings.Contains(fmt.Sprint(left), "hidden") || strings.Contains(fmt.Sprint(left), "nameless"), false)
	equal(t, p.next(t, "no one knows", "a")+p.next(t, "older", "b"), "23")
}

func TestStreamsAreFoundWithKeepSent(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "sqlite", time.Hour)
	p, r, long := w.from, w.consumer(t, "reader", order.Config{}), strings.Repeat("é", 200)

	kept := p.send(t, "t", "a", 1, order.StreamHeader, "kept")
	delete(kept.Metadata, "sekali_first_time") // as an older consumer, which records no name
	restore := p.backup(t)
	second := p.send(t, "t", "a", 2, order.StreamHeader, "kept")
	delete(second.Metadata, "sekali_first_time")
	r.deliver(kept, second, p.send(t, "t", "b", 1, order.StreamHeader, long))
	restore()

	done := w.advance(t)
	equal(t, fmt.Sprint(done.Streams, done.Unmapped), "[kept "+long+"] []")
	equal(t, p.next(t, "kept", "a")+p.next(t, long, "b"), "32")
}

func TestAdvanceSaysWhatItCouldNotRead(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "sqlite", 0)
	w.consumer(t, "gone", order.Config{}).deliver(w.from.send(t, "gone", "a", 1))

	_, typo := groups.AdvanceCounters(t.Context(), w.system, "shpo", false, note)
	_, stranger := groups.AdvanceCounters(t.Context(), w.system, "shop", false, note, groups.Stream{Name: "gone", Consumer: "goen"})
	_, silent := groups.AdvanceCounters(t.Context(), w.system, "shop", false, inbox.Note{})
	says(t, typo, "check its name")
	says(t, stranger, `no consumer "goen"`)
	equal(t, errors.Is(silent, dlq.ErrNoNote), true)

	testkit.Exec(t, w.db, "DROP TABLE sekali_order_held")
	done, err := groups.AdvanceCounters(t.Context(), w.system, "shop", false, note)
	testkit.Must(t, err)
	says(t, done.Unknown, "ordering stock is unreachable")
}
