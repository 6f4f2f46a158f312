//go:build long

package outbox_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// TestStuckQueue has a queue that confirms nothing, as a quorum queue that has lost its majority. Messages
// for other queues must still be sent.
func TestStuckQueue(t *testing.T) {
	t.Parallel()
	server := testkit.Start(t, "rabbitmq")
	r := newRigAt(t, "pgx", server.URL())
	r.queue("stuck")
	r.queue("events")
	process := func(what string) {
		server.Ctl("eval", `{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"stuck">>)), sys:`+what+`(amqqueue:get_pid(Q)).`)
	}
	process("suspend")
	msgs := make([]*message.Message, 3000)
	for i := range msgs {
		msgs[i] = message.NewMessage(fmt.Sprint(i), nil)
	}
	tx, err := r.db.Begin()
	testkit.Must(t, err)
	testkit.Must(t, r.outbox.In(tx).Publish("stuck", msgs...))
	testkit.Must(t, tx.Commit())
	r.relay(r.target)
	for i := range 5 {
		r.handle(fmt.Sprint(i), func(ctx context.Context) error { return r.outbox.Publish("events", event(ctx, "", "a")) })
		r.receive("events", 1)
	}
	process("resume")
	r.empty()
}

// TestManyMessagesAreDue checks that messages for later do not wait when many of them are due at once: the relay
// moves more of them before each page that it sends.
func TestManyMessagesAreDue(t *testing.T) {
	t.Parallel()
	const due = 40_000
	r := newRig(t, "pgx")
	r.queue("events")
	tx, err := r.db.Begin()
	testkit.Must(t, err)
	testkit.Must(t, r.outbox.In(tx).PublishAt(time.Now(), "name", "events", messages(numbered("", due))...))
	testkit.Must(t, tx.Commit())

	var left atomic.Int64
	left.Store(due)
	began := time.Now()
	beforePage := func([]string, []*message.Message) func([]error) {
		var n int64
		if err := r.db.QueryRow("SELECT count(*) FROM sekali_outbox_later").Scan(&n); err != nil {
			t.Error(err)
		}
		t.Logf("%d left after %s", n, time.Since(began).Round(time.Millisecond))
		if before := left.Swap(n); n > 0 && n >= before {
			t.Errorf("%d messages are due, and the relay moved none", n)
		}
		return nil
	}
	r.outbox, err = outbox.Open(t.Context(), r.db, outbox.Config{Hooks: outbox.Hooks{Publish: beforePage}})
	testkit.Must(t, err)

	r.relay(r.target)
	r.drained("all messages", left.Load)
}

// TestSlowTarget checks that a relay does not lose its lease while it sends a page to a slow target. Each
// relay would send the same messages.
func TestSlowTarget(t *testing.T) {
	r := newRig(t, "pgx")
	r.queue("events")
	want := numbered("", 300) // 15 s, which is longer than a lease
	r.write("events", want...)
	for range 3 {
		r.relay(slow{r.target})
	}
	got := bodies(r.receive("events", len(want)))
	r.empty()
	same(t, "sent", append(got, bodies(r.rest("events"))...), want)
}
