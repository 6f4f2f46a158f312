package cli

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestExplainPrintsATreeAndEraseKeepsWhatIsOnlyCorrelated(t *testing.T) {
	t.Parallel()
	s := newTranscript(t)
	s.create("outbox")
	s.write("mails", "mail-1")
	s.exec("UPDATE sekali_outbox SET metadata = " +
		"'correlation_id=sale&sekali_cause_path=stock%3Dorder-1&sekali_cause_consumer=ship&sekali_cause_key=label-1'")

	s.call("explain", "sale").wants(exitDone, "├─ stock: published a message; its claim is not known",
		"└─ label-1, from stock", "└─ mail-1, from ship", "└─ mails: waits for the relay")
	s.call("erase", "sale", "--why", "x").wants(exitLeft, "Nothing was erased for the key sale.", "sekali erase 'mail-1'")

	s.create("calls")
	s.exec("INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, until_at, searchable, " +
		"ahead, state, answer) VALUES ('courier', 'label-1', '1', 'k', 1, 1000, FALSE, 0, 'made', 'address')")
	s.call("erase", "order-1", "--why", "x").wants(exitDone, "1 unsent message", "1 answer")
}

func TestErasingAKeyKeepsItsClaim(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newHandWiredDesk(t, p)
		d.create("outbox")
		d.create("calls")
		d.exec("INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, until_at, searchable, ahead, state, answer) VALUES ('courier', 'order-1', '1', 'k', 1, CURRENT_TIMESTAMP, FALSE, 0, 'made', 'address')")
		d.collectedByHand(2)
		d.fix()
		d.call("dlq", "redrive", "--key", "order-1", "--why", "fixed").wants(exitDone)
		d.processed("order-1")
		d.write("mails", "order-1", "order-2")
		d.asks, d.answers = true, "n\n"
		d.call("erase", "order-1", "--why", "ticket 881").wants(exitFailed, "This deletes 1 dead letter, 1 unsent message and cannot be undone", "nothing was done")
		d.answers = "y\n"
		d.call("erase", "order-1", "--why", "ticket 881").wants(exitDone, "Erased order-1: 1 dead letter, 1 unsent message.", "Also erased: 1 answer to its calls.", "Its claims stay, so no copy takes effect again at orders.stock.")
		d.asks = false

		d.call("explain", "order-1").wants(exitDone, "processed at", "erase", "ticket 881")
		d.call("actions").wants(exitDone, "ada", "1 letter: key="+wire.HashKey("order-1"), "unsent messages: 1").lacks("order-1")
		d.call("outbox", "list").wants(exitDone, "Waiting to be sent: 1 message")
		if n := d.count(); n != 1 {
			t.Errorf("%d letters are left, want that of order-2", n)
		}
		d.publish(d.queue, "order-1", `{"order":1}`)
		d.publish(d.queue, "after", "x")
		d.processed("after")
		if n := d.handled("order-1"); n != 1 {
			t.Errorf("order-1 took effect %d times", n)
		}

		// Its dead letter may be in a queue.
		d.publish("orders.stock.dlq", "order-2", "x")
		d.until("it is in the DLQ", func() bool { return d.depth("orders.stock.dlq") == 1 })
		d.call("erase", "order-2", "--why", "ticket 882").wants(exitLeft, "No claim is known: if another copy comes, it may be processed.", "1 dead letter may have this key, too")
	})
}
