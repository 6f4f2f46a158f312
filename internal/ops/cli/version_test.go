package cli

import (
	"regexp"
	"testing"
)

func TestVersionNeedsNoConfiguration(t *testing.T) {
	t.Parallel()

	out := caller{t: t}.call("--version").wants(exitDone).out
	if !regexp.MustCompile(`^sekali version (v\d\S+|\(devel\))\n$`).MatchString(out) {
		t.Errorf("--version prints %q", out)
	}
}
