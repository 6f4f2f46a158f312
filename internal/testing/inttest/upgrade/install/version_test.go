package install

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	checkout = "../../../../.."
	owner    = "github.com/sekali-mq/"
	// version is the tag of the next release, or of the last one until the next is prepared.
	version = "v0.1.0"
)

var plugins = []string{"middleware/sekaliprom", "middleware/sekaliotel"}

// Inside the checkout, replace directives hide a requirement that users cannot resolve.
func TestPluginsRequireTheReleaseVersion(t *testing.T) {
	for _, plugin := range plugins {
		if !strings.Contains(read(t, checkout, plugin, "go.mod"), owner+"sekali "+version+"\n") {
			t.Errorf("%s/go.mod must require Sekali %s: see Release in CONTRIBUTING.md", plugin, version)
		}
	}
}

// A module that users can import must be in the install test, and in the checks of the API and the licences.
func TestEveryPublishedModuleIsInstalled(t *testing.T) {
	var found []string
	testkit.Must(t, fs.WalkDir(os.DirFS(checkout), ".", func(name string, entry fs.DirEntry, err error) error {
		if slices.Contains([]string{".git", "examples", "internal", "tools"}, name) && entry.IsDir() {
			return fs.SkipDir
		}
		if module, ok := strings.CutSuffix(name, "/go.mod"); ok {
			found = append(found, module)
		}
		return err
	}))

	if !slices.Equal(found, slices.Sorted(slices.Values(plugins))) {
		t.Errorf("the repository publishes %v, but the test installs %v", found, plugins)
	}
	if line := "\nPUBLISHED := . " + strings.Join(plugins, " ") + "\n"; !strings.Contains(read(t, checkout, "Makefile"), line) {
		t.Errorf("the Makefile lacks the line:%s", line)
	}
}

func read(t *testing.T, path ...string) string {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(path...))
	testkit.Must(t, err)

	return string(text)
}
