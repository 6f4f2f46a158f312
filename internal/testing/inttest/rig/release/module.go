package release

import (
	"os"
	"path/filepath"
	"testing"
)

// BuildInModule is Build for a program with dependencies of its own: it is a package of the module in the working
// directory, and is compiled with the build tags.
func BuildInModule(t testing.TB, v Version, program, tags string) string {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatalf("build %s against %s: %v", program, v, err)
		}
	}

	tree, err := source(t.Context(), v)
	must(err)

	dir := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		content, err := os.ReadFile(name)
		must(err)
		must(os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}

	modfile, executable := "-modfile="+filepath.Join(dir, "go.mod"), filepath.Join(dir, "program")
	_, err = run(t.Context(), ".", "go", "mod", "edit", modfile, "-replace="+module+"="+tree)
	must(err)
	_, err = run(t.Context(), ".", "go", "build", modfile, "-mod=mod", "-buildvcs=false", "-tags="+tags, "-o", executable, program)
	must(err)
	return executable
}
