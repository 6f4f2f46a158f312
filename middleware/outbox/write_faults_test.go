package outbox_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// places describes where the messages are.
func (r *faultyRig) places() string {
	return fmt.Sprintf("now %s, later %s, aside %s", r.uuids("sekali_outbox"), r.uuids("sekali_outbox_later"), r.uuids("sekali_outbox_aside"))
}

// wantAllOrNothing runs an operation with the fault. It must lead to the places want, or else return an error and change
// nothing. In that case, a second call must lead to them.
func (r *faultyRig) wantAllOrNothing(want string, operation func() error) {
	r.Helper()
	before := r.places()
	r.fault.Arm()
	err := operation()
	r.fault.Disarm()

	if err != nil && r.places() == before {
		testkit.Must(r, operation())
	}
	if got := r.places(); got != want {
		r.Errorf("the messages are %q, want %q; the error was %v", got, want, err)
	}
}

// emptyMessages returns messages without a payload.
func emptyMessages(uuids ...string) (msgs []*message.Message) {
	for _, uuid := range uuids {
		msgs = append(msgs, message.NewMessage(uuid, nil))
	}

	return msgs
}

func TestAPublishOnAPoolStoresAllMessagesOrFails(t *testing.T) {
	t.Parallel()
	eachFault(t, outbox.Config{}, func(_ *testing.T, r *faultyRig) {
		msgs := emptyMessages("a", "b")
		msgs[0].Payload = make([]byte, 1<<20) // b gets an INSERT of its own
		r.wantAllOrNothing("now [a b], later [], aside []", func() error { return r.outbox.In(r.db).Publish("events", msgs...) })
	})
}

func TestATimerOnAPoolIsStoredOrFails(t *testing.T) {
	t.Parallel()
	eachFault(t, outbox.Config{}, func(_ *testing.T, r *faultyRig) {
		r.wantAllOrNothing("now [], later [a b], aside []", func() error {
			return r.outbox.In(r.db).PublishAt(time.Now().Add(time.Hour), "timer", "events", emptyMessages("a", "b")...)
		})
	})
}

func TestACancelOnAPoolRemovesItsTimersOrFails(t *testing.T) {
	t.Parallel()
	for _, owner := range []string{"", "stock"} {
		eachFault(t, outbox.Config{Owner: owner}, func(t *testing.T, r *faultyRig) {
			r.overdue("a", "b")
			r.wantAllOrNothing("now [], later [], aside []", func() error {
				removed, err := r.outbox.In(r.db).Cancel("timer")
				if err == nil && removed != 2 {
					t.Errorf("it counts %d timers, want 2", removed)
				}
				return err
			})
		})
	}
}

// A consumer would wait forever for a missing number, and would skip a message whose number has come before.
func TestAFailedPublishNeitherSkipsNorRepeatsANumber(t *testing.T) {
	t.Parallel()
	eachFault(t, outbox.Config{KeepSent: time.Hour}, func(t *testing.T, r *faultyRig) {
		testkit.Exec(t, r.db, "DELETE FROM "+numbering.Table)
		msgs := emptyMessages("1", "2")
		for _, msg := range msgs {
			msg.Metadata.Set(wire.HeaderGroup, "ada")
		}
		r.wantAllOrNothing("now [1 2], later [], aside []", func() error { return r.outbox.In(r.db).Publish("events", msgs...) })

		numbered := "SELECT count(*) FROM sekali_outbox WHERE metadata || '&' LIKE '%" + wire.HeaderNumber + "=' || uuid || '&%'"
		if n := testkit.Count(t, r.db, numbered); n != 2 {
			t.Errorf("%d messages have the right number, want 2", n)
		}
	})
}

// putAside stores messages as if the broker had refused them, and returns their IDs.
func (r *faultyRig) putAside(uuids ...string) (ids []int64) {
	const columns = "event_id, topic, uuid, metadata, payload, created_at"
	testkit.Must(r, r.outbox.In(r.db).Publish("events", emptyMessages(uuids...)...))
	testkit.Exec(r, r.db, "INSERT INTO sekali_outbox_aside ("+columns+", refused_at, reason) SELECT "+columns+", 1, 'no' FROM sekali_outbox",
		"DELETE FROM sekali_outbox")

	all, err := r.outbox.Aside(r.Context(), 0, len(uuids))
	testkit.Must(r, err)
	for _, aside := range all {
		ids = append(ids, aside.ID)
	}

	return ids
}

func TestARetryMovesAllItsMessagesOrFails(t *testing.T) {
	t.Parallel()
	eachFault(t, outbox.Config{}, func(t *testing.T, r *faultyRig) {
		ids := r.putAside("a", "b", "c")
		r.wantAllOrNothing("now [a b], later [], aside [c]", func() error { return r.outbox.Retry(t.Context(), note, ids[:2]...) })

		// An operator who did not get the answer tries again.
		if err := r.outbox.Retry(t.Context(), note, ids...); !errors.Is(err, outbox.ErrNotAside) {
			t.Errorf("a second retry returns %v, and the messages are %q", err, r.places())
		}
	})
}

func TestAnEraseLeavesNoCopyOrFails(t *testing.T) {
	t.Parallel()
	eachFault(t, outbox.Config{KeepSent: time.Hour}, func(t *testing.T, r *faultyRig) {
		r.putAside("ada")
		r.overdue("ada")
		testkit.Must(t, r.outbox.In(r.db).Publish("events", emptyMessages("ada", "bob")...))
		testkit.Exec(t, r.db, "INSERT INTO sekali_sent (event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until) "+
			"SELECT event_id, topic, uuid, metadata, payload, '', 1, 1 << 60 FROM sekali_outbox")

		r.fault.Arm()
		_, err := r.outbox.Erase(t.Context(), "ada", note)
		r.fault.Disarm()
		if err != nil {
			_, err = r.outbox.Erase(t.Context(), "ada", note)
			testkit.Must(t, err)
		}

		if got := r.places(); strings.Contains(got, "ada") || !strings.Contains(got, "bob") {
			t.Errorf("the messages are %q, want only bob", got)
		}
		same(t, "kept", r.uuids("sekali_sent"), []string{"bob"})
	})
}
