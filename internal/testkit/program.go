package testkit

import (
	"os"
	"os/exec"
	"testing"
)

// Program makes sure that the program of a Debian package with the same name is installed. It skips the test where it
// cannot install it.
func Program(t testing.TB, name string) {
	t.Helper()
	if _, err := exec.LookPath(name); err == nil {
		return
	}
	if _, err := exec.LookPath("apt-get"); err != nil || os.Getuid() != 0 {
		t.Skipf("install the package %s", name)
	}
	install := exec.CommandContext(t.Context(), "sh", "-ec", `apt-get update; apt-get -o DPkg::Lock::Timeout=300 install -y --no-install-recommends "$0"`, name)
	install.Env = append(os.Environ(), "DEBIAN_FRONTEND=noninteractive")
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("install %s: %v\n%s", name, err, out)
	}
}
