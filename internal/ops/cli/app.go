package cli

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
)

// app builds the tree of commands for one call, and runs it.
type app struct {
	*invocation.App

	release string
}

func newApp(stdin io.Reader, stdout, stderr io.Writer, environ []string) *app {
	return &app{App: invocation.New(stdin, stdout, stderr, environ)}
}

// run returns the exit code.
func (a *app) run(ctx context.Context, args []string) int {
	for _, arg := range args {
		a.Secrets.Guess(arg)
	}
	a.Args = args
	root := a.root()
	root.SetArgs(args)
	command, err := root.ExecuteContextC(ctx)
	for _, c := range a.Opened {
		_ = c.Close()
	}
	if err == nil && a.Out != nil {
		err = a.Out.Err()
	}
	code := exit.Failed
	if e, ok := errors.AsType[*exit.Error](err); ok {
		code = e.Code
	} else if !a.Started {
		code = exit.Usage
	}
	if err == nil {
		return exit.Done
	}
	a.Stderr.Linef("sekali: %s", source.Sentence(err))
	a.sayHowToCheck(command, err)
	if code == exit.Usage {
		if a.Started && a.Flags.System == "" {
			a.UnusedConfig(command)
		}
		a.Stderr.Linef("Try: %s --help", advice.Read(command.CommandPath()))
	}
	return code
}

// begin is called when the arguments are right, before anything is done.
func (a *app) begin(c *cobra.Command, operands []string) error {
	if err := a.checkArguments(c, operands); err != nil {
		return err
	}
	if a.Flags.Timeout <= 0 {
		return exit.Usagef("--timeout is %s: must be positive", a.Flags.Timeout)
	}
	if a.Patience > 0 && !c.Flags().Changed("timeout") {
		a.Flags.Timeout = a.Patience
	}
	if c.DisableFlagParsing { // completion: PowerShell would show cobra's note
		c.Root().SetErr(io.Discard)
	}
	if invocation.NeedsSystem(c) {
		if err := a.ChooseSystem(c); err != nil {
			return err
		}
	}
	a.Out, a.Started = report.New(a.Stdout, a.Flags.JSON), true
	a.Out.Scope, a.Out.Whole = a.Scope(), !a.OnTerminal()
	a.NameSystem(c)
	a.Tolerant = slices.Contains(tolerantCommands, invocation.PathOf(c))
	a.Lists = slices.Contains([]string{"list", "count", "kinds"}, c.Name())
	return nil
}

// tolerantCommands go on without a database that does not answer, and say so.
var tolerantCommands = []string{
	"status", "explain", "pause", "resume", "console", "actions", "erase",
	"dlq kinds", "dlq list", "dlq count", "dlq runs",
}
