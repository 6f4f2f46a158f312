package invocation

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"os/user"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Confirm asks before something is changed. Without a terminal, it needs --yes.
func (a *App) Confirm(ctx context.Context, what string) error {
	if a.Flags.Yes {
		return nil
	}
	if a.Flags.System != "" {
		what = "System " + a.Flags.System + ": " + what
	}
	if !a.CanAsk() {
		return exit.Usagef("%s: give --yes to do this in a script", what)
	}
	_, _ = fmt.Fprintf(a.Stderr, "%s. Continue? [y/N] ", report.Printable(what))
	answers := make(chan string, 1)
	go func() { // it may wait forever, but an interrupt ends the process
		line, _ := bufio.NewReader(a.Stdin).ReadString('\n')
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case answer := <-answers:
		if answer == "y" || answer == "yes" {
			return nil
		}
		return exit.Failf("nothing was done")
	case <-ctx.Done():
		return exit.Failf("interrupted: nothing was done")
	}
}

// Ask is confirm for a change of one thing that was named. A script needs no --yes.
func (a *App) Ask(ctx context.Context, what string) error {
	if what == "" || !a.CanAsk() {
		return nil
	}
	return a.Confirm(ctx, what)
}

// Note says who changes something, and why. It requires --why.
func (a *App) Note() (inbox.Note, error) {
	why := strings.TrimSpace(a.Flags.Why)
	if why == "" {
		return inbox.Note{}, exit.Usagef(`say why: --why "..." goes into the audit log`)
	}
	who, err := a.Who()
	return inbox.Note{Who: who, Why: why}, err
}

// Few is how many letters or messages a command changes without a question.
const Few = 10

// Sure asks before a change of more than a few letters or messages, or of all that there are. A script then
// needs --yes. At a terminal, it also asks after a warning about the choice, which would otherwise be read too late.
func (a *App) Sure(ctx context.Context, n int64, all bool, what string) error {
	switch {
	case all && n > 0:
		return a.Confirm(ctx, what+": all that there are")
	case n > Few, n > 0 && a.DoubtsChoice && a.CanAsk():
		return a.Confirm(ctx, what)
	}
	return nil
}

// Final is sure for a change that cannot be undone. At a terminal, it always asks.
func (a *App) Final(ctx context.Context, n int64, all bool, what string) error {
	if what += " and cannot be undone"; n > 0 && !all && a.CanAsk() {
		return a.Confirm(ctx, what)
	}
	return a.Sure(ctx, n, all, what)
}

// Who makes a change.
func (a *App) Who() (string, error) {
	who, _ := a.Either("", a.Flags.who, "SEKALI_WHO")
	if u, err := user.Current(); err == nil {
		who = cmp.Or(strings.TrimSpace(who), u.Username)
	}
	if who == "" {
		return "", exit.Usagef("say who you are: --who NAME goes into the audit log")
	}
	return who, nil
}
