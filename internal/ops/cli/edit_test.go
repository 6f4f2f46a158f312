package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAnOperatorEditsALetterAndSendsIt(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[1])
	d.letters(1)
	d.fix()
	file := filepath.Join(t.TempDir(), "order.json")
	if err := os.WriteFile(file, []byte(`{"order":1,"price":5}`), 0o600); err != nil {
		t.Fatal(err)
	}
	d.call("dlq", "edit", "1", "--why", "x").wants(exitUsage, "what should change?")
	d.call("dlq", "edit", "1", "--body", "/no/such", "--why", "x").wants(exitFailed, "no such file")
	d.call("dlq", "edit", "1", "--body", file, "--set-header", "count=8", "--why", "no price, ticket 881").wants(exitDone, "1 letter edited", "Next: sekali dlq show 1")
	d.call("dlq", "show", "1").wants(exitDone, `{"order":1,"price":5}`, "count (int64): 8", "edited", "ada", "no price, ticket 881")
	d.call("dlq", "show", "1", "--original").wants(exitDone, `{"order":1}`, "count (int64): 7")
	d.call("actions").wants(exitDone, "edit", "no price, ticket 881")
	d.call("dlq", "redrive", "1", "--why", "fixed").wants(exitDone, "sent")
	d.processed("order-1")
}

func TestLettersWithoutAQueueFindTheirWayBack(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.fix()
	d.declare("strange")
	d.publish("strange", "order-1", "x")
	d.until("it is in the queue", func() bool { return d.depth("strange") == 1 })
	d.collect("strange", 1)
	d.call("dlq", "redrive", "1", "--accept-unknown", "--why", "x").wants(exitFailed, "name the missing queue", "dlq edit 1 --to QUEUE")
	d.call("dlq", "edit", "1", "--to", "orders.stock", "--why", "collected by mistake").wants(exitDone)
	d.call("dlq", "redrive", "1", "--accept-unknown", "--why", "collected by mistake").wants(exitDone, "sent")
	d.processed("order-1")
}

// The consumer moved to a new queue, and has processed one of the two messages there already.
func TestDeadLettersMoveToTheNewQueueOfTheirConsumer(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.stop()
	d.fix()
	d.declare("orders.v2")
	host := d.url[strings.LastIndex(d.url, "/")+1:]
	d.call("inbox", "accept-queue", d.queue, wire.QueueName(host, "orders.v2"), "--why", "now a quorum queue").wants(exitDone)
	if _, err := d.start("orders.v2"); err != nil {
		t.Fatal(err)
	}
	d.call("dlq", "show", "1").wants(exitDone, "unknown", "if the consumer moved, edit the letter to go to its new queue")
	d.publish("orders.v2", "order-1", `{"order":1}`)
	d.processed("order-1")
	d.call("dlq", "edit", "--queue", d.queue, "--to", "orders.v2", "--why", "the queue was replaced").wants(exitDone, "2 letters edited")
	d.call("dlq", "redrive", "--queue", "orders.v2", "--accept-unknown", "--why", "the queue was replaced").wants(exitDone, "1 sent", "1 resolved: processed already")
	d.processed("order-2")
	for _, key := range []string{"order-1", "order-2"} {
		if n := d.handled(key); n != 1 {
			t.Errorf("%s ran %d times", key, n)
		}
	}
}
