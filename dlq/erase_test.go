package dlq_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestErasedLettersLeaveNothingBehindButTheClaim(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.process("ada", "ada's address")
		for _, body := range []string{"ada's address", "ada's new address"} {
			r.store(r.died("ada", body))
			r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{Key: "ada"}, Rate: -1}) // resolves the first one
		}
		_, err := r.letters.Edit(r.Context(), dlq.Filter{Key: "ada", States: []dlq.State{dlq.Waiting}}, dlq.Edit{Body: []byte("ada's third address")}, note)
		r.must(err)
		other := r.store(r.died("bob", "bob's address"))

		if _, err := private.Of(r.letters).Erase(r.Context(), "ada", dlq.Note{}); !errors.Is(err, dlq.ErrNoNote) {
			r.Errorf("without a note: %v", err)
		}
		if _, err := private.Of(r.letters).Erase(r.Context(), "", note); !errors.Is(err, dlq.ErrNoFilter) {
			r.Errorf("without a key: %v", err)
		}
		if n, err := private.Of(r.letters).Erase(r.Context(), "ada", note); err != nil || n != 2 {
			r.Errorf("erased %d, %v", n, err)
		}
		if left := r.list(dlq.Filter{}, dlq.OldestFirst); len(left) != 1 || left[0].ID != other.ID {
			r.Errorf("%d letters are left", len(left))
		}
		for _, table := range []string{"sekali_dead_letter_events", "sekali_letter_originals"} {
			n := 0
			r.must(r.db.QueryRowContext(r.Context(), "SELECT count(*) FROM "+table+" WHERE letter_id <> "+r.of.mark, other.ID).Scan(&n))
			if n > 0 {
				r.Errorf("%s has %d rows of erased letters", table, n)
			}
		}
		actions, err := private.Of(r.letters).Actions(r.Context(), 1)
		if r.must(err); actions[0].Action != "erase" || actions[0].Who != note.Who || !strings.Contains(actions[0].Detail, "2 letters: key="+wire.HashKey("ada")) {
			r.Errorf("%+v", actions)
		}
		records, err := r.box.Lookup(r.Context(), inbox.Claim{Consumer: queue, Key: "ada"})
		if r.must(err); !records[0].Found {
			r.Error("the claim is gone, so a copy runs again")
		}
	})
}

func TestALetterThatIsBeingSentIsNotErased(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[0], dlq.Config{})
	r.store(r.died("ada", "x"))
	r.pub.after = func(string, *message.Message) {
		if _, err := private.Of(r.letters).Erase(r.Context(), "ada", note); err == nil || !strings.Contains(err.Error(), "is being sent by run") {
			r.Errorf("erased while it is sent: %v", err)
		}
	}
	c := all()
	c.Lease = time.Minute
	r.redrive(c)
	if n, err := private.Of(r.letters).Erase(r.Context(), "ada", note); err != nil || n != 1 {
		r.Errorf("erased %d, %v", n, err)
	}
}

// A redrive with AsNew gives a letter another key. It is still the message of the customer.
func TestALetterThatWasSentAsNewIsErasedUnderItsFirstKey(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		r.process("ada", "ada's old address")
		r.store(r.died("ada", "ada's address"))
		r.store(r.died("ada-2", "another order"))
		r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{Key: "ada"}, AsNew: true, Note: note, Rate: -1})
		sent := r.pub.take()[0]
		r.store(r.again(sent, r.givenKey(sent)))
		if n, err := private.Of(r.letters).Erase(r.Context(), "ada", note); err != nil || n != 1 {
			r.Errorf("erased %d, %v", n, err)
		}
		if left := r.list(dlq.Filter{}, dlq.OldestFirst); len(left) != 1 || left[0].Key != "ada-2" {
			r.Errorf("%d letters are left", len(left))
		}
	})
}
