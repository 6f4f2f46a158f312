//go:build long

package rolling

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

type build struct{ name, executable string }

// instance is a process of the service.
type instance struct {
	build         build
	cmd           *exec.Cmd
	stdin         io.WriteCloser
	ready, exited atomic.Bool
	mayExit       bool
	log           bytes.Buffer // read it only after the exit
}

// output is the set of lines that the instances have printed.
type output struct{ lines sync.Map }

func (o *output) forget() { o.lines.Clear() }

func (o *output) has(line string) bool {
	_, ok := o.lines.Load(line)
	return ok
}

// fleet has the processes of one deployment.
type fleet struct {
	t *testing.T
	// arguments completes the flags of a new process.
	arguments func(b build, flags []string) []string
	// await keeps up the load until done reports true.
	await func(what string, done func() bool)

	instances []*instance
	reports   output
}

func (f *fleet) must(err error) { f.t.Helper(); testkit.Must(f.t, err) }

func (f *fleet) launch(b build, flags []string) *instance {
	in := &instance{build: b, cmd: exec.CommandContext(f.t.Context(), b.executable, f.arguments(b, flags)...)}

	log := &in.log
	in.cmd.Stderr = log
	stdout, err := in.cmd.StdoutPipe()
	f.must(err)
	in.stdin, err = in.cmd.StdinPipe()
	f.must(err)
	f.must(in.cmd.Start())
	f.instances = append(f.instances, in)

	var reader sync.WaitGroup
	reader.Go(func() {
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			f.reports.lines.Store(lines.Text(), true)
			if lines.Text() == "ready" {
				in.ready.Store(true)
			}
		}
		in.cmd.Wait()
		in.exited.Store(true)
	})

	f.t.Cleanup(func() {
		reader.Wait() // the end of the test's context has killed it
		if f.t.Failed() && log.Len() > 0 {
			f.t.Logf("end of the log of %s %v:\n%s", b.name, flags, log.Bytes()[max(0, log.Len()-2000):])
		}
	})
	return in
}

func (f *fleet) start(b build, flags ...string) *instance {
	in := f.launch(b, flags)
	f.await(b.name+" to start", in.ready.Load)
	return in
}

// run runs a process that exits by itself.
func (f *fleet) run(b build, flags ...string) { f.awaitExit(f.launch(b, flags), 0) }

func (f *fleet) stop(in *instance) {
	f.must(in.stdin.Close())
	f.awaitExit(in, 0)
}

// crash has the instance send itself SIGKILL when a message next reaches the point.
func (f *fleet) crash(in *instance, point string) {
	const signalled = -1

	_, err := fmt.Fprintln(in.stdin, point)
	f.must(err)
	f.awaitExit(in, signalled)
}

func (f *fleet) awaitExit(in *instance, status int) {
	in.mayExit = true
	f.await(in.build.name+" to exit", in.exited.Load)
	if got := in.cmd.ProcessState.ExitCode(); got != status {
		f.t.Fatalf("%s exited with status %d, want %d", in.build.name, got, status)
	}
}

func (f *fleet) checkInstances() {
	for _, in := range f.instances {
		if in.exited.Load() && !in.mayExit {
			f.t.Fatalf("%s exited by itself: %s", in.build.name, in.cmd.ProcessState)
		}
	}
}
