package letter

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestANeedleIsFoundWhereverItsLowerCaseIs(t *testing.T) {
	// The Kelvin sign becomes k in lower case, Ⅷ is no letter but has a case, and \xff becomes the replacement character.
	characters := []string{"k", "K", "\u212a", "ü", "Ü", "Ⅷ", "ⅷ", "1", "7", "-", "\xff", "\ufffd"}
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(most int) string {
		var text strings.Builder
		for range random.IntN(most + 1) {
			text.WriteString(characters[random.IntN(len(characters))])
		}
		return text.String()
	}

	for range 20_000 {
		needle, text := draw(4), draw(20)
		want := strings.Contains(strings.ToLower(text), strings.ToLower(needle))
		if got := NewNeedle(needle).In(text); got != want {
			t.Fatalf("%q is found in %q: %t, want %t", needle, text, got, want)
		}
	}
}
