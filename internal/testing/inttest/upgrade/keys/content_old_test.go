//go:build long

package keys

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// wantOfRelease is want for the program that is built against a release.
func (s *store) wantOfRelease(program string, want inbox.Outcome, key string, events ...event) {
	s.Helper()
	for _, e := range events {
		out, err := exec.CommandContext(s.Context(), program, s.kind, s.address, consumer, key, e.kind, e.body).CombinedOutput()
		if err != nil || !strings.HasSuffix(string(out), want.String()) {
			s.Errorf("old instance, %s %v: %s, %v; want %s", key, e, out, err, want)
		}
	}
}

func TestContentPrintsAreSharedWithTheRelease(t *testing.T) {
	program := release.Build(t, release.Previous, "testdata/old")

	everyStore(t, func(s *store) {
		s.want(inbox.Processed, "new", paid)
		s.wantOfRelease(program, inbox.Duplicate, "new", paid, respelled)
		s.wantOfRelease(program, inbox.Conflict, "new", changed, cancelled)

		s.wantOfRelease(program, inbox.Processed, "old", paid)
		s.wantByValue("old")
	})
}
