package join

import (
	"strings"
	"testing"
)

// FuzzClassify checks that a COMMIT after any other statement is refused or not known.
func FuzzClassify(f *testing.F) {
	for _, s := range []string{"SELECT 1", "'", `E'\'`, "$a$", "/*", "/* */", "--", "-- x\n", "`", "/*!", "/*!50000", "#", "\x00", "é", "SET", "ROLLBACK TO"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		for _, dialect := range dialects {
			w := Words{Refused: RefusedEverywhere, Known: []string{"SELECT", "ROLLBACK"}, Dialect: dialect}
			if v := w.Classify(s + "\n;COMMIT"); v.Refused == nil && !v.Unknown {
				t.Errorf("%q with a COMMIT after it is known", s)
			}
			if v := w.Classify(s); v.Refused != nil && !strings.Contains(v.Refused.Error(), "refused") {
				t.Errorf("%q: %v", s, v.Refused)
			}
		}
	})
}
