package order_test

import (
	"net/url"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/gaps"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestBulkRelease(t *testing.T) {
	t.Parallel()
	onEach(t, "lib/pq", func(t *testing.T, database string) {
		w := newWorld(t, database, time.Hour)
		t.Run("passes several gaps of each group", w.severalGaps)
		t.Run("passes no message that exists", w.existing)
		t.Run("leaves doubts to the operator", w.doubts)
		t.Run("resumes stopped groups only where that is clear", w.stopped)
		t.Run("waits for the replay to a restored consumer", w.restoredConsumer)
		t.Run("completes a replay from a producer that was restored", w.filledLater)
	})
}

func TestAReleasePassesNoUnsentMessageThatAPatternMatches(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "sqlite", time.Hour)
	testkit.Must(t, recovery.Tables.Migrate(t.Context(), w.db))
	out := w.producerWith(t, outbox.Config{KeepSent: time.Hour}).out // only then are subscriptions recorded
	w.system = system.New(w.letters, time.Minute)
	w.system.AddDatabase(system.Stores{Name: "stock", Inbox: w.box, Order: w.store, Outbox: out})

	r := w.consumer(t, "bound", order.Config{}, "matched", "unmatched")
	testkit.Exec(t, w.db, "INSERT INTO sekali_subscriptions (consumer, topic, broker, outbox_owner) VALUES ('bound', 'order.*', '', '')")
	r.deliver(event("matched", 2), event("unmatched", 2))
	for group, topic := range map[string]string{"matched": "order.paid", "unmatched": "card.refused"} {
		headers := url.Values{order.GroupHeader: {group}, order.NumberHeader: {"1"}}.Encode()
		testkit.Exec(t, w.db, "INSERT INTO sekali_outbox_later (event_id, topic, uuid, metadata, payload, send_at, name) "+
			"VALUES ('e', '"+topic+"', 'u', '"+headers+"', '', '2999-01-01', '')")
	}

	got := counts(w.release(r, gaps.Selection{Anyway: true}, true))
	says(t, got, "1 groups, 1 gaps")
	says(t, got, `"matched" at number 1: it is in the outbox of stock`)
}

func (w world) severalGaps(t *testing.T) {
	r, bystander := w.consumer(t, "holes", order.Config{}, "a", "b"), w.consumer(t, "bystander", order.Config{})
	r.deliver(event("a", 1), event("a", 3), event("a", 4), event("a", 7), event("a", 9), event("b", 5))
	bystander.deliver(event("a", 2))

	says(t, counts(w.release(r, gaps.Selection{MinAge: time.Minute}, false)), "0 groups, 0 gaps, 0 numbers, 0 resumed, left [2 groups")
	const want = "2 groups, 4 gaps, 8 numbers, 0 resumed, left []"
	equal(t, counts(w.release(r, gaps.Selection{}, true)), want)
	r.await("a", 1, 4)

	equal(t, counts(w.release(r, gaps.Selection{}, false)), want)
	r.await("a", 13479, 0)
	r.await("b", 5, 0)
	bystander.await("a", 13479, 1)

	actions, err := private.Of(w.box).Actions(t.Context(), 10)
	testkit.Must(t, err)
	says(t, actions, note.Why+" order-release holes a next number 5 -> 7")

	// Nothing takes this consumer's messages from its queue, where 2 waits for its second gap.
	stalled := w.consumer(t, "stalled", order.Config{})
	stalled.deliver(event("c", 2), event("c", 3), event("c", 5))
	sel := gaps.Selection{Consumer: stalled.name, Patience: time.Millisecond, Anyway: true}
	done, err := gaps.Release(t.Context(), w.system, sel, false, note)
	testkit.Must(t, err)
	says(t, counts(done.Consumers[0]), `1 gaps, 1 numbers, 0 resumed, left [1 group, such as "c" at number 4: the consumer has not reached`)

	receive(t, stalled.released)
	testkit.Until(t, "the row of 2 is gone", func() bool {
		held, err := private.Of(w.store).Held(t.Context(), orderview.Filter{Consumer: stalled.name})
		return err == nil && len(held) == 2
	})
	done, err = gaps.Release(t.Context(), w.system, sel, false, note)
	testkit.Must(t, err)
	says(t, counts(done.Consumers[0]), `0 gaps, 0 numbers, 0 resumed, left [1 group, such as "c" at number 2: the gap is young`)
}

func (w world) existing(t *testing.T) {
	p, r := w.from, w.consumer(t, "careful", order.Config{}, "letter", "aside", "delayed", "kept", "lost")
	r.deliver(event("letter", 1, "do", "die"), event("letter", 2), event("aside", 2), event("delayed", 3))
	w.collect(r, 1)

	row := func(group string) string {
		return "'e', 'careful', 'u', '" + url.Values{order.GroupHeader: {group}, order.NumberHeader: {"1"}}.Encode() + "', ''"
	}
	const columns, never = "event_id, topic, uuid, metadata, payload", "'2999-01-01'"
	const past = "'20200101'" // a date for the servers, and a small number for SQLite
	testkit.Exec(t, p.db, "INSERT INTO sekali_outbox_aside ("+columns+", created_at, refused_at, reason) VALUES ("+
		row("aside")+", "+past+", "+past+", '')")
	testkit.Exec(t, p.db, "INSERT INTO sekali_outbox_later ("+columns+", send_at, name) VALUES ("+row("delayed")+", "+never+", '')")

	kept := p.publish(t, "careful", "kept", 1, 2)
	p.send(t, "another stream", "lost", 9)
	loadBackup := p.backup(t)
	r.deliver(kept[1], p.publish(t, "careful", "lost", 1, 2)[1])
	loadBackup()

	got := counts(w.release(r, gaps.Selection{Anyway: true}, false))
	for _, want := range []string{
		"1 groups, 1 gaps", `"letter" at number 1: it is a dead letter`, `"aside" at number 1: the outbox of shop has set it aside`,
		`"delayed" at number 1: it is in the outbox of shop`, `"kept" at number 1: it is kept by shop: replay first`,
	} {
		says(t, got, want)
	}
	r.await("lost", 2, 0)
	r.deliver(kept[0])
	r.await("kept", 12, 0)
}

func (w world) doubts(t *testing.T) {
	p, r := w.from, w.consumer(t, "doubtful", order.Config{}, "retried", "foreign", "rerun")
	r.deliver(event("retried", 1, "do", "die"), event("retried", 2))
	r.deliver(newShop(t, "sqlite").producer(t).publish(t, "doubtful", "foreign", 1, 2)[1])

	loadBackup := p.backup(t)
	r.deliver(p.publish(t, "doubtful", "rerun", 1, 2)[1])
	loadBackup()
	w.advance(t)
	r.deliver(p.publish(t, "doubtful", "rerun", 1, 2)...)

	got := counts(w.release(r, gaps.Selection{}, false))
	for _, want := range []string{
		"0 groups", `"retried" at number 1: it has failed`, `"foreign" at number 1: it may be unsent or kept at its producer`,
		`"rerun" at number 1: a held message has come again`,
	} {
		says(t, got, want)
	}
	says(t, counts(w.release(r, gaps.Selection{Anyway: true}, true)), "3 groups, 3 gaps, 3 numbers, 0 resumed, left []")
}

func (w world) stopped(t *testing.T) {
	p, r := w.from, w.consumer(t, "halted", order.Config{}, "renamed", "two", "zero")
	r.deliver(p.publish(t, "v1", "renamed", 1, 2)...)
	renamed := p.publish(t, "v2", "renamed", 3, 4)
	r.deliver(renamed[1], p.send(t, "v1", "two", 1), p.send(t, "v2", "two", 2), p.send(t, "v1", "two", 3))
	r.deliver(event("zero", 1), event("zero", 0))
	w.collect(r, 4)

	got := counts(w.release(r, gaps.Selection{Stopped: true}, false))
	for _, want := range []string{"1 resumed", "its messages are of two counters: resume it with sekali order start", "a 0 too late"} {
		says(t, got, want)
	}
	w.redrive(r)
	r.deliver(renamed[0])
	r.await("renamed", 1234, 0)
}

func (w world) restoredConsumer(t *testing.T) {
	p, r := w.from, w.consumer(t, "restored", order.Config{}, "replayed")
	sent := p.publish(t, "restored", "replayed", 1, 2, 3, 4, 5)
	r.deliver(sent[0], sent[4], sent[3]) // the backup has the first, and the last two are live
	p.drained(t)
	says(t, counts(w.release(r, gaps.Selection{Anyway: true}, false)), "at number 2: it is kept by shop: replay first")

	for _, msg := range copies(sent[2], sent[3], sent[1], sent[2]) {
		msg.Metadata.Set("sekali-replay", "1")
		r.deliver(msg)
	}
	r.await("replayed", 12345, 0)
	equal(t, len(r.dead), 0)
}

// filledLater restores a consumer to a time between two events that the producer's own restore has lost.
func (w world) filledLater(t *testing.T) {
	p := w.from
	ahead, r := w.consumer(t, "ahead.story", order.Config{}), w.consumer(t, "behind.story", order.Config{}, "story")

	loadBackup := p.backup(t)
	first := p.send(t, "story", "story", 1)
	r.deliver(first.Copy())
	first.Metadata.Set("name", "no trail")
	ahead.deliver(first, p.send(t, "story", "story", 2, "name", "no trail"))
	loadBackup()
	w.advance(t)

	// The sent table has the numbers 3 to 5. The first needs no replay, because its event has a claim.
	reruns := p.publish(t, "story", "story", 1, 2, 3)
	r.deliver(reruns[2])
	p.drained(t)
	says(t, counts(w.release(r, gaps.Selection{}, false)), "at number 4: it is kept by shop: replay first")

	r.deliver(reruns[1])
	equal(t, counts(w.release(r, gaps.Selection{}, false)), "1 groups, 1 gaps, 2 numbers, 0 resumed, left []")
	r.await("story", 123, 0)
	equal(t, len(r.dead), 0)
}
