package dlq_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Copies wait in the queue of a paused consumer for as long as the pause lasts.
func TestClaimsOfAPausedConsumerDoNotAge(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	pause := func(on bool) {
		_, err := r.box.Change(t.Context(), queue, inbox.Change{Paused: &on}, note)
		r.must(err)
	}
	purge := func() {
		_, err := private.Of(r.letters).Retain(t.Context(), retention.Config{Claims: time.Hour})
		r.must(err)
	}

	r.process("k", "x")
	pause(true)
	r.exec(r.of.aged)
	r.exec("UPDATE sekali_consumers SET paused_since = (SELECT processed_at FROM processed_messages)")
	if purge(); !r.claimed("k") {
		t.Fatal("a claim that was young when the pause began is deleted")
	}

	pause(false)
	if purge(); r.claimed("k") {
		t.Error("an old claim stays after the pause")
	}
}
