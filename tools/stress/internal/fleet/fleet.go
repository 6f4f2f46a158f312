// Package fleet runs an example in many processes, kills them, and starts them again.
//
// The example starts its own program for each process. There, RunChild runs the part that the process
// has. The parent starts processes and waits in Until, which reads what they tell.
package fleet

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// quiet is how long no process has told anything when all is done.
	quiet = 300 * time.Millisecond
	// silence is how long no process has told anything when something is missing and will not come. It
	// is longer than any pause of a consumer after an outage.
	silence = 30 * time.Second
	// look is the pause between two looks at the servers.
	look = 200 * time.Millisecond
	// comeback keeps a process that cannot start, because a server is away, from being started all the
	// time.
	comeback = 500 * time.Millisecond
)

// Fleet is all processes of an example. One goroutine uses it.
type Fleet struct {
	// Settings returns what a child gets when it is started.
	Settings func(p *Process) any
	// Line is called for each line of a child. Defaults to nothing.
	Line func(from *Process, word, more string) error
	// Verbose shows what the children log.
	Verbose bool
	// Bar shows the progress. Defaults to nil: none.
	Bar *Progress
	// Said is how often all processes told each word.
	Said map[string]int
	// Restarts are the servers that were restarted.
	Restarts []string

	all       []*Process
	heard     time.Time
	news      chan news
	starts    chan func()
	servers   servers
	restarts  int // that are not finished
	restarted chan error
}

// New checks that the named servers can be restarted: "rabbitmq", "postgres".
func New(ctx context.Context, restart ...string) (*Fleet, error) {
	f := &Fleet{Said: make(map[string]int), Restarts: []string{}, news: make(chan news, 1024), starts: make(chan func()), restarted: make(chan error)}
	if len(restart) > 0 {
		var err error
		if f.servers, err = findServers(ctx, restart); err != nil {
			return nil, err
		}
	}
	go starter(f.starts)
	return f, nil
}

// StartAll starts processes and waits until they are ready.
func (f *Fleet) StartAll(ctx context.Context, all ...*Process) error {
	for _, p := range all {
		if err := f.Start(p); err != nil {
			return err
		}
	}
	return f.Until(ctx, "the services to start", func() bool {
		return !slices.ContainsFunc(all, func(p *Process) bool { return p.Said[Ready] == 0 })
	})
}

// Until reads what the processes tell until cond is true. Processes that died are started again.
func (f *Fleet) Until(ctx context.Context, what string, cond func() bool) error {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for !cond() {
		select {
		case n := <-f.news:
			if err := f.take(n); err != nil {
				return err
			}
		case err := <-f.restarted:
			f.restarts--
			if err != nil {
				return err
			}
		case <-tick.C:
			for _, p := range f.all {
				if p.Ended && !p.again.IsZero() && time.Now().After(p.again) {
					if err := f.Start(p); err != nil {
						return err
					}
				}
			}
			f.Bar.show(f.Said[inbox.Processed.String()])
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, context.Cause(ctx))
		}
	}
	return nil
}

func (f *Fleet) take(n news) error {
	p := n.from
	if n.end == nil {
		f.heard = time.Now()
		word, more, _ := strings.Cut(n.line, " ")
		p.Said[word]++
		f.Said[word]++
		if f.Line == nil {
			return nil
		}
		return f.Line(p, word, more)
	}
	p.Ended, p.Killed, p.Succeeded = true, p.sent && bySIGKILL(n.end), n.end.Success()
	switch {
	case p.stopping, p.Once:
	case p.Killed:
		p.again = time.Now()
	case len(f.Restarts) == 0:
		return fmt.Errorf("a process of %s ended by itself: %s: %s", p.Role, n.end, n.last)
	default: // a process cannot start while a server is away
		p.again = time.Now().Add(comeback)
	}
	return nil
}

// Quiet reports whether no process has told anything for a while.
func (f *Fleet) Quiet() bool { return time.Since(f.heard) > quiet }

// Kill sends SIGKILL and waits for the end. The process is started again by the next Until.
func (f *Fleet) Kill(ctx context.Context, p *Process) error {
	p.sent = true
	if err := p.cmd.Process.Kill(); err != nil && !p.Ended {
		return fmt.Errorf("kill %s: %w", p.Role, err)
	}
	return f.Until(ctx, "a killed process to end", func() bool { return p.Ended })
}

// KillOne kills one of the processes at a random moment at which it is busy. The end counts only if the
// process died of SIGKILL and was still busy by what it had told. When all processes are quiet, more is
// called to give them work.
func (f *Fleet) KillOne(ctx context.Context, all []*Process, busy func(p *Process) bool, more func() error) (*Process, error) {
	var asked time.Time
	for {
		var victim *Process
		err := f.Until(ctx, "a process at work", func() bool {
			for _, i := range rand.Perm(len(all)) {
				if !all[i].Ended && busy(all[i]) {
					victim = all[i]
					return true
				}
			}
			return f.Quiet() && time.Since(asked) > look
		})
		switch {
		case err != nil:
		case victim == nil:
			err = more()
			asked = time.Now()
		default:
			err = f.Moment(ctx)
		}
		if err != nil {
			return nil, err
		}
		if victim == nil || victim.Ended || !busy(victim) {
			continue
		}
		if err := f.Kill(ctx, victim); err != nil {
			return nil, err
		}
		if victim.Killed && busy(victim) {
			return victim, nil
		}
	}
}

// Moment lets a random time pass, in which a few messages are handled.
func (f *Fleet) Moment(ctx context.Context) error {
	end := time.Now().Add(rand.N(20 * time.Millisecond))
	return f.Until(ctx, "a moment", func() bool { return time.Now().After(end) })
}

// Restart restarts a server while the processes work.
func (f *Fleet) Restart(ctx context.Context, name string) {
	f.Restarts = append(f.Restarts, name)
	f.restarts++
	go func() { f.restarted <- f.servers.restart(context.WithoutCancel(ctx), name) }()
}

// Drain waits until handled is true or nothing happens any more. Then it stops the processes, and starts
// them again if messages are left: a message that a process had is back in its queue only then.
func (f *Fleet) Drain(ctx context.Context, all []*Process, handled func() bool, left func() (int, error)) error {
	for {
		var looked time.Time
		err := f.Until(ctx, "the messages to be handled", func() bool {
			if f.restarts > 0 || !f.Quiet() || time.Since(looked) < look ||
				slices.ContainsFunc(all, func(p *Process) bool { return p.Ended || p.InFlight() > 0 }) {
				return false
			}
			looked = time.Now()
			return handled() || time.Since(f.heard) > silence
		})
		if err != nil {
			return err
		}
		for _, p := range all {
			p.Stop()
		}
		if err := f.Until(ctx, "the services to end", func() bool {
			return !slices.ContainsFunc(all, func(p *Process) bool { return !p.Ended })
		}); err != nil {
			return err
		}
		if n, err := left(); n == 0 || err != nil {
			return err
		}
		if err := f.StartAll(ctx, all...); err != nil {
			return err
		}
	}
}

// Close kills all processes that still run, and returns when they have ended.
func (f *Fleet) Close() error {
	for _, p := range f.all {
		if !p.Ended {
			p.stopping, p.sent = true, true
			_ = p.cmd.Process.Kill()
		}
	}
	for _, p := range f.all {
		for !p.Ended {
			_ = f.take(<-f.news) // only a process that was not stopped gives an error
		}
	}
	f.Bar.hide()
	close(f.starts)
	var errs []error
	for ; f.restarts > 0; f.restarts-- { // leave no server half restarted
		errs = append(errs, <-f.restarted)
	}
	return errors.Join(errs...)
}
