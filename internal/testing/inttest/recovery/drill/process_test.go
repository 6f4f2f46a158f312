//go:build long

package drill

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// command is an instance of a service, or a call of the CLI.
type command struct {
	*process.Process

	t *testing.T
}

func startService(t *testing.T, s settings) *command {
	p := &command{process.Start(t, asService.Command(t, s)), t}
	p.prints("\n")

	return p
}

func (p *command) both() string { return p.Out.String() + p.Log.String() }

// progress counts the different lines of the step "replay", whose duration depends on the machine.
func (p *command) progress() int {
	seen := make(map[string]bool)
	for line := range strings.Lines(p.both()) {
		if strings.HasPrefix(line, "replay ") {
			seen[line] = true
		}
	}

	return len(seen)
}

// until waits for a condition that must come true before the process has ended. Progress renews its patience.
func (p *command) until(what string, condition func() bool) {
	p.t.Helper()
	var met bool
	decided := func() bool {
		alive := p.Alive()
		met = condition()
		return met || !alive
	}
	for before := p.progress(); !testkit.Poll(patience, decided) && p.progress() > before; {
		before = p.progress()
	}
	if !met {
		p.t.Fatalf("%q, in state %v, did not get to: %s\n%s", p.Cmd.Args[1:], p.Cmd.ProcessState, what, p.both())
	}
}

func (p *command) prints(text string) {
	p.t.Helper()
	p.until(text, func() bool { return strings.Contains(p.both(), text) })
}

func (p *command) wait() {
	p.t.Helper()
	p.until("its end", func() bool { return !p.Alive() })
}

// exits waits for the end, and returns standard output.
func (p *command) exits(status int) string {
	p.t.Helper()
	p.wait()
	if got := p.Cmd.ProcessState.ExitCode(); got != status {
		p.t.Fatalf("sekali %q exits with status %d, want %d:\n%s", p.Cmd.Args[1:], got, status, p.both())
	}

	return p.Out.String()
}

func (p *command) url() string { return strings.TrimSpace(p.Out.String()) }

func (p *command) ready() bool { return process.Ready(p.url()) }
