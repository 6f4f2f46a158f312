package pinned

import (
	"path/filepath"
	"testing"
)

// recorder notes a failure instead of failing the test.
type recorder struct {
	testing.TB

	failed bool
}

func (r *recorder) Errorf(string, ...any) { r.failed = true }

func TestOnlyAdditionsPass(t *testing.T) {
	file := filepath.Join(t.TempDir(), "pins.txt")

	for _, step := range []struct {
		name, mode string
		observed   Facts
		fails      bool
	}{
		{"no file", "", Facts{"dlq list": {"id"}}, true},
		{"recording", "add", Facts{"dlq list": {"id", "key"}}, false},
		{"additions", "", Facts{"dlq list": {"key", "age", "id"}, "status": {"id"}}, false},
		{"a renamed fact", "", Facts{"dlq list": {"id", "keys"}}, true},
		{"a renamed subject", "", Facts{"dlq ls": {"id", "key"}}, true},
		{"recording a removal", "add", Facts{"dlq list": {"id"}}, true},
		{"the removal afterwards", "", Facts{"dlq list": {"id"}}, true},
	} {
		t.Setenv("SEKALI_PIN", step.mode)

		r := &recorder{TB: t}
		step.observed.Check(r, file)
		if r.failed != step.fails {
			t.Errorf("%s: failed is %v, want %v", step.name, r.failed, step.fails)
		}
	}
}
