package sim

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// deterministicTag selects no file. It only tells the test program that it was built with runtimeEdits.
const deterministicTag = "deterministicruntime"

// errStockRuntime means that this way to run the tests is known not to work with runtimeEdits.
var errStockRuntime = errors.New("the tests run on Go's stock runtime")

// errRuntime says why the tests do not run on the deterministic runtime. It is nil if they do.
var errRuntime error

func buildSetting(key string) string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	for _, setting := range info.Settings {
		if setting.Key == key {
			return setting.Value
		}
	}

	return ""
}

func raceEnabled() bool { return buildSetting("-race") == "true" }

func buildTags() []string {
	return strings.FieldsFunc(buildSetting("-tags"), func(r rune) bool { return r == ',' })
}

func onDeterministicRuntime() bool { return slices.Contains(buildTags(), deterministicTag) }

// rerunDeterministically builds this test program again with runtimeEdits, and runs it with the same arguments.
// After an error, no test has run.
func rerunDeterministically() (exitCode int, err error) {
	switch {
	case raceEnabled():
		return 0, fmt.Errorf("%w: the race detector randomises the scheduler", errStockRuntime)
	case testing.CoverMode() != "":
		return 0, fmt.Errorf("%w: another program would not count for the coverage", errStockRuntime)
	case strconv.IntSize != 64:
		return 0, fmt.Errorf("%w: the edits need 64-bit pointers", errStockRuntime)
	case flag.Lookup("test.list").Value.String() != "":
		return 0, fmt.Errorf("%w: they are only listed", errStockRuntime)
	}

	dir, err := os.MkdirTemp("", "simbuild")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)

	program, err := buildDeterministically(dir)
	if err != nil {
		return 0, fmt.Errorf("build the deterministic runtime: %w", err)
	}

	return runTests(program)
}

// runTests runs a test program with the arguments of this one.
func runTests(program string) (exitCode int, err error) {
	// Without preemption, a goroutine that spins keeps -test.timeout from firing. The go command then sends SIGQUIT to
	// this process, but the stacks of the other one show the cause.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGQUIT, syscall.SIGTERM)
	defer stop()

	tests := exec.CommandContext(ctx, program, os.Args[1:]...)
	tests.Cancel = func() error { return tests.Process.Signal(syscall.SIGQUIT) }
	tests.Stdout = os.Stdout
	tests.Stderr = os.Stderr
	err = tests.Run()
	if exit, failed := errors.AsType[*exec.ExitError](err); failed {
		return exit.ExitCode(), nil
	}

	return 0, err
}

// buildDeterministically builds the test program in dir, and returns its path.
func buildDeterministically(dir string) (string, error) {
	paths, err := exec.Command("go", "env", "GOROOT", "GOMODCACHE").Output()
	if err != nil {
		return "", fmt.Errorf("go env: %w", err)
	}
	goroot, moduleCache, _ := strings.Cut(strings.TrimSpace(string(paths)), "\n")
	if strings.HasPrefix(goroot, moduleCache+string(filepath.Separator)) {
		return "", fmt.Errorf("%w: go allows no overlay for a toolchain that it has downloaded", errStockRuntime)
	}

	flags, err := runtimeFlags(goroot, dir)
	if err != nil {
		return "", err
	}

	program := filepath.Join(dir, "sim.test.exe") // Windows needs the suffix
	tags := strings.Join(append(buildTags(), deterministicTag), ",")
	build := exec.Command("go", "test", "-c", "-o", program, "-tags", tags, "-vet=off", "-ldflags=-w")
	build.Args = append(build.Args, flags...)
	if output, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w\n%s", err, output)
	}

	return program, nil
}
