package wire_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// The patterns have up to three words, so keys of up to six show every difference between them.
func TestCommonKeyAndCoversAgreeWithATrialOfAllKeys(t *testing.T) {
	t.Parallel()
	keys := []string{"", "a", "b", "c"}
	for i := 1; strings.Count(keys[i], ".") < 5; i++ {
		keys = append(keys, keys[i]+".a", keys[i]+".b", keys[i]+".c")
	}

	random := rand.New(rand.NewPCG(1, 2))
	draw := func() string {
		pattern := make([]string, 1+random.IntN(3))
		for i := range pattern {
			pattern[i] = []string{"a", "b", "*", "#"}[random.IntN(4)]
		}
		return strings.Join(pattern, ".")
	}

	for range 300 {
		p, q, r := draw(), draw(), draw()
		isCommon := func(key string) bool { return wire.Matches(p, key) && wire.Matches(q, key) }
		if key, found := wire.CommonKey(p, q); found != slices.ContainsFunc(keys, isCommon) || found && !isCommon(key) {
			t.Errorf("CommonKey(%q, %q) = %q, %v", p, q, key, found)
		}

		isLeft := func(key string) bool { return wire.Matches(p, key) && !wire.Matches(q, key) && !wire.Matches(r, key) }
		if covers := wire.Covers([]string{q, r}, p); covers == slices.ContainsFunc(keys, isLeft) {
			t.Errorf("Covers(%q and %q, %q) = %v", q, r, p, covers)
		}
	}
}
