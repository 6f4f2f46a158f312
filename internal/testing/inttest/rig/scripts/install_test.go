package scripts

import (
	"os"
	"strings"
	"sync"
	"testing"
)

func TestATestsServerIsInstalledOnlyUnderMake(t *testing.T) {
	t.Parallel()
	m := newMac(t)
	m.script("scripts/servers/99-absent.sh", `variables=ABSENT_URL usage=ABSENT_URL packages=absent-server
server_locate() { find_programs sekali-absent; }`)
	m.script("scripts/install", `echo "$*" >"$HOME/asked"; exit 69`)
	m.run("services help", 0, "ABSENT_URL")

	m.run(owned+" up absent", 69, "install the packages absent-server")
	m.lacks("asked")

	m.env = append(m.env, "SEKALI_SERVICES=required")
	m.run(owned+" up absent", 69, "install the packages absent-server")
	m.contains(m.read("asked"), "absent-server")
	m.run(owned+" down", 0)
	m.lacks("state")
}

const policy = "usr/sbin/policy-rc.d"

// newDebian returns a machine whose mock of apt-get records each package, with the answer of the policy.
func newDebian(t *testing.T) *machine {
	t.Helper()
	m := newMachine(t, "bash chmod flock grep mkdir rm rmdir tail")
	m.env = append(m.env, "DPKG_ROOT="+m.root)
	m.must(os.MkdirAll(m.path("etc/apt"), 0o700))
	m.must(os.MkdirAll(m.path("usr/sbin"), 0o700))

	m.script("bin/id", "echo 0")
	m.script("bin/dpkg-query", `grep -q "$4" "$HOME/installed" && echo installed`)
	m.script("bin/apt-get", `for last; do :; done
case $last in
  update) ;;
  broken) echo no such package; exit 100 ;;
  *) "$HOME/`+policy+`"; echo "$last $?" >>"$HOME/installed" ;;
esac`)
	return m
}

func TestConcurrentCallsInstallOnceAndStartNoServer(t *testing.T) {
	t.Parallel()
	m := newDebian(t)
	var group sync.WaitGroup
	for _, name := range []string{"first", "first", "first", "second"} {
		group.Go(func() { m.run("install "+name, 0) })
	}
	group.Wait()

	installed := m.read("installed")
	m.contains(installed, "first 101", "second 101")
	if strings.Count(installed, "first") != 1 {
		t.Errorf("installed:\n%s", installed)
	}
	m.lacks(policy)
}

func TestInstallLeavesTheSystemsSettings(t *testing.T) {
	t.Parallel()
	m := newDebian(t)
	m.run("install broken", 1, "no such package")
	m.lacks(policy)
	m.lacks("etc/postgresql-common")

	m.script(policy, "exit 104")
	m.run("install first", 0)
	m.contains(m.read(policy), "exit 104")
}

func TestInstallNeedsRoot(t *testing.T) {
	t.Parallel()
	m := newDebian(t)
	m.script("bin/id", "echo 1000")
	m.run("install first", 69)
	m.lacks("installed")
}
