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

// Jars returns the result of scripts/jars for a folder, given from the root of the checkout: a folder with the
// dependencies of its pom.xml and the classes of its Java files. If the cache lacks it, Jars skips as [Install] does.
func Jars(t testing.TB, folder string) string {
	t.Helper()
	services, err := find()
	Must(t, err)
	run := func(args ...string) string {
		var diagnostics strings.Builder
		command := exec.Command(filepath.Join(filepath.Dir(services), "jars"), args...)
		command.Env = append(command.Environ(), "SEKALI_JAR_VERSIONS=") // clients keep their version beside an older server
		command.Dir, command.Stderr = filepath.Dir(filepath.Dir(services)), &diagnostics
		out, err := command.Output()
		if err != nil {
			t.Fatalf("scripts/jars %s: %v\n%s", folder, err, &diagnostics)
		}
		return strings.TrimSpace(string(out))
	}

	jars := run("--path", folder)
	if _, err := os.Stat(jars); err == nil {
		return jars
	}

	SkipUnlessInstalling(t, "the jars of "+folder)
	if _, err := exec.LookPath("mvn"); err != nil {
		Install(t, "maven")
	}
	return run(folder)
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
