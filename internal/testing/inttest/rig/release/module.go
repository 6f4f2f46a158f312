package release

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// BuildInModule is Build for a program with dependencies of its own: it is a package of the test's module, and is
// compiled with the build tags. The recipes for brokers are those of v, too.
func BuildInModule(t testing.TB, v Version, program, tags string) string {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatalf("build %s against %s: %v", program, v, err)
		}
	}

	tree, err := source(t.Context(), v)
	must(err)

	goMod, err := run(t.Context(), ".", "go", "env", "GOMOD")
	must(err)
	root := filepath.Dir(strings.TrimSpace(string(goMod)))

	dir := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		content, err := os.ReadFile(filepath.Join(root, name))
		must(err)
		must(os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}

	modfile, executable := "-modfile="+filepath.Join(dir, "go.mod"), filepath.Join(dir, "program")
	_, err = run(t.Context(), ".", "go", "mod", "edit", modfile, "-replace="+module+"="+tree,
		"-replace="+module+"/examples/brokers="+filepath.Join(tree, "examples", "brokers"))
	must(err)
	_, err = run(t.Context(), ".", "go", "build", modfile, "-mod=mod", "-buildvcs=false", "-tags="+tags, "-o", executable, program)
	must(err)
	return executable
}
