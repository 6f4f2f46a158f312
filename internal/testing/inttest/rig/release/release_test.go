package release

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()

	settings := []string{"-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"}
	out, err := run(t.Context(), dir, "git", append(settings, args...)...)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// shallowClone returns a clone that lacks the released commit.
func shallowClone(t *testing.T) (clone string, released Version) {
	t.Helper()

	origin, clone := t.TempDir(), t.TempDir()
	git(t, origin, "init")
	for _, content := range []string{"released", "later"} {
		if err := os.WriteFile(filepath.Join(origin, "file"), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		git(t, origin, "add", "file")
		git(t, origin, "commit", "-m", content)
	}

	git(t, clone, "clone", "--depth=1", "file://"+origin, ".")
	return clone, Version(git(t, origin, "rev-parse", "HEAD~"))
}

func TestShallowCloneFetchesTheRelease(t *testing.T) {
	clone, released := shallowClone(t)
	tree := filepath.Join(t.TempDir(), "releases", "tree")

	if err := export(t.Context(), clone, released, tree); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(filepath.Join(tree, "file")); string(got) != "released" {
		t.Fatalf("got %q, %v; want the file of the release", got, err)
	}
}

func TestMissingReleaseFailsWithTheFix(t *testing.T) {
	clone, released := shallowClone(t)
	git(t, clone, "remote", "remove", "origin")

	err := export(t.Context(), clone, released, filepath.Join(t.TempDir(), "tree"))
	if err == nil || !strings.Contains(err.Error(), "git fetch REMOTE "+string(released)) {
		t.Fatalf("got %v; want the command that fetches the release", err)
	}
}
