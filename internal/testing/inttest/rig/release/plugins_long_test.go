//go:build long

package release

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// "go get" of the root module does not upgrade a program's plug-in modules, and they import internal packages.
func TestReleasedPluginsCompileWithTheCheckout(t *testing.T) {
	checkout, err := source(t.Context(), Checkout)
	testkit.Must(t, err)
	released, err := source(t.Context(), Previous)
	testkit.Must(t, err)

	for _, plugin := range []string{"sekaliprom", "sekaliotel"} {
		dir := t.TempDir()
		testkit.Must(t, os.CopyFS(dir, os.DirFS(filepath.Join(released, "middleware", plugin))))
		_, err := run(t.Context(), dir, "go", "mod", "edit", "-replace="+module+"="+checkout)
		testkit.Must(t, err)
		_, err = run(t.Context(), dir, "go", "build", "-mod=mod", "./...")
		testkit.Must(t, err)
	}
}
