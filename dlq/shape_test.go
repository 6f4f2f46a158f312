package dlq_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestDataIsNoPartOfAKindButCausesAre(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	formats := []string{
		`customer "%s@example.com" is not known`, `customer %s@example.com is blocked`, `customer "%s O'Neil" left`,
		`can't find '%s O'Neil', won't retry`, `can't find '%s O'Neil', won't wait`, `Key (name)=(%s) exists`,
		`Get "https://bank.test/users/%s": EOF`, `Get "https://post.test/users/%s": EOF`,
		`"%s" violates constraint "price"`, `"%s" violates constraint "stock"`,
		`Duplicate entry '%s' for key 'name'`, `Duplicate entry '%s' for key 'login'`,
		`charge "%s": {"code": "declined"}`, `charge "%s": {"code": "expired"}`,
	}
	for i, format := range formats {
		for _, name := range []string{"ada", "Dewi", "josé7"} {
			r.store(r.died(fmt.Sprint("order-", i, name), "x", map[string]any{wire.HeaderReason: fmt.Sprintf(format, name)}))
		}
	}

	kinds, err := r.letters.Kinds(t.Context(), dlq.Filter{})
	if r.must(err); len(kinds) != len(formats) {
		t.Errorf("%d kinds, want %d", len(kinds), len(formats))
	}
	for _, k := range kinds {
		newest, err := r.letters.Get(t.Context(), k.Example)
		if r.must(err); k.Error != newest.Error {
			t.Errorf("the example is %q, want %q", k.Error, newest.Error)
		}
		if k.Count != 3 {
			t.Errorf("%s has %d letters, want 3", k.Shape, k.Count)
		}
	}
}

func TestAKindIsOneCause(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	const nilPointer = "handler panicked: runtime error: invalid memory address or nil pointer dereference"
	kinds := [][]string{
		{"the courier answered 503 for order 7", "the courier answered 503 for order 8"},
		{"the courier answered 422 for order 7"},
		{nilPointer + " (in main.step1, shop.go:12)"},
		{nilPointer + " (in main.step2, shop.go:19)"},
		{"no such item apple", "no such item pear"},
		{"Ada Lovelace is blocked", "Dewi is blocked"},
		{"no such table stock"},
		{"no such table prices"},
	}

	seen := make(map[string]int)
	for i, reasons := range kinds {
		for n, reason := range reasons {
			body := `{"order": {"buyers": ["Ada Lovelace", "Dewi"]}}`
			l := r.store(r.died(fmt.Sprint("k-", i, n), body, map[string]any{wire.HeaderReason: reason}))
			if other, known := seen[l.Kind]; known && other != i || !known && n > 0 {
				t.Errorf("%q has the wrong kind, with the shape %q", reason, l.Shape)
			}
			seen[l.Kind] = i
		}
	}
}

func TestALetterJoinsAStoredKindOnlyWithItsStatus(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	die := func(key, reason string) *dlq.Letter {
		return r.store(r.died(key, "x", map[string]any{wire.HeaderReason: reason}))
	}

	// Earlier releases gave each status the kind of this number.
	stored := die("k-1", "the courier answered 7")
	_, err := r.db.Exec("UPDATE sekali_dead_letters SET error_text = 'the courier answered 503'")
	r.must(err)

	if l := die("k-2", "the courier answered 503"); l.Kind != stored.Kind {
		t.Errorf("the same status has the new kind %s", l.Shape)
	}
	if l := die("k-3", "the courier answered 422"); l.Kind == stored.Kind {
		t.Error("another status has joined the stored kind")
	}
}

func TestALetterKeepsItsFirstErrorThroughRedrives(t *testing.T) {
	t.Parallel()
	const booked, away = "the courier may have booked it", "the courier is unavailable"
	r := newRig(t, databases[3], dlq.Config{})
	for key, first := range map[string]map[string]any{
		"in a header":  {wire.HeaderReason: away, wire.HeaderFirstError: booked},
		"as its error": {wire.HeaderReason: booked},
	} {
		id := r.store(r.died(key, "x", first)).ID
		for range 2 {
			r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{id}}, Rate: -1})
			r.store(r.again(r.pub.take()[0], key))
			if l := r.get(id); l.FirstError != booked || l.Error == booked {
				t.Errorf("%s: the first error is %q, the last %q", key, l.FirstError, l.Error)
			}
		}
	}

	alike := map[string]any{wire.HeaderReason: "gave up after 3 attempts: no answer in 31s", wire.HeaderFirstError: "no answer in 30s"}
	if l := r.get(r.store(r.died("alike", "x", alike)).ID); l.FirstError != "" {
		t.Errorf("one cause is shown twice: %q", l.FirstError)
	}
}

// failAgain redrives a letter, which then dies with this reason.
func (r *rig) failAgain(l *dlq.Letter, reason string) *dlq.Letter {
	r.Helper()
	r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{l.ID}}, Rate: -1})
	r.store(r.died(l.Key, "x", map[string]any{
		wire.HeaderRedrive: r.pub.take()[0].Metadata[wire.HeaderRedrive], wire.HeaderReason: reason,
	}))

	return r.get(l.ID)
}

func TestALetterShowsAnErrorBetweenTwoEqualOnes(t *testing.T) {
	t.Parallel()
	const booked, away = "the courier may have booked it", "the courier is unavailable"
	r := newRig(t, databases[3], dlq.Config{})

	retried := r.get(r.store(r.died("retried", "x", map[string]any{wire.HeaderReason: away, wire.HeaderOtherError: booked})).ID)
	redriven := r.failAgain(r.store(r.died("redriven", "x", map[string]any{wire.HeaderReason: away})), booked)
	if redriven.FirstError != away || redriven.OtherError != "" {
		t.Errorf("after two errors, the first is %q and the other %q", redriven.FirstError, redriven.OtherError)
	}

	for _, l := range []*dlq.Letter{retried, r.failAgain(retried, away), r.failAgain(redriven, away), r.failAgain(redriven, away)} {
		if l.FirstError != "" || l.OtherError != booked {
			t.Errorf("%s: the first error is %q, the other %q", l.Key, l.FirstError, l.OtherError)
		}
	}
}

func TestTheAttemptsOfALetterDoNotChangeItsKind(t *testing.T) {
	t.Parallel()
	const cause = "the courier is unavailable"
	r := newRig(t, databases[3], dlq.Config{})
	die := func(key, reason string) *dlq.Letter {
		return r.store(r.died(key, "x", map[string]any{wire.HeaderReason: reason}))
	}

	first := die("k-1", "gave up after 12 attempts: "+cause)
	for _, l := range []*dlq.Letter{
		die("k-2", "gave up after 1 attempt: "+cause),
		die("k-3", "gave up after 12 attempts"+errortext.BlockedLane+": "+cause),
		r.failAgain(first, cause),
	} {
		if l.Kind != first.Kind {
			t.Errorf("%q has a kind of its own", l.Error)
		}
	}
	if r.failAgain(first, "no such street").Kind == first.Kind {
		t.Error("another cause has kept the kind")
	}
}

func TestAStoredKindWithAttemptsIsNotSplit(t *testing.T) {
	t.Parallel()
	const cause = "no such street Elm"
	const reason = "gave up after 12 attempts: " + cause
	r := newRig(t, databases[3], dlq.Config{})

	// Earlier releases kept the attempts in the shape.
	stored := r.store(r.died("k-1", "x", map[string]any{wire.HeaderReason: reason}))
	stored.Shape = errorkind.Cause(reason, stored.Key, nil)
	stored.Kind = dlq.KindOf(stored)
	_, err := r.db.Exec("UPDATE sekali_dead_letters SET shape = ?, kind = ?", stored.Shape, stored.Kind)
	r.must(err)

	for _, l := range []*dlq.Letter{r.store(r.died("k-2", "x", map[string]any{wire.HeaderReason: reason})), r.failAgain(stored, cause)} {
		if l.Kind != stored.Kind {
			t.Errorf("%s has left the stored kind, with the shape %q", l.Key, l.Shape)
		}
	}
}
