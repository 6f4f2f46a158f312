package testkit

import (
	"os"
	"os/exec"
	"testing"
)

// installScript installs the package $0, and keeps it from starting a server of its own.
const installScript = `policy=/usr/sbin/policy-rc.d
if [ ! -e $policy ]; then
	trap 'rm -f $policy' EXIT
	printf '#!/bin/sh\nexit 101\n' >$policy
	chmod 755 $policy
fi
apt-get update
apt-get -o DPkg::Lock::Timeout=300 install -y --no-install-recommends "$0"`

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
	install := exec.CommandContext(t.Context(), "sh", "-ec", installScript, name)
	install.Env = append(os.Environ(), "DEBIAN_FRONTEND=noninteractive")
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("install %s: %v\n%s", name, err, out)
	}
}
