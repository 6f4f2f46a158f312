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
	for _, v := range []Version{Format4, Format5, Format6, Format7} {
		t.Run(v.Short(), func(t *testing.T) { compilePlugins(t, v) })
	}
}

func compilePlugins(t *testing.T, v Version) {
	checkout, err := source(t.Context(), Checkout)
	testkit.Must(t, err)
	released, err := source(t.Context(), v)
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
