//go:build long

package drill

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// process is an instance of a service, or a call of the CLI.
type process struct {
	t        *testing.T
	cmd      *exec.Cmd
	out, log testkit.Log
	ended    chan struct{}
}

func startProcess(t *testing.T, env []string, path string, args ...string) *process {
	p := &process{t: t, cmd: exec.Command(path, args...), ended: make(chan struct{})}
	p.cmd.Env, p.cmd.Stdout, p.cmd.Stderr = env, &p.out, &p.log
	_, err := p.cmd.StdinPipe() // it is closed if the test dies
	testkit.Must(t, err)
	testkit.Must(t, p.cmd.Start())
	go func() { p.cmd.Wait(); close(p.ended) }()
	t.Cleanup(p.kill)

	return p
}

func startService(t *testing.T, s settings) *process {
	text, err := json.Marshal(s)
	testkit.Must(t, err)
	self, err := os.Executable()
	testkit.Must(t, err)

	p := startProcess(t, append(os.Environ(), settingsVariable+"="+string(text)), self)
	p.prints("\n")

	return p
}

func (p *process) alive() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

func (p *process) kill() {
	p.cmd.Process.Kill()
	<-p.ended
}

func (p *process) both() string { return p.out.String() + p.log.String() }

// progress counts the different lines of the step "replay", whose duration depends on the machine.
func (p *process) progress() int {
	seen := make(map[string]bool)
	for line := range strings.Lines(p.both()) {
		if strings.HasPrefix(line, "replay ") {
			seen[line] = true
		}
	}

	return len(seen)
}

// until waits for a condition that must come true before the process has ended. Progress renews its patience.
func (p *process) until(what string, condition func() bool) {
	p.t.Helper()
	var met bool
	decided := func() bool {
		alive := p.alive()
		met = condition()
		return met || !alive
	}
	for before := p.progress(); !testkit.Poll(patience, decided) && p.progress() > before; {
		before = p.progress()
	}
	if !met {
		p.t.Fatalf("%q, in state %v, did not get to: %s\n%s", p.cmd.Args[1:], p.cmd.ProcessState, what, p.both())
	}
}

func (p *process) prints(text string) {
	p.t.Helper()
	p.until(text, func() bool { return strings.Contains(p.both(), text) })
}

func (p *process) wait() {
	p.t.Helper()
	p.until("its end", func() bool { return !p.alive() })
}

// exits waits for the end, and returns standard output.
func (p *process) exits(status int) string {
	p.t.Helper()
	p.wait()
	if got := p.cmd.ProcessState.ExitCode(); got != status {
		p.t.Fatalf("sekali %q exits with status %d, want %d:\n%s", p.cmd.Args[1:], got, status, p.both())
	}

	return p.out.String()
}

func (p *process) url() string { return strings.TrimSpace(p.out.String()) }

func (p *process) ready() bool {
	res, err := http.Get(p.url() + "/sekali/ready")
	if err != nil {
		return false
	}
	res.Body.Close()

	return res.StatusCode == http.StatusOK
}
