//go:build long

package install

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Another module cannot import internal packages, so this proves that the public port is enough.
func TestATransportInAnotherModule(t *testing.T) {
	root, err := filepath.Abs(checkout)
	testkit.Must(t, err)
	dir := t.TempDir()
	testkit.Must(t, os.CopyFS(dir, os.DirFS("../../contract/testdata/transport")))

	// The requirements of the checkout, so that nothing must be resolved.
	module := strings.Replace(read(t, checkout, "go.mod"), "module "+owner+"sekali", "module example.com/transport", 1)
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte(module), 0o600))
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "go.sum"), []byte(read(t, checkout, "go.sum")), 0o600))
	t.Setenv("GOWORK", "off")
	run(t, dir, "go", "mod", "edit", "-require="+owner+"sekali@"+version, "-replace="+owner+"sekali="+root)

	out := run(t, dir, "go", "test", "-count=1", "-v", ".")
	for _, test := range []string{"TestConformance", "TestService", "TestOrder"} {
		if !strings.Contains(out, "--- PASS: "+test+" ") {
			t.Errorf("%s did not pass:\n%s", test, out)
		}
	}
}
