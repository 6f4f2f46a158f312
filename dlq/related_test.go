package dlq_test

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestRelatedLettersAreErasedByCauseOnly(t *testing.T) {
	each(t, func(r *rig) {
		run := func(statement string) {
			_, err := r.db.Exec(statement)
			r.must(err)
		}

		r.eraseFamily("ada & co", func() {})
		r.eraseFamily(strings.Repeat("long", 60), func() {})
		var orphans int
		r.must(r.db.QueryRow("SELECT count(*) FROM sekali_letter_links " +
			"WHERE letter_id NOT IN (SELECT id FROM sekali_dead_letters)").Scan(&orphans))
		if orphans != 0 {
			r.Errorf("%d links are left", orphans)
		}

		r.eraseFamily("older collector", func() {
			run("UPDATE sekali_dead_letters SET linked = NULL")
			run("DELETE FROM sekali_letter_links")
		})
	})
}

func TestAPausedRampForgetsTheErrorOfAnErasedLetter(t *testing.T) {
	r := newRig(t, databases[3], dlq.Config{})
	l := r.store(r.died("a", "x"))
	r.pub.after = func(_ string, m *message.Message) { r.store(r.again(m, "a")) }
	run, err := r.letters.Redrive(t.Context(), r.pub, ramp())
	quoted := r.get(l.ID).Error
	if !errors.Is(err, dlq.ErrPaused) || !strings.Contains(run.Reason, quoted) {
		t.Fatalf("%+v, %v", run, err)
	}

	_, err = private.Of(r.letters).Erase(t.Context(), "a", note)
	r.must(err)
	var details string
	r.must(r.db.QueryRow("SELECT details FROM sekali_runs").Scan(&details))
	if strings.Contains(details, quoted) || !strings.Contains(details, "1 of 1 letters came back") {
		t.Error(details)
	}
}

// eraseFamily stores a letter of each relation to a key, calls stored, and checks what is found and erased.
func (r *rig) eraseFamily(key string, stored func()) {
	form := inbox.StoredKey(key)
	want := map[int64][2]bool{} // own, caused
	add := func(suffix string, headers map[string]any) int64 { return r.store(r.died(key+suffix, "x", headers)).ID }
	path := wire.Lineage{{Consumer: "cart", Key: "first"}, {Consumer: "stock", Key: form}}.String()

	want[add("", nil)] = [2]bool{true, false}
	want[add("1", map[string]any{wire.HeaderLetterKey: form + "#redrive-a-1"})] = [2]bool{true, false}
	want[add("2", map[string]any{wire.HeaderCauseKey: form})] = [2]bool{false, true}
	want[add("3", map[string]any{wire.HeaderCausePath: path, wire.HeaderCauseKey: "last"})] = [2]bool{false, true}
	shared := add("4", map[string]any{wire.HeaderCorrelation: key, wire.HeaderCauseKey: "other"})
	want[shared] = [2]bool{}
	similar := add("5", map[string]any{wire.HeaderCauseKey: form + "0"})
	stored()

	got := map[int64][2]bool{}
	for found, err := range private.Of(r.letters).Related(r.Context(), key) {
		r.must(err)
		got[found.Letter.ID] = [2]bool{found.Own, found.Caused}
	}
	if !maps.Equal(got, want) {
		r.Errorf("%.20s: found %v, want %v", key, got, want)
	}

	if n, err := private.Of(r.letters).Erase(r.Context(), key, dlq.Note{Who: "ada", Why: "asked"}); n != 4 || err != nil {
		r.Errorf("%.20s: erased %d, %v; want 4", key, n, err)
	}
	r.want(shared, dlq.Waiting)
	r.want(similar, dlq.Waiting)
}
