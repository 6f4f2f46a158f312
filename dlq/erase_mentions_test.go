package dlq_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAReasonForSeveralLettersIsErasedWithTheLast(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	for _, key := range []string{"k-1", "k-2"} {
		r.store(r.died(key, "x", map[string]any{wire.HeaderReason: "Dewi is blocked"}))
	}
	_, err := r.letters.Park(t.Context(), dlq.Filter{Error: "Dewi"}, dlq.Note{Who: "ada", Why: "ask Dewi"})
	r.must(err)
	_, err = r.letters.Reopen(t.Context(), dlq.Filter{All: true}, note)
	r.must(err)
	r.redrive(dlq.RedriveConfig{
		Filter: dlq.Filter{Error: "Dewi"}, AcceptUnknown: true, Rate: -1,
		Note: dlq.Note{Who: "ada", Why: "Dewi has paid"},
	})

	erase := func(key string) (records string) {
		_, err := private.Of(r.letters).Erase(t.Context(), key, note)
		r.must(err)
		actions, err := private.Of(r.letters).Actions(t.Context(), 0)
		r.must(err)
		runs, err := r.letters.Runs(t.Context(), 0)
		r.must(err)

		return fmt.Sprintf("%+v %+v", actions, runs)
	}

	testkit.Says(t, erase("k-1"), "ask Dewi", "Dewi has paid")
	records := erase("k-2")
	testkit.Says(t, records, "(erased); overrides the check for earlier processing")
	if strings.Contains(records, "Dewi") {
		t.Errorf("the name stays: %s", records)
	}
}
