package archtest

import (
	"strings"
	"testing"
)

// Users copy these recipes from public Examples. Tests on real servers cannot import an Example, so they have a copy, which
// must stay equal to it.
func TestTestedRecipesAreThoseOfTheExamples(t *testing.T) {
	const tests = "internal/testing/inttest/"
	for _, c := range []struct{ declaration, example, tested string }{
		{"func runShop(", "middleware/example_attach_test.go", "brokers/example_guide_test.go"},
		{"func allowPool(", "router/service/example_plainrouter_test.go", "upgrade/move/example_plain_test.go"},
		{"func (idle) Subscribe(", "router/service/example_drain_test.go", "upgrade/move/example_plain_test.go"},
		{"const emptyTables", "router/service/servicetest/example_reset_test.go", "databases/example_reset_test.go"},
	} {
		code := func(file string) string {
			_, rest, found := strings.Cut(read(t, file), "\n"+c.declaration)
			if !found {
				t.Errorf("%s lacks %s", file, c.declaration)
			}
			body, _, _ := strings.Cut(rest, "\n}\n")

			return plain(body)
		}
		if code(c.example) != code(tests+c.tested) {
			t.Errorf("%s differs between %s and %s", c.declaration, c.example, tests+c.tested)
		}
	}
}
