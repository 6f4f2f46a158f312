package fleet

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Process is a child as its parent sees it. It stays the same when the child dies and is started again.
// Its fields belong to the goroutine that calls Until.
type Process struct {
	Role    string
	Release string         // for the settings of the child
	Once    bool           // it ends by itself, and is not started again
	Said    map[string]int // how often the child told each word since its start

	Ended     bool
	Killed    bool // it died of the SIGKILL that we sent
	Succeeded bool // it ended by itself, without an error

	cmd      *exec.Cmd
	stdin    io.WriteCloser
	sent     bool // SIGKILL
	stopping bool
	again    time.Time // when it is started again; zero for never
}

// InFlight is the number of the child's running handlers and unsent acks.
func (p *Process) InFlight() int {
	return p.Said[Handling] - p.Said[Handled] + p.Said[Delivered] - p.Said[Settled]
}

// Worked reports whether the child has handled a message since its start.
func (p *Process) Worked() bool {
	return p.Said[inbox.Processed.String()]+p.Said[inbox.Duplicate.String()] > 0
}

// AtWork reports whether the child has messages, and has handled others before.
func (p *Process) AtWork() bool { return p.Worked() && p.InFlight() > 0 }

// Stop asks the child to finish. It is not started again.
func (p *Process) Stop() {
	if !p.stopping {
		p.stopping = true
		_ = p.stdin.Close()
	}
}

// Write sends text to the Input of the child.
func (p *Process) Write(text string) {
	_, _ = io.WriteString(p.stdin, text) // a child that has died is started again
}

// news is a line of a child, or its end.
type news struct {
	from *Process
	line string
	end  *os.ProcessState // nil while it runs
	last string           // the last line on its standard error
}

// starter starts all children on one thread, because Linux kills a child with the thread that started it.
func starter(starts <-chan func()) {
	runtime.LockOSThread()
	for f := range starts {
		f()
	}
}

// Start starts a process, also one that has ended.
func (f *Fleet) Start(p *Process) error {
	more, err := json.Marshal(f.Settings(p))
	if err != nil {
		return err
	}
	text, err := json.Marshal(childSettings{Role: p.Role, Verbose: f.Verbose, More: more})
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), childVariable+"="+string(text))
	cmd.SysProcAttr = dieWithParent()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	last := &lastLine{verbose: f.Verbose}
	cmd.Stderr = last
	started := make(chan error)
	f.starts <- func() { started <- cmd.Start() }
	if err := <-started; err != nil {
		return fmt.Errorf("start %s: %w", p.Role, err)
	}
	if p.cmd == nil {
		f.all = append(f.all, p)
	}
	*p = Process{Role: p.Role, Release: p.Release, Once: p.Once, Said: make(map[string]int), cmd: cmd, stdin: stdin}
	go func() {
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			f.news <- news{from: p, line: lines.Text()}
		}
		_ = cmd.Wait() // the state has the result
		f.news <- news{from: p, end: cmd.ProcessState, last: last.text}
	}()
	return nil
}

// bySIGKILL reports whether SIGKILL ended a process.
func bySIGKILL(state *os.ProcessState) bool {
	ws, ok := state.Sys().(syscall.WaitStatus)
	return ok && ws.Signaled() && ws.Signal() == syscall.SIGKILL
}

// lastLine keeps the last line that a child writes to its standard error.
type lastLine struct {
	verbose bool
	text    string
}

func (l *lastLine) Write(p []byte) (int, error) {
	if l.verbose {
		_, _ = os.Stderr.Write(p)
	}
	lines := strings.Split(strings.TrimSpace(string(p)), "\n")
	if text := lines[len(lines)-1]; text != "" {
		l.text = text
	}
	return len(p), nil
}
