package dlq_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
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
