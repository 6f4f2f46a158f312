package fleet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// childVariable has the settings of a child in its environment. They contain credentials, which every
// user of the machine could see in arguments.
const childVariable = "SEKALI_EXAMPLE_CHILD"

// Words that a child tells its parent. An outcome of the inbox is one, too.
//
// A word is written at once, so it arrives even if a SIGKILL comes right after it. An outcome is written
// after its commit, so a kill in between hides it. The final counts do not depend on that.
const (
	Ready     = "ready"     // the consumers consume
	Delivered = "delivered" // a message has an outcome, and waits for its ack
	Settled   = "settled"   // the ack has left
	Handling  = "handling"  // a handler runs
	Handled   = "handled"   // and has returned
)

// Child is a process as it sees itself.
type Child struct {
	Role  string
	Log   *slog.Logger
	Input io.Reader // what the parent writes

	mu sync.Mutex
}

type childSettings struct {
	Role    string
	Verbose bool
	More    json.RawMessage
}

// RunChild runs a process that a Fleet has started, and returns true. In any other process, it returns
// false. The context ends when the parent stops the child, or is gone.
func RunChild[S any](run func(ctx context.Context, c *Child, settings S) error) bool {
	text := os.Getenv(childVariable)
	if text == "" {
		return false
	}
	if err := runChild(text, run); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return true
}

func runChild[S any](text string, run func(ctx context.Context, c *Child, settings S) error) error {
	var s childSettings
	var more S
	if err := errors.Join(json.Unmarshal([]byte(text), &s), json.Unmarshal(s.More, &more)); err != nil {
		return fmt.Errorf("%s: %w", childVariable, err)
	}
	signal.Ignore(os.Interrupt) // the parent decides
	in, out := io.Pipe()
	c := &Child{Role: s.Role, Log: slog.New(slog.DiscardHandler), Input: in}
	if s.Verbose {
		c.Log = slog.New(slog.NewTextHandler(os.Stderr, nil)).With("role", s.Role, "pid", os.Getpid())
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	go func() {
		_, err := io.Copy(out, os.Stdin)
		out.CloseWithError(err)
		cancel(errors.New("the parent closed its pipe"))
	}()
	return run(ctx, c, more)
}

// Tell tells the parent a word, and what belongs to it.
func (c *Child) Tell(word string, more ...any) {
	line := fmt.Sprintln(append([]any{word}, more...)...)
	c.mu.Lock()
	defer c.mu.Unlock()
	_, _ = io.WriteString(os.Stdout, line)
}

// ackDelay is how long package rabbit may hold an ack back, to join it with others.
const ackDelay = 25 * time.Millisecond

// TellOutcome tells the parent what became of a message. A service has no hook for its acks, so the message counts as
// unsettled for ackDelay. That lets the parent kill a process between a commit and its ack.
func (c *Child) TellOutcome(outcome inbox.Outcome) {
	c.Tell(Delivered)
	c.Tell(outcome.String())
	time.AfterFunc(ackDelay, func() { c.Tell(Settled) })
}

// Config returns the configuration of a service that tells the parent each run of a handler, and each outcome.
func (c *Child) Config() service.Config {
	tellRuns := func(ctx context.Context, _ service.Incoming, next func(context.Context) error) error {
		c.Tell(Handling)
		defer c.Tell(Handled)
		return next(ctx)
	}

	return service.Config{
		Name: c.Role, Migrate: true, PubSub: true, Logger: c.Log,
		Middleware: []service.Middleware{service.MiddlewareFunc(tellRuns)},
		Hooks:      inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { c.TellOutcome(e.Outcome) }},
	}
}

// Serve runs a service until ctx ends, and tells the parent when it is ready.
func (c *Child) Serve(ctx context.Context, app *service.App) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		for app.Ready() != nil {
			select {
			case <-time.After(10 * time.Millisecond):
			case <-ctx.Done():
				return
			}
		}
		c.Tell(Ready)
	}()

	return app.Run(ctx)
}
