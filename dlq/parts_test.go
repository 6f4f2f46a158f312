package dlq_test

import (
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// oversize returns a rig on MariaDB or MySQL, and a body that exceeds max_allowed_packet. It has "needle" after 1 MiB.
func oversize(t *testing.T) (r *rig, body string) {
	r = newRig(t, databases[2], dlq.Config{})
	limit := testkit.Count(t, r.db, "SELECT @@max_allowed_packet")

	return r, strings.Repeat("x", 1<<20) + "needle" + strings.Repeat("y", limit-1<<20)
}

func (r *rig) wantBody(what string, got []byte, want string) {
	r.Helper()
	if string(got) != want {
		r.Errorf("%s has another body, of %d bytes instead of %d", what, len(got), len(want))
	}
}

func (r *rig) wantNoParts() {
	r.Helper()
	if n := testkit.Count(r, r.db, "SELECT count(*) FROM sekali_letter_parts"); n > 0 {
		r.Errorf("%d parts are left", n)
	}
}

func TestALetterAboveThePacketLimitIsFoundAndRedrivenWhole(t *testing.T) {
	t.Parallel()
	r, body := oversize(t)
	l := r.store(r.died("ada", body))
	small := r.store(r.died("bob", "another needle"))

	query := dlq.Query{Filter: dlq.Filter{All: true}, Text: "needle", Budget: patience}
	page, err := private.Of(r.letters).Search(t.Context(), query)
	r.must(err)
	if len(page.Letters) != 2 || page.Letters[0].ID != l.ID || page.Letters[1].ID != small.ID {
		t.Errorf("the search found %d letters", len(page.Letters))
	}

	only := all()
	only.Filter = dlq.Filter{IDs: []int64{l.ID}}
	only.Lease = 0
	r.redrive(only)
	sent := r.pub.take()[0]
	r.wantBody("the redrive", sent.Payload, body)

	r.must(r.collect(r.again(sent, "ada")))
	r.want(l.ID, dlq.Waiting)
	r.wantBody("the letter that died again", r.get(l.ID).Message.Body, body)

	// Releases before format 9 read only the envelopes that begin with a 1.
	if testkit.Count(t, r.db, "SELECT ascii(envelope) FROM sekali_dead_letters WHERE id = ?", l.ID) == 1 {
		t.Error("an earlier release would redrive the beginning of the body")
	}

	_, err = r.letters.Discard(t.Context(), only.Filter, note)
	r.must(err)
	_, err = private.Of(r.letters).Retain(t.Context(), retention.Config{Letters: time.Nanosecond})
	r.must(err)
	r.wantNoParts()
}

func TestEachVersionOfAnEditedLetterKeepsItsPartsUntilItIsErased(t *testing.T) {
	t.Parallel()
	r, body := oversize(t)
	l := r.store(r.died("ada", body))

	for _, edited := range []string{body + "z", "small"} {
		_, err := r.letters.Edit(t.Context(), dlq.Filter{IDs: []int64{l.ID}}, dlq.Edit{Body: []byte(edited)}, note)
		r.must(err)
		r.wantBody("the edited letter", r.get(l.ID).Message.Body, edited)
	}

	_, original, err := private.Of(r.letters).Original(t.Context(), l.ID)
	r.must(err)
	r.wantBody("the original", original.Body, body)

	_, err = private.Of(r.letters).Erase(t.Context(), "ada", note)
	r.must(err)
	r.wantNoParts()
}
