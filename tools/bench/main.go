// Command bench measures Sekali and attacks it, on real servers:
//
//	scripts/services up && eval "$(scripts/services env)"
//	go run -C tools/bench . storm -store pgxinbox -for 1m
//
// Without arguments, it lists its commands. Each one makes its own databases and queues
// and drops them at the end. It ends with 1 if a message was lost or doubled.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"
	"time"
)

// command is one subcommand. It defines its flags, calls parse, and fills the report.
type command struct {
	about string
	run   func(ctx context.Context, t *tool)
}

var commands = map[string]command{}

// Loggers of services whose warnings, or also errors, are expected.
var (
	errorsOnly = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	silent     = slog.New(slog.DiscardHandler)
)

// order of the commands in the list.
var order = []string{"bench", "storm", "soak", "redrive", "purge", "growth", "night", "outbox", "keep", "backlog"}

func main() {
	name := ""
	if len(os.Args) > 1 {
		name = os.Args[1]
	}
	c, ok := commands[name]
	if !ok {
		fmt.Fprintln(os.Stderr, "usage: go run -C tools/bench . COMMAND [-json] [flags]; -h after a command lists its flags")
		for _, name := range order {
			fmt.Fprintf(os.Stderr, "  %-8s %s\n", name, commands[name].about)
		}
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	os.Exit(run(ctx, name, c))
}

// tool is one run of a command. It is a testing.TB, so that package testkit makes the
// databases, virtual hosts and private servers.
type tool struct {
	testing.TB // nil: testkit uses only the methods below
	report

	flags   *flag.FlagSet
	json    *bool
	cleanup []func()
}

// failure is what must panics with.
type failure struct{ error }

func run(ctx context.Context, name string, c command) (code int) {
	t := &tool{flags: flag.NewFlagSet(name, flag.ExitOnError)}
	t.Command = name
	t.json = t.flags.Bool("json", false, "print the report as JSON")
	defer func() {
		v := recover()
		t.cleanUpTo(0)
		if f, ok := v.(failure); ok {
			fmt.Fprintln(os.Stderr, name+":", f.error)
			code = 1
		} else if v != nil {
			panic(v)
		}
	}()
	c.run(ctx, t)
	t.must(context.Cause(ctx))
	t.must(t.print(os.Stdout, *t.json))
	if len(t.Faults) > 0 {
		return 1
	}
	return 0
}

// cleanUpTo runs the latest functions of Cleanup, until so many are left.
func (t *tool) cleanUpTo(left int) {
	for len(t.cleanup) > left {
		last := t.cleanup[len(t.cleanup)-1]
		t.cleanup = t.cleanup[:len(t.cleanup)-1]
		last()
	}
}

// parse reads the flags after the command's name.
func (t *tool) parse() { _ = t.flags.Parse(os.Args[2:]) } // it exits on errors

// must ends the run if err is not nil. Only the goroutine of the command may call it.
func (t *tool) must(err error) {
	if err != nil {
		panic(failure{err})
	}
}

// Helper implements testing.TB.
func (t *tool) Helper() {}

// Name implements testing.TB.
func (t *tool) Name() string { return "tools_" + t.Command }

// Context implements testing.TB.
func (t *tool) Context() context.Context { return context.Background() }

// Cleanup implements testing.TB.
func (t *tool) Cleanup(f func()) { t.cleanup = append(t.cleanup, f) }

// Fatal implements testing.TB.
func (t *tool) Fatal(args ...any) { t.must(errors.New(fmt.Sprint(args...))) }

// Fatalf implements testing.TB.
func (t *tool) Fatalf(format string, args ...any) { t.must(fmt.Errorf(format, args...)) }

// Skipf implements testing.TB.
func (t *tool) Skipf(format string, args ...any) { t.must(fmt.Errorf(format, args...)) }

// child is another process of this program, which reads and writes JSON.
type child struct {
	*exec.Cmd

	in  *json.Encoder
	out *json.Decoder
	end io.Closer // of its input
}

// start runs this program again with other arguments. Its log goes to the file.
func start(log *os.File, args ...string) (*child, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return startProgram(self, log, args...)
}

func startProgram(path string, log *os.File, args ...string) (*child, error) {
	cmd := exec.Command(path, args...)
	cmd.Stderr = log
	cmd.SysProcAttr = dieWithParent()
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	return &child{cmd, json.NewEncoder(in), json.NewDecoder(out), in}, cmd.Start()
}

// wait polls until done returns true, and reports whether that happened within limit.
func wait(ctx context.Context, limit time.Duration, done func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for !done() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return false
		}
	}
	return true
}
