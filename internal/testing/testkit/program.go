package testkit

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// statusUnavailable is the exit status of scripts/services and scripts/install if this machine lacks a program and they
// may not install it.
const statusUnavailable = 69

// Program makes sure that the program of a Debian package with the same name is installed, or skips the test as
// [Install] does.
func Program(t testing.TB, name string) {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil {
		Install(t, name)
	}
}

// Install installs Debian packages. It skips the test outside "make test", and without root or apt-get.
func Install(t testing.TB, packages ...string) {
	t.Helper()
	names := strings.Join(packages, " ")
	SkipUnlessInstalling(t, names)

	services, err := find()
	Must(t, err)
	// No context: a killed installation would leave packages half configured.
	out, err := exec.Command(filepath.Join(filepath.Dir(services), "install"), packages...).CombinedOutput()
	if Unavailable(err) {
		skipf(t, "install the packages %s (Debian's names)", names)
	}
	if err != nil {
		t.Fatalf("install %s: %v\n%s", names, err, out)
	}
}

// SkipUnlessInstalling comes before every installation or download: a plain "go test" installs nothing. Only
// SEKALI_SERVICES=required, which "make test" sets, allows it.
func SkipUnlessInstalling(t testing.TB, what string) {
	t.Helper()
	if os.Getenv("SEKALI_SERVICES") != "required" {
		skipf(t, `needs %s, and a plain "go test" installs nothing: use make, or set SEKALI_SERVICES=required`, what)
	}
}

// Unavailable reports whether scripts/services or scripts/install failed only because this machine lacks a program.
func Unavailable(err error) bool {
	var exit *exec.ExitError
	return errors.As(err, &exit) && exit.ExitCode() == statusUnavailable
}
