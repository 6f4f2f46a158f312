package outbox_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// Operators on other machines read the causes from the relay's lease.
func TestTheLeaseNamesATopicThatWaitsForAFullQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		testkit.Must(t, r.outbox.In(r.db).Publish("events", message.NewMessage("a", nil)))
		stop := r.relay(&scripted{errs: slices.Repeat([]error{broker.ErrFull}, 1000)})
		defer stop()
		<-time.After(10 * time.Second) // several renewals
		synctest.Wait()

		var holder string
		testkit.Must(t, r.direct.QueryRow("SELECT holder FROM sekali_outbox_relay WHERE id <> 0").Scan(&holder))
		want := []relaylease.Failure{{Topic: "events", Cause: broker.ErrFull.Error()}}
		if got := relaylease.ParseHolder(holder).Failures; !slices.Equal(got, want) {
			t.Errorf("the lease has the causes %q, want %q", got, want)
		}
	})
}

func TestMessagesThatAreSetAsideDoNotLookAbsentIfTheyCannotBeRead(t *testing.T) {
	t.Parallel()
	r := newFaultyRig(t, outbox.Config{})
	testkit.Exec(t, r.direct, "DROP TABLE sekali_outbox_aside")

	if aside, err := r.outbox.Aside(t.Context(), 0, 10); err == nil {
		t.Errorf("got %v and no error", aside)
	}
}
