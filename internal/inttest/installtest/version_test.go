package installtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testkit"
)

const (
	checkout = "../../.."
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

func read(t *testing.T, path ...string) string {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(path...))
	testkit.Must(t, err)

	return string(text)
}
