package watermillcheck

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestAForkOfWatermillIsRecognised(t *testing.T) {
	if testing.Short() {
		t.Skip("it compiles Watermill again")
	}
	goTool := func(args ...string) string {
		t.Helper()
		command := exec.CommandContext(t.Context(), "go", args...)
		command.Env = append(os.Environ(), "GOWORK=off") // a workspace allows no -modfile
		out, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, out)
		}
		return strings.TrimSpace(string(out))
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	folder, err := os.MkdirTemp("", "fork") // the path of t.TempDir has the word Watermill
	must(err)
	defer os.RemoveAll(folder)
	fork := filepath.Join(folder, "messaging")
	must(os.Symlink(goTool("list", "-m", "-f", "{{.Dir}}", watermillPath), fork))

	root := goTool("list", "-m", "-f", "{{.Dir}}")
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join(root, name))
		must(err)
		must(os.WriteFile(filepath.Join(folder, name), text, 0o600))
	}
	modfile := "-modfile=" + filepath.Join(folder, "go.mod")
	goTool("mod", "edit", modfile, "-replace", watermillPath+"="+fork)

	const test = "TestOnlyProcessorsAreRecognisedAsSuch"
	if out := goTool("test", modfile, "-vet=off", "-v", "-run", test, "."); !strings.Contains(out, "--- PASS: "+test) {
		t.Errorf("the test has not run:\n%s", out)
	}
}
