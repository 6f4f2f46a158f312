package cli

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAProcessedLetterRunsAtAnotherConsumerOnlyAsNew(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	d.fix()
	d.publish(d.queue, "order-1", `{"order":1}`)
	d.processed("order-1")

	d.declare("stock")
	d.call("dlq", "edit", "1", "--to", "stock", "--why", "the handler has a new name").wants(exitDone)
	d.call("dlq", "show", "1").wants(exitDone, `by consumer "orders.stock"`, "dlq redrive 1 --trust-key", "--as-new")
	d.call("dlq", "redrive", "1", "--accept-unknown", "--why", "moved").wants(exitLeft)
	if n := d.depth("stock"); n != 0 {
		t.Fatalf("%d messages were sent", n)
	}

	d.call("dlq", "redrive", "1", "--verdict", "processed", "--as-new", "--yes", "--why", "other work").wants(exitDone, "1 sent", "second time")
	d.until("the letter is in the new queue", func() bool { return d.depth("stock") == 1 })
}

func TestASummaryDoesNotGiveOneLettersErrorToAll(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	dead := d.queue + ".dlq"
	for i, shelf := range []string{"7", "8"} {
		headers := amqp.Table{wire.HeaderQueue: d.queue, wire.HeaderReason: "empty shelf " + shelf, "event_id": int32(i)}
		testkit.Must(t, d.channel.Publish("", dead, false, false, amqp.Publishing{Headers: headers, Body: []byte(shelf)}))
		d.awaitLetters(i + 1)
	}

	d.call("status").wants(exitLeft, "(2 letters with similar errors, the newest): failed: empty shelf 8")
	d.call("dlq", "kinds").wants(exitDone, "The newest: failed: empty shelf 8")
}
