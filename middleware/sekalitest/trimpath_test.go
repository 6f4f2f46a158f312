//go:build long

package sekalitest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestAMistakeIsFoundWithTrimpath tests a module whose files have paths like those of the standard library.
// It is long because -trimpath compiles every package again.
func TestAMistakeIsFoundWithTrimpath(t *testing.T) {
	t.Parallel()
	checkout, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, module := range []string{"shop", "database"} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("testdata/shop")); err != nil {
			t.Fatal(err)
		}
		shell := exec.CommandContext(t.Context(), "sh", "-ec",
			`go mod init "$0"; go work init . "$1"; go test -trimpath -vet=off .`, module, checkout)
		shell.Dir, shell.Env = dir, append(os.Environ(), "GOWORK=")
		out, err := shell.CombinedOutput()
		if err == nil || !strings.Contains(string(out), "shop_test.go:29 ignores the error") {
			t.Errorf("module %s ignores the error of a write, and its test says: %v\n%s", module, err, out)
		}
	}
}
