//go:build long

package rolling

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

type build struct{ name, executable string }

// instance is a process of the service.
type instance struct {
	*process.Process

	build     build
	mayExit   bool
	forgotten int // bytes of its output that fleet.reported ignores
}

// printed reports whether the output has a line at or after an offset.
func (in *instance) printed(line string, offset int) bool {
	return strings.Contains("\n"+in.Out.String()[offset:], "\n"+line+"\n")
}

// fleet has the processes of one deployment.
type fleet struct {
	t *testing.T
	// arguments completes the flags of a new process.
	arguments func(b build, flags []string) []string
	// await keeps up the load until done reports true.
	await func(what string, done func() bool)

	instances []*instance
}

func (f *fleet) must(err error) { f.t.Helper(); testkit.Must(f.t, err) }

// reported reports whether an instance has printed a line since forgetReports.
func (f *fleet) reported(line string) bool {
	return slices.ContainsFunc(f.instances, func(in *instance) bool { return in.printed(line, in.forgotten) })
}

func (f *fleet) forgetReports() {
	for _, in := range f.instances {
		in.forgotten = strings.LastIndex(in.Out.String(), "\n") + 1
	}
}

func (f *fleet) launch(b build, flags []string) *instance {
	cmd := exec.Command(b.executable, f.arguments(b, flags)...)
	in := &instance{Process: process.Start(f.t, cmd), build: b}
	f.instances = append(f.instances, in)

	return in
}

func (f *fleet) start(b build, flags ...string) *instance {
	in := f.launch(b, flags)
	f.await(b.name+" to start", func() bool { return in.printed("ready", 0) })
	return in
}

// run runs a process that exits by itself.
func (f *fleet) run(b build, flags ...string) { f.awaitExit(f.launch(b, flags), 0) }

func (f *fleet) stop(in *instance) {
	f.must(in.Stdin.Close())
	f.awaitExit(in, 0)
}

// crash has the instance send itself SIGKILL when a message next reaches the point.
func (f *fleet) crash(in *instance, point string) {
	const signalled = -1

	_, err := fmt.Fprintln(in.Stdin, point)
	f.must(err)
	f.awaitExit(in, signalled)
}

func (f *fleet) awaitExit(in *instance, status int) {
	in.mayExit = true
	f.await(in.build.name+" to exit", func() bool { return !in.Alive() })
	if got := in.Cmd.ProcessState.ExitCode(); got != status {
		f.t.Fatalf("%s exited with status %d, want %d", in.build.name, got, status)
	}
}

func (f *fleet) checkInstances() {
	for _, in := range f.instances {
		if !in.Alive() && !in.mayExit {
			f.t.Fatalf("%s exited by itself: %s", in.build.name, in.Cmd.ProcessState)
		}
	}
}
