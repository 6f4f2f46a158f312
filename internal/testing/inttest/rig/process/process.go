// Package process runs the services and commands of a test as processes, so that the test can kill them.
package process

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Process is a program that a test has started.
type Process struct {
	// Cmd has a ProcessState, which may be read only after the process has ended.
	Cmd *exec.Cmd
	// Stdin is also closed if the test dies. A program that reads it can then exit.
	Stdin io.WriteCloser
	// Out and Log record standard output and standard error, unless the command has its own writers.
	Out, Log testkit.Log

	ended chan struct{}
}

// Start starts cmd, and kills it when t ends. A data race in its Log fails t. If t has failed, the Log stays in a file.
func Start(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	stdin, err := cmd.StdinPipe()
	testkit.Must(t, err)

	p := &Process{Cmd: cmd, Stdin: stdin, ended: make(chan struct{})}
	if cmd.Stdout == nil {
		cmd.Stdout = &p.Out
	}
	if cmd.Stderr == nil {
		cmd.Stderr = &p.Log
	}

	testkit.Must(t, cmd.Start())
	go func() {
		cmd.Wait()
		close(p.ended)
	}()
	t.Cleanup(func() {
		p.Kill()
		p.report(t)
	})

	return p
}

func (p *Process) report(t testing.TB) {
	log := p.Log.String()
	if p.Log.Count("DATA RACE") > 0 {
		t.Errorf("%s has a data race:\n%s", p.name(), log)
	}
	if !t.Failed() || log == "" {
		return
	}

	file, err := os.CreateTemp("", "sekali-failed-*.log")
	testkit.Must(t, err)
	defer file.Close()
	_, err = file.WriteString(log)
	testkit.Must(t, err)

	const shown = 2000
	t.Logf("the log of %s is in %s, and ends:\n%s", p.name(), file.Name(), log[max(0, len(log)-shown):])
}

func (p *Process) name() string { return filepath.Base(p.Cmd.Path) }

// Ended is closed when the process has ended, and all its output is recorded.
func (p *Process) Ended() <-chan struct{} { return p.ended }

// Alive reports whether Ended is still open.
func (p *Process) Alive() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// Signal sends s to the process, or to its process group if the command has asked for one.
func (p *Process) Signal(s syscall.Signal) error {
	if !p.Alive() { // another process may have its ID by now
		return os.ErrProcessDone
	}

	return send(p.Cmd, s)
}

// Kill sends SIGKILL, and waits for the end. The process may have ended before.
func (p *Process) Kill() {
	p.Signal(syscall.SIGKILL)
	<-p.ended
}

// Until waits for a condition. It fails t if the process ends first.
func (p *Process) Until(t testing.TB, what string, condition func() bool) {
	t.Helper()
	testkit.Until(t, what, func() bool {
		if !p.Alive() {
			t.Fatalf("%s has ended with %s before: %s", p.name(), p.Cmd.ProcessState, what)
		}
		return condition()
	})
}

// AwaitSuccess waits for the end of the process, and fails t unless its exit status is 0.
func (p *Process) AwaitSuccess(t testing.TB) {
	t.Helper()
	testkit.Until(t, "the end of "+p.name(), func() bool { return !p.Alive() })
	if !p.Cmd.ProcessState.Success() {
		t.Fatalf("%s has ended with %s", p.name(), p.Cmd.ProcessState)
	}
}

// Ready reports whether the service at url answers /sekali/ready with status 200.
func Ready(url string) bool {
	res, err := http.Get(url + "/sekali/ready")
	if err != nil {
		return false
	}
	res.Body.Close()

	return res.StatusCode == http.StatusOK
}
