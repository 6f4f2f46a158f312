package router_test

import (
	"context"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// A quorum queue drops a message that was returned too often. Without retry queues, a message
// must not be returned while the table of claims is locked, as by CREATE INDEX.
func TestLockedTableLosesNoMessage(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.declare(rabbit.DeadLetterQueue(queue))
	_, err := r.raw.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int64(2)})
	r.must(err)
	var e events
	c := inbox.Config{Service: "test", LockWait: 100 * time.Millisecond, Hooks: e.hooks()}
	b, err := pginbox.Open(r.Context(), r.pool(4), pginbox.Config{Config: c})
	r.must(err)
	stop := r.start(b, router.Config{Stack: middleware.StackConfig{InPlace: 100 * time.Millisecond}}, effect)
	tx, err := r.db.BeginTx(context.Background(), nil)
	r.must(err)
	_, err = tx.ExecContext(r.Context(), "LOCK TABLE processed_messages IN SHARE MODE")
	r.must(err)
	r.send(event("1", "effect"))
	// Each run takes longer than InPlace. If the message were returned after each, the queue would drop it after three.
	r.eventually("five runs meet the lock", func() bool { return e.of(inbox.Later) >= 5 })
	r.must(tx.Rollback())
	r.eventually("the message is processed", func() bool { return e.of(inbox.Processed) == 1 })
	stop()
	r.effects(1)
	r.nothingLeft()
}
