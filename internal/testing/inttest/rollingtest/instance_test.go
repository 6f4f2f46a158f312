//go:build long

package rollingtest

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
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

func (w *world) launch(b build, flags []string) *instance {
	fixes := w.fixes
	if b.name == "new" { // the second fix comes with the rollback, so only the old build can finish what waits for it
		fixes = min(fixes, 1)
	}
	args := slices.Concat(w.flags, flags, []string{"-build", b.name, "-fixes", strconv.Itoa(fixes)})
	if w.keeps && (w.sinceFormat4() || b.name == "new" && slices.Contains(flags, "-migrate")) {
		args = append(args, "-keep")
	}
	in := &instance{build: b, cmd: exec.CommandContext(w.t.Context(), b.executable, args...)}

	log := &in.log
	in.cmd.Stderr = log
	stdout, err := in.cmd.StdoutPipe()
	w.must(err)
	in.stdin, err = in.cmd.StdinPipe()
	w.must(err)
	w.must(in.cmd.Start())
	w.instances = append(w.instances, in)

	var reader sync.WaitGroup
	reader.Go(func() {
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			w.reports.lines.Store(lines.Text(), true)
			if lines.Text() == "ready" {
				in.ready.Store(true)
			}
		}
		in.cmd.Wait()
		in.exited.Store(true)
	})

	w.t.Cleanup(func() {
		reader.Wait() // the end of the test's context has killed it
		if w.t.Failed() && log.Len() > 0 {
			w.t.Logf("end of the log of %s %v:\n%s", b.name, flags, log.Bytes()[max(0, log.Len()-2000):])
		}
	})
	return in
}

func (w *world) start(b build, flags ...string) *instance {
	in := w.launch(b, flags)
	w.until(b.name+" to start", in.ready.Load)
	return in
}

// run runs a process that exits by itself.
func (w *world) run(b build, flags ...string) { w.awaitExit(w.launch(b, flags), 0) }

func (w *world) stop(in *instance) {
	w.must(in.stdin.Close())
	w.awaitExit(in, 0)
}

// crash has the instance send itself SIGKILL when a message next reaches the point.
func (w *world) crash(in *instance, point string) {
	const signalled = -1

	_, err := fmt.Fprintln(in.stdin, point)
	w.must(err)
	w.awaitExit(in, signalled)
}

func (w *world) awaitExit(in *instance, status int) {
	in.mayExit = true
	w.until(in.build.name+" to exit", in.exited.Load)
	if got := in.cmd.ProcessState.ExitCode(); got != status {
		w.t.Fatalf("%s exited with status %d, want %d", in.build.name, got, status)
	}
}

func (w *world) checkInstances() {
	for _, in := range w.instances {
		if in.exited.Load() && !in.mayExit {
			w.t.Fatalf("%s exited by itself: %s", in.build.name, in.cmd.ProcessState)
		}
	}
}
