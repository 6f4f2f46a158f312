package outbox_test

import (
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// Only NotSent does not count towards a dead letter. The probe succeeds here, because it never commits.
func TestADelayThatLosesItsCommitWaitsForTheDatabase(t *testing.T) {
	t.Parallel()
	r := newFaultyRig(t, outbox.Config{})
	msg := message.NewMessage("a", nil)
	msg.Metadata.Set(wire.HeaderQueue, "stock")

	r.pool.LoseCommit("INSERT INTO sekali_outbox_later", false)
	if _, err := r.outbox.Delay(t.Context(), msg, time.Hour); broker.ResultOf(err) != broker.NotSent {
		t.Errorf("the result is %s: %v", broker.ResultOf(err), err)
	}
}
