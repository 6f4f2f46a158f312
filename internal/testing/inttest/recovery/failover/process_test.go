//go:build cluster

package failover

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// process is a server or an instance, with its process group.
type process struct {
	cmd    *exec.Cmd
	log    string
	exited chan struct{}
}

// spawn starts cmd, and kills it when the test ends. If the test fails, its log file stays.
func spawn(t *testing.T, name string, cmd *exec.Cmd) *process {
	t.Helper()
	log, err := os.CreateTemp("", "sekali-cluster-"+name+"-*.log")
	testkit.Must(t, err)
	defer log.Close()

	cmd.Stderr = log
	if cmd.Stdout == nil {
		cmd.Stdout = log
	}
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setpgid, cmd.SysProcAttr.Pdeathsig = true, syscall.SIGKILL
	testkit.Must(t, cmd.Start())

	p := &process{cmd: cmd, log: log.Name(), exited: make(chan struct{})}
	go func() {
		cmd.Wait()
		close(p.exited)
	}()

	t.Cleanup(func() {
		p.kill()
		if !t.Failed() {
			os.Remove(p.log)
			return
		}

		text, _ := os.ReadFile(p.log)
		lines := strings.Split(string(text), "\n")
		t.Logf("the end of %s:\n%s", p.log, strings.Join(lines[max(0, len(lines)-8):], "\n"))
	})

	return p
}

func (p *process) running() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

func (p *process) signal(s syscall.Signal) {
	if p.running() {
		syscall.Kill(-p.cmd.Process.Pid, s)
	}
}

func (p *process) freeze() { p.signal(syscall.SIGSTOP) }
func (p *process) thaw()   { p.signal(syscall.SIGCONT) }
func (p *process) kill()   { p.signal(syscall.SIGKILL); <-p.exited }
func (p *process) stop()   { p.signal(syscall.SIGTERM); <-p.exited }

// eventually waits until check returns nil.
func eventually(t *testing.T, what string, check func() error) {
	t.Helper()
	deadline := time.Now().Add(3 * time.Minute)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) || !pause(t.Context(), 250*time.Millisecond) {
			t.Fatalf("wait for %s: %v", what, err)
		}
	}
}
