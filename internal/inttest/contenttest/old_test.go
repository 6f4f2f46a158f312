//go:build long

package contenttest

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/inttest/release"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestOldInstancesStillSeeConflicts(t *testing.T) {
	program := release.Build(t, release.Format2, "testdata/old")

	everyStore(t, func(s *store) {
		old := func(want inbox.Outcome, key, body string) {
			s.Helper()
			out, err := exec.CommandContext(s.Context(), program, s.kind, s.address, consumer, key, body).CombinedOutput()
			if err != nil || !strings.HasSuffix(string(out), want.String()) {
				s.Errorf("old instance, %s %s: %s, %v; want %s", key, body, out, err, want)
			}
		}

		s.want(inbox.Processed, "new", paid)
		old(inbox.Duplicate, "new", paid.body)
		old(inbox.Conflict, "new", changed.body)

		old(inbox.Processed, "old", paid.body)
		s.wantAsReleased("old")
	})
}
